/**
 * A clock for time limits that leaves out the time in which the process waited for a CPU. On an overloaded machine,
 * work that makes progress gets the time that it needs. Work that is stuck needs no CPU, so it times out as usual.
 */
import type { WaitClock } from './deadline.ts';

export interface StarvedClock extends WaitClock {
  /** Returns how long the process has waited for a CPU, since any fixed moment. */
  starvedMs(): number;
}

/** No time limit grows by more than this factor, so that each wait ends. */
const slowdownMax = 30;
/** Shorter intervals say little about the load, and a measurement is not free. */
const sampleMs = 500;

export class StarvationClock implements WaitClock {
  readonly #clock: StarvedClock;
  #sampledAtMs: number;
  #starvedMs: number;
  #leftOutMs = 0;
  #slowdown = 1;

  constructor(clock: StarvedClock) {
    this.#clock = clock;
    this.#sampledAtMs = clock.monotonicMs();
    this.#starvedMs = clock.starvedMs();
  }

  /** The factor by which work has recently taken longer than on an idle machine. */
  get slowdown(): number {
    return this.#slowdown;
  }

  /** Can go back by less than `sampleMs`, when a sample shows that this time was spent waiting. */
  monotonicMs(): number {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#sampledAtMs >= sampleMs) this.#sample(nowMs);
    return nowMs - this.#leftOutMs;
  }

  sleep(durationMs: number): Promise<void> {
    return this.#clock.sleep(durationMs);
  }

  #sample(nowMs: number): void {
    const starvedMs = this.#clock.starvedMs();
    const elapsedMs = nowMs - this.#sampledAtMs;
    const countedMs = Math.max(elapsedMs - (starvedMs - this.#starvedMs), elapsedMs / slowdownMax);
    this.#leftOutMs += elapsedMs - countedMs;
    this.#slowdown = elapsedMs / countedMs;
    this.#sampledAtMs = nowMs;
    this.#starvedMs = starvedMs;
  }
}
