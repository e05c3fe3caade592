/**
 * Helpers for long computations that are written as generators, so that they can pause between slices of work while
 * their thread handles messages. src/runtime/actor/sliced-work.ts runs them in an actor.
 */
import { lengthOfParts } from './bytes.ts';

/** Yields the bytes that it has processed since it last yielded. */
export type Sliced<Result> = Generator<number, Result, void>;

/** The bytes of JSON that one slice processes. Decoding and checking them takes about 10 ms. */
export const sliceBytes = 256 * 1024;

/** Returns what a computation yields for bytes that it only copies or hashes, which is much faster than decoding. */
export function copied(bytes: number): number {
  return bytes / 16;
}

/** Does the same as `concatBytes`. The first write to new memory takes more time than the copy itself. */
export function* slicedConcat(parts: readonly Uint8Array[]): Sliced<Uint8Array> {
  const result = new Uint8Array(lengthOfParts(parts));
  let offset = 0;
  for (const part of parts) {
    result.set(part, offset);
    offset += part.length;
    yield copied(part.length);
  }
  return result;
}

/** Runs a computation without a pause. */
export function atOnce<Result>(work: Sliced<Result>): Result {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}
