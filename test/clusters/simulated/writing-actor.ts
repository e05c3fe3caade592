/** An actor that writes under its first lock when it is asked to, even after losing it, and replies with the error. */
import { catchError, filter, mergeMap, of } from 'rxjs';
import type { CustomActor } from '../../../src/index.ts';

const writer: CustomActor = ({ lock$, answers$ }) =>
  lock$('job').pipe(
    filter((lock) => lock !== null),
    mergeMap((lock) =>
      answers$('write', () =>
        lock.put$('key', 'value').pipe(catchError(({ name, definite }) => of({ name, definite }))),
      ),
    ),
  );

export default writer;
