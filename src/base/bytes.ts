/** Functions for Uint8Array that JavaScript does not have. */

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const strictDecoder = new TextDecoder('utf-8', { fatal: true });

/** Returns an unused array of this length. */
export type Allocate = (length: number) => Uint8Array;

/** Returns an array with memory of its own. */
export const newBytes: Allocate = (length) => new Uint8Array(length);

export const emptyBytes: Uint8Array = new Uint8Array(0);

/**
 * Strings are encoded into this buffer first. For short ones, TextEncoder.encode takes five times as long, because it
 * creates an array that can grow.
 */
const scratch = new Uint8Array(12 * 1024);
/** The maximum number of UTF-8 bytes for one UTF-16 unit. */
const unitBytesMax = 3;

/** Encodes `text` as UTF-8 in a new array. */
export function utf8(text: string): Uint8Array {
  return utf8In(text, newBytes);
}

/** Encodes `text` as UTF-8. A short text is written to an array from `allocate`. */
export function utf8In(text: string, allocate: Allocate): Uint8Array {
  if (text.length * unitBytesMax > scratch.length) return encoder.encode(text);
  const { written } = encoder.encodeInto(text, scratch);
  const bytes = allocate(written);
  bytes.set(scratch.subarray(0, written));
  return bytes;
}

/** Decodes UTF-8, and drops a leading byte order mark. Invalid sequences become U+FFFD. */
export function utf8Text(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Decodes UTF-8. Throws TypeError for invalid sequences. */
export function utf8TextStrict(bytes: Uint8Array): string {
  return strictDecoder.decode(bytes);
}

/** Returns a string with one character for each byte. */
export function binaryText(bytes: Uint8Array): string {
  if (bytes.length <= 4096) return binaryPart(bytes);
  let text = '';
  for (let start = 0; start < bytes.length; start += 4096) text += binaryPart(bytes.subarray(start, start + 4096));
  return text;
}

function binaryPart(bytes: Uint8Array): string {
  // `apply` takes any object with a length and numbers, but its type demands an array.
  return String.fromCharCode.apply(null, bytes as unknown as number[]);
}

export function lengthOfParts(parts: readonly Uint8Array[]): number {
  let length = 0;
  for (const part of parts) length += part.length;
  return length;
}

/** Returns a new array with the concatenated `parts`. */
export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  return concatIn(parts, newBytes);
}

/** Returns an array from `allocate` with the concatenated `parts`. */
export function concatIn(parts: readonly Uint8Array[], allocate: Allocate): Uint8Array {
  const result = allocate(lengthOfParts(parts));
  let offset = 0;
  for (const part of parts) {
    result.set(part, offset);
    offset += part.length;
  }
  return result;
}

/**
 * Returns a copy. Byte strings in a decoded message are views into the whole batch of messages, so keeping a view would
 * keep the batch in memory.
 */
export function ownBytes(bytes: Uint8Array): Uint8Array {
  return Uint8Array.prototype.slice.call(bytes);
}

/** Returns whether both arrays have the same bytes. */
export function equalBytes(left: Uint8Array, right: Uint8Array): boolean {
  if (left.length !== right.length) return false;
  for (let index = 0; index < left.length; index += 1) if (left[index] !== right[index]) return false;
  return true;
}

/** Compares arrays byte by byte for Array.prototype.sort. A prefix comes before the longer array. */
export function compareBytes(left: Uint8Array, right: Uint8Array): number {
  const length = Math.min(left.length, right.length);
  for (let index = 0; index < length; index += 1) {
    const difference = (left[index] as number) - (right[index] as number);
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}
