/**
 * The RxJS scheduler of an actor. It takes its time from the actor's inputs instead of the wall clock, so the time
 * operators of RxJS follow virtual time, and a simulation with the same seed repeats them. Scheduled work waits for a
 * timer of the actor, and always runs within a step, which is the handling of one input.
 *
 * Time operators of RxJS use the wall clock by default. Pass this scheduler to each of them: `debounceTime(100,
 * scheduler)`.
 */
import { type SchedulerAction, type SchedulerLike, Subscription } from 'rxjs';
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { TimerQueue } from '../../base/timer-queue.ts';
import type { Effect } from './effect.ts';

const timerKey = 'pipeline';

export class ActorScheduler implements SchedulerLike, Timers {
  readonly #due = new TimerQueue<() => void>();
  #nowMs = 0 as MonotonicMs;
  #timerAtMs: number = Number.POSITIVE_INFINITY;
  /** Work that was added since the last step, whose time may be long past. */
  readonly #betweenSteps: (() => void)[] = [];
  #isInStep = true;

  /** True after the first use. Most actors never schedule anything. */
  isUsed = false;
  readonly #onAdded: () => void;

  constructor(onAdded: () => void = () => {}) {
    this.#onAdded = onAdded;
  }

  /** Returns the time of the current step, in milliseconds with an arbitrary origin. */
  now(): number {
    return this.#nowMs;
  }

  schedule<T>(work: (this: SchedulerAction<T>, state: T) => void, delayMs = 0, state?: T): Subscription {
    const action = new ScheduledAction<T>(this, work);
    action.schedule(state as T, delayMs);
    return action;
  }

  /** Sets the time to that of an input. Call it before the input is handled. */
  moveTo(nowMs: MonotonicMs): void {
    assert(nowMs >= this.#nowMs, 'time goes forward');
    this.#nowMs = nowMs;
    this.#isInStep = true;
    if (this.#betweenSteps.length > 0) for (const start of this.#betweenSteps.splice(0)) start();
  }

  /** Must be called after each step. The delay of work that is added afterwards counts from the next step. */
  leaveStep(): void {
    this.#isInStep = false;
  }

  /**
   * Runs the work that is due, ordered by time and then by scheduling. Work that is scheduled during this without a
   * delay waits for the next timer, so that messages that have arrived are handled first.
   */
  runDue(): void {
    this.#timerAtMs = Number.POSITIVE_INFINITY;
    const due: (() => void)[] = [];
    for (let run = this.#due.takeDue(this.#nowMs); run !== undefined; run = this.#due.takeDue(this.#nowMs))
      due.push(run);
    for (const run of due) run();
  }

  /** Returns the effect that sets the timer for the next work, if it is not set already. */
  timer(): readonly Effect[] {
    const nextMs = this.#due.nextAtMs();
    if (nextMs === undefined || nextMs === this.#timerAtMs) return [];
    this.#timerAtMs = nextMs;
    return [{ type: 'timer', key: timerKey, afterMs: Math.max(0, nextMs - this.#nowMs) }];
  }

  /** Returns whether a timer of the actor belongs to this scheduler. */
  owns(key: string): boolean {
    return key === timerKey;
  }

  /** Runs `work` after `delayMs` or later. Returns a function that cancels it. */
  add(work: () => void, delayMs: number): () => void {
    assert(!Number.isNaN(delayMs), 'a delay is a number');
    this.isUsed = true;
    this.#onAdded();
    const start = (): (() => void) => this.#due.add((this.#nowMs + delayMs) as MonotonicMs, work);
    if (this.#isInStep) return start();
    let cancel: (() => void) | null | undefined;
    this.#betweenSteps.push(() => {
      if (cancel !== null) cancel = start();
    });
    return () => {
      cancel?.();
      cancel = null;
    };
  }
}

/** Timers that can call a function later. `add` returns a function that cancels the call. */
export interface Timers {
  add(work: () => void, delayMs: number): () => void;
}

/** An RxJS action that uses any timers. */
export class ScheduledAction<T> extends Subscription implements SchedulerAction<T> {
  readonly #timers: Timers;
  readonly #work: (this: SchedulerAction<T>, state: T) => void;
  #cancel: () => void = () => {};
  /** Counts calls of `schedule`. Only the last call has an effect. */
  #scheduled = 0;

  constructor(timers: Timers, work: (this: SchedulerAction<T>, state: T) => void) {
    super(() => this.#cancel());
    this.#timers = timers;
    this.#work = work;
  }

  schedule(state?: T, delayMs = 0): Subscription {
    if (this.closed) return this;
    this.#cancel();
    this.#scheduled += 1;
    const order = this.#scheduled;
    this.#cancel = this.#timers.add(() => {
      if (!this.closed && order === this.#scheduled) this.#work(state as T);
    }, delayMs);
    return this;
  }
}
