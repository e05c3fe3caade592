/**
 * Lets one client's updates of a key run one after another, so that they do not conflict with each other. The order
 * only saves work: each write compares the revision that it was computed from. So an update that holds up the others,
 * with a slow change or a lost request, can simply be overtaken.
 */
import { assert } from '../../base/assert.ts';
import type { Deadline } from '../../waiting/deadline.ts';
import type { StoreClock } from './store-connection.ts';

export interface QueuedUpdate {
  readonly deadline: Deadline;
  /** Whether waiting uses up the deadline even while the updates ahead make progress. */
  readonly isDeadlineFixed: boolean;
}

/** How long the waiters wait for each kind of step, in addition to the time that it is expected to take. */
const patienceMs = {
  /** The user's `change` callback may never return, or may itself wait for a queued update. */
  change: 100,
  /** A change that was overtaken must be able to succeed while others keep arriving. */
  repeatedChange: 2_500,
  /** By then, the client has replaced a silent replica. */
  request: 2_500,
};

type Step = keyof typeof patienceMs;

interface Waiter {
  readonly update: QueuedUpdate;
  readonly admit: () => void;
}

export class UpdateQueue {
  /** The number of updates that have begun and not ended. */
  size = 0;
  readonly #clock: StoreClock;
  /** Updates that were overtaken. They go before the others. */
  readonly #returned = new Set<Waiter>();
  readonly #fresh = new Set<Waiter>();
  #head: QueuedUpdate | null = null;
  /** The current step of the head. Null before the first. */
  #step: { readonly step: Step; readonly sinceMs: number; readonly expectedMs: number } | null = null;
  #cancelOvertaking: (() => void) | null = null;
  /** The number of waiters with each fixed timeout. The others count as Infinity. */
  readonly #timeouts = new Map<number, number>();
  #progressAtMs = -Infinity;

  constructor(clock: StoreClock) {
    this.#clock = clock;
  }

  isHead(update: QueuedUpdate): boolean {
    return this.#head === update;
  }

  /** Resolves with true when the update is the head, or with false at its deadline. It must `leave` in both cases. */
  async enter(update: QueuedUpdate, hasReturned: boolean): Promise<boolean> {
    assert(this.#head !== update, 'the head does not wait');
    if (this.#head === null) {
      this.#head = update;
      return true;
    }
    return this.#clock.drive(this.#wait(update, hasReturned ? this.#returned : this.#fresh));
  }

  /** Notes that an update begins a step. If it is the head, it is overtaken when the step takes too long. */
  beginStep(update: QueuedUpdate, step: Step, expectedMs = 0): void {
    if (this.#head !== update) return;
    this.#noteChange();
    this.#step = { step, sinceMs: this.#clock.monotonicMs(), expectedMs };
    this.#scheduleOvertaking();
  }

  /** Notes that the store has served an update. */
  progress(): void {
    this.#progressAtMs = this.#clock.monotonicMs();
  }

  /** Admits the next update, if this one is the head. */
  leave(update: QueuedUpdate): void {
    if (this.#head !== update) return;
    this.#noteChange();
    const [next] = this.#returned.size > 0 ? this.#returned : this.#fresh;
    this.#head = next?.update ?? null;
    this.#step = null;
    next?.admit();
    this.#scheduleOvertaking();
  }

  /** A running change counts as progress, because it ends or is overtaken. Only a silent store stalls the queue. */
  #noteChange(): void {
    if (this.#step !== null && this.#step.step !== 'request') this.progress();
  }

  #wait(update: QueuedUpdate, waiters: Set<Waiter>): Promise<boolean> {
    const { deadline, isDeadlineFixed } = update;
    const { remainingMs } = deadline;
    const timeoutMs = isDeadlineFixed ? deadline.timeoutMs : Infinity;
    const extend = (): void => {
      this.#noteChange();
      if (!isDeadlineFixed) deadline.extendTo(this.#progressAtMs + remainingMs);
    };
    return new Promise((resolve) => {
      let cancel = (): void => {};
      const end = (isAdmitted: boolean): void => {
        cancel();
        waiters.delete(waiter);
        this.#count(timeoutMs, -1);
        resolve(isAdmitted);
      };
      const admit = (): void => {
        extend();
        end(!deadline.hasPassed);
      };
      const check = (): void => {
        extend();
        if (deadline.hasPassed) end(false);
        else if (remainingMs !== Infinity) cancel = this.#clock.after(Math.ceil(deadline.remainingMs), check);
      };
      const waiter = { update, admit };
      waiters.add(waiter);
      this.#count(timeoutMs, 1);
      check();
    });
  }

  #count(timeoutMs: number, change: 1 | -1): void {
    const before = this.#timeouts.get(timeoutMs) ?? 0;
    if (before + change === 0) this.#timeouts.delete(timeoutMs);
    else this.#timeouts.set(timeoutMs, before + change);
    if (before === 0 || before + change === 0) this.#scheduleOvertaking();
  }

  #scheduleOvertaking(): void {
    this.#cancelOvertaking?.();
    this.#cancelOvertaking = null;
    const head = this.#head;
    if (head === null || this.#step === null || this.#timeouts.size === 0) return;
    const { step, sinceMs, expectedMs } = this.#step;
    let waitMs = expectedMs + patienceMs[step];
    // A `change` callback may use at most half of a waiter's fixed timeout. Store requests are exempt, because the
    // store would be just as slow for the waiter.
    if (step !== 'request') for (const timeoutMs of this.#timeouts.keys()) waitMs = Math.min(waitMs, timeoutMs / 2);
    const afterMs = sinceMs + waitMs - this.#clock.monotonicMs();
    this.#cancelOvertaking = this.#clock.after(Math.max(0, Math.ceil(afterMs)), () => this.leave(head));
  }
}
