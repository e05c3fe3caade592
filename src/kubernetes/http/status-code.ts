/**
 * Builds the HTTP response headers of the API server that accompany a Status or a warning: `Retry-After`,
 * `WWW-Authenticate` and `Warning`.
 */

import { utf8 } from '../../base/bytes.ts';
import type { Status } from '../api/status.ts';

const controls = /\p{Cc}/u;
const plain = /^[ -~]*$/;

/** Returns headers with the information of the Status in the body, for clients that read only headers. */
export function statusHeaders(status: Status): Readonly<Record<string, string>> {
  const retryAfterSeconds = status.details?.retryAfterSeconds;
  return {
    ...(retryAfterSeconds === undefined ? {} : { 'Retry-After': String(retryAfterSeconds) }),
    ...(status.code === 401 ? { 'WWW-Authenticate': 'Bearer realm="kubernetes"' } : {}),
  };
}

/**
 * Returns a Warning header (RFC 7234 section 5.5) in the form that kubectl prints. Returns null for a string with
 * control characters, which Kubernetes does not send either. Models apimachinery pkg/util/net/http.go NewWarningHeader.
 */
export function warningHeader(text: string): string | null {
  return controls.test(text) ? null : `299 - "${headerText(text.replace(/[\\"]/g, '\\$&'))}"`;
}

/**
 * Returns a string as the value of a header: each character represents a byte of UTF-8, and control characters are
 * removed.
 */
export function headerText(text: string): string {
  if (plain.test(text)) return text;
  let encoded = '';
  for (const byte of utf8(text)) if (byte >= 0x20 && byte !== 0x7f) encoded += String.fromCharCode(byte);
  return encoded;
}
