/**
 * Keeps the pending delays behind the timers of simulated code, for simulated-scopes.ts. Each delay is scheduled in
 * virtual time through an `after` function. That function can be replaced while the due times stay, which lets the
 * timers of a package move to the thread's clock when the actor that started them ends.
 */
import { clearTimeout, setTimeout } from '../../../waiting/real-timers.ts';
import { pendingWork } from './real-work.ts';
import type { TimerOwner } from './simulated-timer.ts';

type After = TimerOwner['after'];

interface Delay {
  readonly dueMs: number;
  readonly run: () => void;
  cancel?: () => void;
  /** A real timer for the same delay. It only exists while the actor's module is loading. */
  real?: NodeJS.Timeout;
}

/** Allows for floating-point errors in sums of times. */
const toleranceMs = 1e-3;

export class Delays {
  readonly #nowMs: () => number;
  readonly #pending = new Set<Delay>();
  #after: After | null;
  #isLoading = true;
  #isClosed = false;

  /** If `after` is null, no delay is scheduled until `moveTo` provides a scheduler. */
  constructor(nowMs: () => number, after: After | null) {
    this.#nowMs = nowMs;
    this.#after = after;
  }

  readonly after: After = (delayMs, run) => {
    if (this.#isClosed) return () => {};
    const delay: Delay = { dueMs: this.#nowMs() + delayMs, run };
    this.#pending.add(delay);
    this.#schedule(delay, delayMs);
    if (this.#isLoading) this.#startRealTimer(delay, delayMs);
    return () => this.#remove(delay);
  };

  /**
   * Must be called when the module has loaded. Virtual time stands still while a module loads, so until this call the
   * delays also run in real time. Otherwise top-level code that awaits a timer would never continue.
   */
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

  /**
   * Starts the real timer. It starts again while real work such as compiling is pending, because that time differs from
   * run to run.
   */
  #startRealTimer(delay: Delay, delayMs: number): void {
    delay.real = setTimeout(() => (pendingWork() ? this.#startRealTimer(delay, delayMs) : this.#end(delay)), delayMs);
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
