/**
 * Serializes a large JSON tree incrementally. The generator yields after each piece (a "slice"), so the caller can
 * spread the work over several turns instead of blocking its thread.
 */

import { utf8 } from '../../../base/bytes.ts';
import type { Sliced } from '../../../base/slices.ts';
import { slicedConcat } from '../../../base/slices.ts';
import type { Json } from './json.ts';
import { isJsonObject } from './json.ts';
import { jsonText } from './json-text.ts';

/** Returns the bytes of `jsonText(tree)`. It can pause between the fields of objects, down to `depth` levels. */
export function* slicedJson(tree: Json, depth: number): Sliced<Uint8Array> {
  const parts: Uint8Array[] = [];
  yield* write('', tree, depth, parts);
  return yield* slicedConcat(parts);
}

function* write(before: string, tree: Json, depth: number, parts: Uint8Array[]): Sliced<void> {
  const fields = depth > 0 && isJsonObject(tree) ? Object.entries(tree).filter(([, value]) => value !== undefined) : [];
  for (const [index, [name, value]] of fields.entries()) {
    yield* write(`${index === 0 ? `${before}{` : ','}${jsonText(name)}:`, value, depth - 1, parts);
  }
  const bytes = utf8(fields.length > 0 ? '}' : before + jsonText(tree));
  parts.push(bytes);
  yield bytes.length;
}
