/**
 * The clock of one thread, which its host and its actors read. Faults can shift it or change its speed. Its monotonic
 * time never goes back, so time that it gained while it ran too fast remains. Its wall clock is correct again when the
 * fault ends.
 */
import { assert } from '../../base/assert.ts';
import type { MonotonicMs, WallMs } from '../../base/brand.ts';
import type { ClockReading } from '../actor/input.ts';
import type { HostWorld } from './host-world.ts';

export interface ClockFault {
  /** The thread of the clock. */
  readonly thread: string;
  /** The offset of the wall clock. */
  readonly offsetMs: number;
  /** The speed of the clock: its milliseconds for each true millisecond. */
  readonly rate: number;
}

export class HostClock {
  readonly #world: Pick<HostWorld, 'now' | 'wakeAt'>;
  #offsetMs = 0;
  #rate = 1;
  /** The last change of the speed, in true time and in the clock's own time. */
  #trueMs = 0;
  #ownMs = 0;
  /** The time that the clock had gained when the last fault ended. */
  #keptMs = 0;
  /** True as long as there was no fault. The clock then equals the true clock. */
  #isTrue = true;

  constructor(world: Pick<HostWorld, 'now' | 'wakeAt'>) {
    this.#world = world;
  }

  now(): ClockReading {
    const stamp = this.#world.now();
    if (this.#isTrue) return stamp;
    const monotonicMs = this.#ownTime(stamp.monotonicMs);
    const gainedMs = monotonicMs - stamp.monotonicMs - this.#keptMs;
    return { monotonicMs, wallMs: (stamp.wallMs + Math.round(this.#offsetMs + gainedMs)) as WallMs };
  }

  /** Requests a turn at a time of this clock. */
  wakeAt(atMs: MonotonicMs): void {
    const trueMs = this.#isTrue ? atMs : this.#trueMs + (atMs - this.#ownMs) / this.#rate;
    this.#world.wakeAt(trueMs as MonotonicMs);
  }

  /** Replaces the faults. Several faults add up. An empty list ends all. */
  setFaults(faults: readonly ClockFault[]): void {
    const { monotonicMs } = this.#world.now();
    const ownMs = this.#isTrue ? monotonicMs : this.#ownTime(monotonicMs);
    this.#isTrue &&= faults.length === 0;
    this.#trueMs = monotonicMs;
    this.#ownMs = ownMs;
    this.#offsetMs = faults.reduce((total, { offsetMs }) => total + offsetMs, 0);
    this.#rate = faults.reduce((product, { rate }) => product * rate, 1);
    assert(this.#rate > 0, 'time goes forward', { rate: this.#rate });
    if (this.#rate === 1) this.#keptMs = ownMs - monotonicMs;
  }

  #ownTime(trueMs: number): MonotonicMs {
    return (this.#ownMs + (trueMs - this.#trueMs) * this.#rate) as MonotonicMs;
  }
}
