/** The pending delays of some timers. They can move to another scheduler, and keep their due times. */
import { clearTimeout, setTimeout } from '../../../waiting/real-timers.ts';
import { pendingWork } from './real-work.ts';
import type { TimerOwner } from './simulated-timer.ts';

type After = TimerOwner['after'];

interface Delay {
  readonly dueMs: number;
  readonly run: () => void;
  cancel?: () => void;
  /** The real timer that stands in while a module loads. */
  real?: NodeJS.Timeout;
}

/** Sums of times are rounded. */
const toleranceMs = 1e-3;

export class Delays {
  readonly #nowMs: () => number;
  readonly #pending = new Set<Delay>();
  #after: After | null;
  #isLoading = true;
  #isClosed = false;

  /** Without `after`, the delays wait for `moveTo`. */
  constructor(nowMs: () => number, after: After | null) {
    this.#nowMs = nowMs;
    this.#after = after;
  }

  readonly after: After = (delayMs, run) => {
    if (this.#isClosed) return () => {};
    const delay: Delay = { dueMs: this.#nowMs() + delayMs, run };
    this.#pending.add(delay);
    this.#schedule(delay, delayMs);
    if (this.#isLoading) this.#standIn(delay, delayMs);
    return () => this.#remove(delay);
  };

  /** A simulation stands still while a module loads, so until this call the delays also run in real time. */
  loaded(): void {
    this.#isLoading = false;
    for (const { real } of this.#pending) clearTimeout(real);
  }

  moveTo(after: After): void {
    this.#after = after;
    for (const delay of this.#pending) this.#schedule(delay, delay.dueMs - this.#nowMs());
  }

  /** Ends the delays whose time has come, without waiting for the scheduler. */
  endOverdue(): void {
    const nowMs = this.#nowMs();
    const overdue = [...this.#pending].filter(({ dueMs }) => dueMs <= nowMs);
    for (const delay of overdue.sort((one, other) => one.dueMs - other.dueMs)) this.#end(delay);
  }

  close(): void {
    this.#isClosed = true;
    for (const delay of this.#pending) this.#remove(delay);
  }

  #schedule(delay: Delay, delayMs: number): void {
    delay.cancel?.();
    if (this.#after === null) return;
    delay.cancel = this.#after(Math.max(0, delayMs), () => {
      // After a busy loop, the clock is ahead of the scheduler.
      const leftMs = delay.dueMs - this.#nowMs();
      if (leftMs > toleranceMs) this.#schedule(delay, leftMs);
      else this.#end(delay);
    });
  }

  /** The time that compiling takes does not count, because it differs from run to run. */
  #standIn(delay: Delay, delayMs: number): void {
    delay.real = setTimeout(() => (pendingWork() ? this.#standIn(delay, delayMs) : this.#end(delay)), delayMs);
  }

  #end(delay: Delay): void {
    this.#remove(delay);
    delay.run();
  }

  #remove(delay: Delay): void {
    this.#pending.delete(delay);
    delay.cancel?.();
    clearTimeout(delay.real);
  }
}
