/**
 * A periodic timer for actors whose ticks are aligned with those of the other actors on the thread, so that the thread
 * wakes up once for all of them.
 */
import { Observable, type SchedulerLike } from 'rxjs';
import { untilBeat } from '../../base/beats.ts';

/** Emits like `interval` of RxJS, but each tick is moved to an aligned time by `untilAlignedTick`. */
export function beats$(periodMs: number, scheduler: SchedulerLike, firstMs: number = periodMs): Observable<unknown> {
  return new Observable<void>((subscriber) =>
    scheduler.schedule(
      function beat() {
        subscriber.next();
        this.schedule(undefined, untilBeat(periodMs, scheduler.now()));
      },
      untilBeat(firstMs, scheduler.now()),
    ),
  );
}
