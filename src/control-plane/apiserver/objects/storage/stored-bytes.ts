/** Encodes objects as they are stored: JSON without resourceVersion. */

import { transientUtf8 } from '../../../../base/transient-bytes.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';

/** Returns the JSON of an object that has no resourceVersion, as transient bytes. */
export function storedBytes(object: AnyObject): Uint8Array {
  const text = jsonText(object);
  return transientUtf8(object.kind === 'ControllerRevision' ? asGoWrites(text) : text);
}

/**
 * Escapes the characters that Go escapes in JSON. Programs compare the data of a ControllerRevision, byte by byte, with
 * the data that they have written.
 */
function asGoWrites(text: string): string {
  return text.replace(/[<>&\u2028\u2029]/g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
