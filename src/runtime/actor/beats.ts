/** Periodic work of an actor that happens together with that of others. */
import { Observable, type SchedulerLike } from 'rxjs';
import { untilBeat } from '../../base/beats.ts';

/** Emits like `interval`, but on the beat of the thread. */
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
