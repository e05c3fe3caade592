/** The watches of a connection do not avoid a server because of an outdated status. */
import { BehaviorSubject, NEVER, Observable, of, VirtualTimeScheduler } from 'rxjs';
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { ApiConnection } from '../../../src/kubernetes/informers/api-connection.ts';
import { Memo } from '../../../src/runtime/actor/memo.ts';

test('a server that was unresponsive is tried again after the list of servers has changed', () => {
  const servers$ = new BehaviorSubject(['master-0/apiserver']);
  let openWatches = 0;
  const context = {
    random: new Random(1),
    memo: new Memo(),
    scheduler: new VirtualTimeScheduler(),
    watch$: (path: string) => (servers$.value.length === 1 ? of({ path, status: 'unresponsive' }) : NEVER),
    stream$: () =>
      new Observable(() => {
        openWatches += 1;
        return () => {
          openWatches -= 1;
        };
      }),
  };
  const credentials = { type: 'component', user: 'test', groups: [] };
  const connection = new ApiConnection({ servers$, credentials, userAgent: 'test' }, context);
  const watchPods = () =>
    connection.changes$(connection.informer({ resource: { group: '', version: 'v1', resource: 'pods' } })).subscribe();
  connection.upkeep$.subscribe();
  watchPods();
  expect(openWatches).toBe(0);
  servers$.next(['master-0/apiserver', 'master-1/apiserver']);
  watchPods();
  expect(openWatches).toBe(1);
});
