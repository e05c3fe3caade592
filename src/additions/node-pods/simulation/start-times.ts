/** The simulated time that the process of a container needs to start, before it runs its first statement. */
import { Random } from '../../../base/random.ts';
import type { ProcessStarts } from '../../../kubernetes/ports/simulated-pods.ts';

/** From a small Node.js server with a few packages on a shared CPU, to one with a framework and an ORM. */
const startMs = { min: 200, max: 1_000 };

export class StartTimes implements ProcessStarts {
  areInstant = false;
  readonly #universe: { readonly seed: number; readonly nowMs: number };
  #lastEndMs = -Infinity;

  constructor(universe: { readonly seed: number; readonly nowMs: number }) {
    this.#universe = universe;
  }

  /** Returns the duration of a start that begins now. It is the same for all replicas, so that they still race. */
  begin(image: string): number {
    if (this.areInstant) return 0;
    const { seed, nowMs } = this.#universe;
    const durationMs = new Random(seed, `start of ${image}`).integer(startMs.min, startMs.max);
    this.#lastEndMs = Math.max(this.#lastEndMs, nowMs + durationMs);
    return durationMs;
  }

  remainingMs(): number {
    return Math.max(0, this.#lastEndMs - this.#universe.nowMs);
  }
}
