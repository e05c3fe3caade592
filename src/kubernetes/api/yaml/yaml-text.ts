/**
 * Parses YAML that is not a request body, such as a value that a user typed or the output of a template. It follows the
 * rules for request bodies, but returns errors instead of throwing them.
 */
import { utf8 } from '../../../base/bytes.ts';
import { parseYaml } from '../body.ts';
import type { Json } from '../json/json.ts';
import { StatusError } from '../status.ts';

export type ReadYaml =
  /** `repeated` has a message for each duplicate key, for which the last value is used. */
  | { readonly type: 'read'; readonly value: Json; readonly repeated: readonly string[] }
  | { readonly type: 'malformed'; readonly message: string };

/** Reads one document with the same rules as request bodies. */
export function readYaml(text: string): ReadYaml {
  try {
    const { tree, repeated } = parseYaml(utf8(text));
    return { type: 'read', value: tree, repeated };
  } catch (error: unknown) {
    if (!(error instanceof StatusError)) throw error;
    return { type: 'malformed', message: error.message };
  }
}

/** Reads one document in which no key may occur twice, because one of the values would have no effect. */
export function readStrictYaml(text: string): ReadYaml {
  const read = readYaml(text);
  const isAmbiguous = read.type === 'read' && read.repeated.length > 0;
  return isAmbiguous ? { type: 'malformed', message: read.repeated.join('; ') } : read;
}
