/**
 * A periodic timer for actors whose ticks are aligned with those of the other actors on the thread, so that the thread
 * wakes up once for all of them.
 */
import { Observable, type SchedulerLike } from 'rxjs';
import { alignedDelayMs } from '../../base/aligned-timers.ts';

/** Emits like `interval` of RxJS, but each tick is moved to an aligned time by `alignedDelayMs`. */
export function alignedInterval$(
  periodMs: number,
  scheduler: SchedulerLike,
  firstMs: number = periodMs,
): Observable<unknown> {
  return new Observable<void>((subscriber) =>
    scheduler.schedule(
      function tick() {
        subscriber.next();
        this.schedule(undefined, alignedDelayMs(periodMs, scheduler.now()));
      },
      alignedDelayMs(firstMs, scheduler.now()),
    ),
  );
}
