/**
 * The continue token of a list in pages: the key of the next object, and the revision of the first page, which all
 * pages share. Clients must not interpret the token. It has the format of Kubernetes. Models apiserver
 * pkg/storage/continue.go.
 */

import { decodeBase64Url, encodeBase64Url } from '../../../../base/base64-url.ts';
import { utf8 } from '../../../../base/bytes.ts';
import { quoted } from '../../../../kubernetes/api/json/json.ts';
import { badRequest } from '../../../../kubernetes/api/status-errors.ts';

export interface ContinueToken {
  /**
   * The revision of the first page. `inconsistentRevision` stands for the current state, because the revision of the
   * first page has been compacted.
   */
  readonly revision: number;
  /** The first key of the next page, relative to the resource's prefix. */
  readonly start: string;
}

export const inconsistentRevision = -1;

export function formatContinue(token: ContinueToken): string {
  const text = JSON.stringify({ v: 'meta.k8s.io/v1', rv: token.revision, start: token.start });
  return encodeBase64Url(utf8(text));
}

/** Parses a token. Throws StatusError BadRequest for any other text. */
export function parseContinue(text: string): ContinueToken {
  const decoded = decodeBase64Url(text);
  const value = decoded === undefined ? undefined : parsed(decoded);
  if (value === undefined) throw badRequest(`invalid continue token: continue key is not valid: ${quoted(text)}`);
  return value;
}

function parsed(text: string): ContinueToken | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (typeof value !== 'object' || value === null) return undefined;
  const { v, rv, start } = value as { v?: unknown; rv?: unknown; start?: unknown };
  if (v !== 'meta.k8s.io/v1' || typeof start !== 'string' || start === '') return undefined;
  if (typeof rv !== 'number' || !Number.isSafeInteger(rv)) return undefined;
  if (rv <= 0 && rv !== inconsistentRevision) return undefined;
  return { revision: rv, start };
}
