/** An actor that repeats the last message, and fails when it is told to. */
import { ignoreElements, merge, of, tap } from 'rxjs';
import type { CustomActor } from '../../../src/index.ts';

const echo: CustomActor<{ readonly first: string }> = ({ args, tells$, answers$ }) => {
  let heard = args.first;
  const words$ = tells$<string>('say').pipe(
    tap((word) => {
      if (word === 'fail') throw new Error('as told');
      heard = word;
    }),
  );
  return merge(
    words$.pipe(ignoreElements()),
    answers$('heard', () => of(heard)),
  );
};

export default echo;
