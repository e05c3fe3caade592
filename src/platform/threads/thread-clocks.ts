/**
 * Assigns each thread of a cluster a slot in the `ProcessClock`, a clock in shared memory that leaves out the time in
 * which the process was suspended. Each thread notes in its slot when its next timer is due, and overdue timers reveal
 * a suspension. This class also stops the clock while the whole cluster is paused on purpose.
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
    // The slot may still announce a timer, which will never fire now that the thread has ended. Other threads would
    // take that overdue timer for a suspension of the process.
    new ProcessClock(this.#memory, thread).noteIdle();
    this.#taken.delete(thread);
  }
}
