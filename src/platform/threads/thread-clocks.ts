/**
 * Assigns each thread of a cluster a slot in the shared `ProcessClock`, which measures the time in which the process
 * really runs. It also stops that clock while the whole cluster is paused.
 */
import { ProcessClock, processClockMemory } from '../../runtime/host/process-clock.ts';
import type { ClockShare } from './thread-control.ts';
import { trueMs } from './thread-world.ts';

export class ThreadClocks {
  readonly #memory = processClockMemory();
  readonly #clock = new ProcessClock(this.#memory, 0);
  readonly #taken = new Set<number>();

  /** Returns the number for a new thread. It must be returned with `release` after the thread has ended. */
  take(): ClockShare {
    let thread = 0;
    while (this.#taken.has(thread)) thread += 1;
    this.#taken.add(thread);
    return { memory: this.#memory, thread };
  }

  /** Stops the time of all threads until `resume`. */
  stop(): void {
    this.#clock.stop(trueMs());
  }

  resume(): void {
    this.#clock.resume(trueMs());
  }

  release({ thread }: ClockShare): void {
    // The timer of the ended thread never fires. Without this call, other threads would take that for a pause of the
    // process.
    new ProcessClock(this.#memory, thread).noteIdle();
    this.#taken.delete(thread);
  }
}
