/**
 * Reads and changes stored JSON without parsing it, above all to insert the resourceVersion. Stored objects have none,
 * because it is the revision of the transaction that writes them. It becomes the first field of metadata, so
 * `"metadata":{"name":"web"}` turns into `"metadata":{"resourceVersion":"42","name":"web"}`. metadata always has a
 * name, so a comma always follows. Results are transient bytes: views into a shared buffer, to be copied by callers
 * that keep them.
 */

import { assert } from '../../../../base/assert.ts';
import { utf8, utf8Text } from '../../../../base/bytes.ts';
import { transientBytes } from '../../../../base/transient-bytes.ts';

const metadataOpening = utf8('"metadata":{');
const versionOpening = utf8('"resourceVersion":"');
const managedFieldsName = utf8('"managedFields"');
const partialHead = utf8('{"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/v1","metadata":');
const quote = 0x22;
const backslash = 0x5c;
const comma = 0x2c;
const openBrace = 0x7b;
const closeBrace = 0x7d;
const openBracket = 0x5b;
const closeBracket = 0x5d;
/** The opening of metadata is within this number of bytes, because only kind and apiVersion stand before it. */
const searchBytesMax = 512;

/** Returns a copy of `bytes` with `revision` as resourceVersion. Replaces an existing resourceVersion. */
export function withResourceVersion(bytes: Uint8Array, revision: number): Uint8Array {
  const at = metadataStart(bytes);
  const version = versionField(revision);
  const rest = behindVersion(bytes, at);
  const result = transientBytes(at + version.length + bytes.length - rest);
  result.set(bytes.subarray(0, at), 0);
  for (let index = 0; index < version.length; index += 1) result[at + index] = version.charCodeAt(index);
  result.set(bytes.subarray(rest), at + version.length);
  return result;
}

/** Returns the length of `withResourceVersion(stored, revision)`. */
export function lengthWithVersion(stored: Uint8Array, revision: number): number {
  return stored.length + versionField(revision).length;
}

function versionField(revision: number): string {
  return `"resourceVersion":"${revision}",`;
}

/**
 * Returns the bytes without metadata.managedFields, which are a third of a pod. Returns the same bytes if the field is
 * absent. The bytes must have a resourceVersion.
 */
export function withoutManagedFields(bytes: Uint8Array): Uint8Array {
  // The resourceVersion comes first, so a comma stands before every other field.
  for (let at = metadataStart(bytes); bytes[at] === quote;) {
    const behindName = endOfString(bytes, at);
    const end = endOfValue(bytes, behindName + 1);
    if (behindName - at === managedFieldsName.length && startsAt(bytes, at, managedFieldsName)) {
      assert(bytes[at - 1] === comma, 'managedFields come behind the resourceVersion', { at });
      const result = transientBytes(bytes.length - (end - at) - 1);
      result.set(bytes.subarray(0, at - 1), 0);
      result.set(bytes.subarray(end), at - 1);
      return result;
    }
    at = end + 1;
  }
  return bytes;
}

/**
 * Returns the part of the JSON after kind and apiVersion, without the opening brace. The result is a view into `bytes`.
 */
export function withoutType(bytes: Uint8Array): Uint8Array {
  return bytes.subarray(metadataStart(bytes) - metadataOpening.length);
}

/** Returns a PartialObjectMetadata with the metadata of the object. */
export function onlyMetadata(bytes: Uint8Array): Uint8Array {
  const start = metadataStart(bytes) - 1;
  const metadata = bytes.subarray(start, endOfValue(bytes, start));
  const result = transientBytes(partialHead.length + metadata.length + 1);
  result.set(partialHead);
  result.set(metadata, partialHead.length);
  result[result.length - 1] = closeBrace;
  return result;
}

/** The names of nested fields, as `fieldPath` returns them. */
export type FieldPath = readonly Uint8Array[];

/** Prepares a path such as `spec.nodeName` for searches. */
export function fieldPath(path: string): FieldPath {
  return path.split('.').map((name) => utf8(`"${name}":`));
}

/** Returns the string at a path; empty if there is none. */
export function stringAt(bytes: Uint8Array, path: FieldPath): string {
  const at = valueStart(bytes, path);
  if (at === undefined || bytes[at] !== quote) return '';
  return JSON.parse(utf8Text(bytes.subarray(at, endOfString(bytes, at)))) as string;
}

export function hasField(bytes: Uint8Array, path: FieldPath): boolean {
  return valueStart(bytes, path) !== undefined;
}

/** Returns the position of the value at a path; undefined if there is none. */
function valueStart(bytes: Uint8Array, path: FieldPath): number | undefined {
  let at = 0;
  for (const name of path) {
    if (bytes[at] !== openBrace || bytes[at + 1] !== quote) return undefined;
    for (at += 1; !startsAt(bytes, at, name); at += 1) {
      at = endOfValue(bytes, endOfString(bytes, at) + 1);
      if (bytes[at] !== comma) return undefined;
    }
    at += name.length;
  }
  return at;
}

/** Returns the position after the string that opens at `at`. Most strings are too short for `indexOf` to pay. */
function endOfString(bytes: Uint8Array, at: number): number {
  for (let index = at + 1; index < bytes.length; index += 1) {
    const byte = bytes[index];
    if (byte === quote) return index + 1;
    if (byte === backslash) index += 1;
  }
  assert(false, 'a string of a stored object ends', { at });
}

/** Returns the position after the value that begins at `at`, in JSON without white space. */
function endOfValue(bytes: Uint8Array, at: number): number {
  let depth = 0;
  for (let index = at; index < bytes.length; index += 1) {
    const byte = bytes[index];
    if (byte === quote) index = endOfString(bytes, index) - 1;
    else if (byte === openBrace || byte === openBracket) depth += 1;
    else if (byte === closeBrace || byte === closeBracket) depth -= 1;
    // The value has ended, or a number is followed by the end of the surrounding object or array.
    if (depth < 0) return index;
    const next = bytes[index + 1];
    if (depth === 0 && (next === comma || next === closeBrace || next === closeBracket)) return index + 1;
  }
  assert(false, 'a value of a stored object ends', { at });
}

/** Returns the position after the opening brace of metadata. */
function metadataStart(bytes: Uint8Array): number {
  const last = Math.min(bytes.length, searchBytesMax) - metadataOpening.length;
  for (let at = 0; at <= last; at += 1) {
    if (startsAt(bytes, at, metadataOpening)) return at + metadataOpening.length;
  }
  assert(false, 'a stored object has metadata near its start', { length: bytes.length });
}

/** Returns the position after a resourceVersion and its comma, or `at` if there is no resourceVersion. */
function behindVersion(bytes: Uint8Array, at: number): number {
  if (!startsAt(bytes, at, versionOpening)) return at;
  const end = bytes.indexOf(quote, at + versionOpening.length);
  return end + 2;
}

function startsAt(bytes: Uint8Array, at: number, expected: Uint8Array): boolean {
  for (let index = 0; index < expected.length; index += 1) if (bytes[at + index] !== expected[index]) return false;
  return true;
}
