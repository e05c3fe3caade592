/**
 * A single timer that its owner can move to another time. Actors use it to wake up for the earliest of their deadlines,
 * such as the next delayed key of a work queue.
 */
import { type Observable, type SchedulerLike, Subject, Subscription } from 'rxjs';
import type { MonotonicMs } from '../../base/brand.ts';

export class Alarm {
  readonly #scheduler: SchedulerLike;
  readonly #rings$ = new Subject<void>();
  #atMs: MonotonicMs | undefined;
  #timer = Subscription.EMPTY;

  constructor(scheduler: SchedulerLike) {
    this.#scheduler = scheduler;
  }

  /** Emits at the time that was set last. */
  get rings$(): Observable<void> {
    return this.#rings$;
  }

  /** Replaces the time of the timer. Undefined: stops the timer. */
  set(atMs: MonotonicMs | undefined): void {
    if (atMs === this.#atMs) return;
    this.#atMs = atMs;
    this.#timer.unsubscribe();
    if (atMs === undefined) return;
    this.#timer = this.#scheduler.schedule(
      () => {
        this.#atMs = undefined;
        this.#rings$.next();
      },
      Math.max(0, atMs - this.#scheduler.now()),
    );
  }
}
