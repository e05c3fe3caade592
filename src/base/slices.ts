/** Long computations that can pause, so that their thread also does other work. */

/** Yields the bytes that it has processed since it last yielded. */
export type Sliced<Result> = Generator<number, Result, void>;

/** The bytes of JSON that one slice processes. Decoding and checking them takes about 10 ms. */
export const sliceBytes = 256 * 1024;

/** Runs a computation without a pause. */
export function atOnce<Result>(work: Sliced<Result>): Result {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}
