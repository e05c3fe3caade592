/** The actors of lock-modes.test.ts. */
import { EMPTY, filter, map, repeat, switchMap, take, timer } from 'rxjs';
import { defineActor } from 'threemaster';

type Kind = 'lock$' | 'leadership$';

export const contender = defineActor(import.meta.url, (context) => ({
  asks: {
    key: ([kind, name]: [Kind, string]) =>
      context[kind](name).pipe(
        filter((hold) => hold !== null),
        map(({ fence }) => fence.key),
      ),
  },
}));

export const jobRunner = defineActor(import.meta.url, (context) => ({
  run: () =>
    context[context.args as Kind]('job').pipe(
      switchMap((hold) => (hold === null ? EMPTY : timer(300, context.scheduler))),
      take(1),
      repeat(),
    ),
}));
