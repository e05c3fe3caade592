/** An actor that calls a method with any arguments and answers with the error; see wrong-arguments.test.ts. */
import { catchError, defer, map, type Observable, of, take } from 'rxjs';
import type { CustomActor } from '../../../src/index.ts';

type Method = (...args: readonly unknown[]) => Observable<unknown>;

const tries: CustomActor = ({ api, ask$, answers$ }) =>
  answers$('try', ([name, ...args]: readonly [string, ...unknown[]]) => {
    const methods = api as unknown as Record<string, Method>;
    return defer(() =>
      name === 'ask$' ? (ask$ as unknown as Method)(...args) : (methods[name]?.(...args) ?? of(null)),
    ).pipe(
      take(1),
      map(() => 'no error'),
      catchError((error: Error) => of(`${error.name} ${error.message}`)),
    );
  });

export default tries;
