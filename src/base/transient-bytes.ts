/**
 * Byte arrays that are dropped soon, such as the body of a request or the frame of a watch. They are parts of a slab,
 * as small Buffers are in Node.js. Each one keeps its slab in memory, so a cache must store a copy (`ownBytes`).
 */
import { ByteSlab } from './byte-slab.ts';
import { concatIn, utf8In } from './bytes.ts';

const slab = new ByteSlab();

/** Returns an unused array of this length. */
export function transientBytes(length: number): Uint8Array {
  return slab.take(length);
}

export function transientUtf8(text: string): Uint8Array {
  return utf8In(text, transientBytes);
}

export function transientConcat(parts: readonly Uint8Array[]): Uint8Array {
  return concatIn(parts, transientBytes);
}
