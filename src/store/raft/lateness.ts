/**
 * How late replicas run. On a busy machine, a thread can wait longer for a processor than an election timeout. Without
 * a remedy, its followers would replace a leader that is alive, and each election makes the machine busier. So a
 * replica waits longer for others if it has run late itself, or if its leader has. A sudden load has no such
 * history, so it also waits longer while its host sees that another one is behind.
 */
import type { RaftTiming } from './timing.ts';

/** A delay counts for one to two periods of this many election timeouts. */
const periodElections = 30;

export class Lateness {
  readonly #periodTicks: number;
  #periodStart = 0;
  #longest = 0;
  #second = 0;
  #before: number;

  constructor({ electionTicks, expectedDelayTicks = 0 }: RaftTiming) {
    this.#periodTicks = periodElections * electionTicks;
    this.#before = expectedDelayTicks;
  }

  /**
   * Returns the second longest recent delay. The longest can be a single stall, which says nothing about the next one.
   */
  usualAt(tick: number): number {
    const periods = Math.floor((tick - this.#periodStart) / this.#periodTicks);
    if (periods === 0) return Math.max(this.#second, this.#before);
    return periods === 1 ? this.#second : 0;
  }

  /** Notes that the replica ran `late` ticks later than planned. */
  note(tick: number, late: number): void {
    if (tick - this.#periodStart >= this.#periodTicks) {
      this.#before = this.usualAt(tick);
      this.#longest = 0;
      this.#second = 0;
      this.#periodStart = tick;
    }
    if (late > this.#longest) {
      this.#second = this.#longest;
      this.#longest = late;
    } else if (late > this.#second) this.#second = late;
  }
}
