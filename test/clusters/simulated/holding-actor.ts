/** An actor that writes who it is while it has a lock or leads; see actor-holds.test.ts. */
import { catchError, concatMap, EMPTY, ignoreElements, interval, map, merge, of, switchMap, tap } from 'rxjs';
import type { CustomActor } from '../../../src/index.ts';

const writeMs = 100;

const holder: CustomActor<'lock$' | 'leadership$'> = (context) => {
  const { args, name, scheduler, answers$, tell, tells$ } = context;
  const refusals: string[] = [];
  const holds: [string, number][] = [];
  const greetings: string[] = [];
  const written$ = context[args]('job').pipe(
    switchMap((hold) => {
      if (hold === null) return EMPTY;
      hold.signal.addEventListener('abort', () => holds.push(['lost', context.nowMs()]));
      holds.push(['held', context.nowMs()]);
      const token = String(hold.fence.createRevision);
      return interval(writeMs, scheduler).pipe(
        concatMap(() =>
          merge(
            hold.api.patch$('configmap/owner', { data: { by: name, token } }),
            hold.put$('owner', `${token} ${name}`),
          ).pipe(
            catchError((error: { readonly name: string; readonly code?: string }) => {
              refusals.push(error.code ?? error.name);
              return EMPTY;
            }),
          ),
        ),
      );
    }),
  );
  return merge(
    written$.pipe(ignoreElements()),
    answers$('refusals', () => of(refusals)),
    answers$('holds', () => of(holds)),
    answers$('greetings', () => of(greetings)),
    tells$<string>('greet').pipe(map((other) => tell(other, 'greeting', name))),
    tells$<string>('greeting').pipe(
      tap((from) => greetings.push(from)),
      ignoreElements(),
    ),
  );
};

export default holder;
