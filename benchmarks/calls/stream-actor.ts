/** An actor of the benchmark `calls` that is written as a stream, for the calls that only such a context has. */
import { concatMap, count, map, merge, mergeMap, type Observable, range, Subject, take } from 'rxjs';
import type { CustomActorContext, CustomEffect } from 'threemaster';

export default function streamActor({
  name,
  ask$,
  tell,
  tells$,
  answers$,
}: CustomActorContext): Observable<CustomEffect> {
  const orders$ = new Subject<number>();
  const echo = { to: name, body: { type: 'echo', request: 1 }, timeoutMs: 5_000 };
  return merge(
    answers$('echo', (value) => value),
    answers$('ask', (size: number) =>
      range(0, size).pipe(
        concatMap(() => ask$(echo)),
        count(),
      ),
    ),
    answers$('tell', (size: number) => {
      orders$.next(size);
      return tells$('note').pipe(take(size), count());
    }),
    orders$.pipe(
      mergeMap((size) => range(0, size)),
      map(() => tell(name, 'note')),
    ),
  );
}
