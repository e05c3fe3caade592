/** Runs a long computation in slices, between which the thread handles its messages. */
import { type Sliced, sliceBytes } from '../../base/slices.ts';
import { type Flow, sleep } from './flow.ts';

/** A timer without a delay would fire in the same turn. */
const pauseMs = 1;

/** Several flows can wait for the same work. Each of them advances it, so it does not depend on any one of them. */
export class SlicedWork<Result> {
  readonly #work: Sliced<Result>;
  #end: { readonly result: Result } | { readonly error: unknown } | null = null;

  constructor(work: Sliced<Result>) {
    this.#work = work;
  }

  /** Returns the result, or throws the error of the work. Work that fits into one slice does not pause. */
  *result(): Flow<Result> {
    for (;;) {
      const end = (this.#end ??= this.#slice());
      if (end === null) yield* sleep(pauseMs);
      else if ('result' in end) return end.result;
      else throw end.error;
    }
  }

  #slice(): { readonly result: Result } | { readonly error: unknown } | null {
    try {
      for (let bytes = 0; bytes < sliceBytes;) {
        const step = this.#work.next();
        if (step.done === true) return { result: step.value };
        bytes += step.value;
      }
      return null;
    } catch (error: unknown) {
      return { error };
    }
  }
}

export function inSlices<Result>(work: Sliced<Result>): Flow<Result> {
  return new SlicedWork(work).result();
}
