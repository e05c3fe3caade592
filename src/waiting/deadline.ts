/** The time limit of a call. A call creates one deadline, and gives each of its steps the time that is left. */
import { performance, sleep } from './real-timers.ts';

/** Real or simulated time. */
export interface WaitClock {
  monotonicMs(): number;
  sleep(durationMs: number): Promise<void>;
}

export const realTime: WaitClock = {
  monotonicMs: () => performance.now(),
  sleep,
};

export class Deadline {
  readonly timeoutMs: number;
  readonly #clock: WaitClock;
  readonly #startMs: number;
  #endMs: number;

  /** `timeoutMs` can be Infinity. */
  constructor(clock: WaitClock, timeoutMs: number) {
    this.timeoutMs = timeoutMs;
    this.#clock = clock;
    this.#startMs = clock.monotonicMs();
    this.#endMs = this.#startMs + timeoutMs;
  }

  get elapsedMs(): number {
    return this.#clock.monotonicMs() - this.#startMs;
  }

  get remainingMs(): number {
    return Math.max(0, this.#endMs - this.#clock.monotonicMs());
  }

  get hasPassed(): boolean {
    return this.remainingMs === 0;
  }

  /** Moves the deadline to this time of its clock, if that is later. For work that is slow but makes progress. */
  extendTo(monotonicMs: number): void {
    this.#endMs = Math.max(this.#endMs, monotonicMs);
  }

  /** Resolves after `durationMs`, or at the deadline if that comes first. */
  sleep(durationMs: number): Promise<void> {
    // Rounded up, because adding a fraction to the time of a simulation may not reach the deadline.
    return this.#clock.sleep(Math.min(durationMs, Math.ceil(this.remainingMs)));
  }
}
