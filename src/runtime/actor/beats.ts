/** Periodic work of an actor that happens together with that of others. */
import { defer, type Observable, repeat, type SchedulerLike, timer } from 'rxjs';
import { untilBeat } from '../../base/beats.ts';

/** Emits like `interval`, but on the beat of the thread. */
export function beats$(periodMs: number, scheduler: SchedulerLike): Observable<unknown> {
  return defer(() => timer(untilBeat(periodMs, scheduler.now()), scheduler)).pipe(repeat());
}
