/** An actor with one informer, and the universe in which it watches scripted API servers. */
import { BehaviorSubject, ignoreElements, map, merge, tap } from 'rxjs';
import { must } from '../../../src/base/assert.ts';
import { ApiConnection } from '../../../src/kubernetes/informers/api-connection.ts';
import type { Change, Informer } from '../../../src/kubernetes/informers/informer.ts';
import type { ResourceRequest } from '../../../src/kubernetes/protocol/apiserver.ts';
import type { Actor } from '../../../src/runtime/actor/actor.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import { ofType } from '../../../src/runtime/actor/inputs.ts';
import { defineRole } from '../../../src/runtime/actor/role.ts';
import { Universe } from '../../../src/runtime/sim/universe.ts';
import { ScriptedStore, scriptedApiServer } from './scripted-api-server.ts';

const pods = { group: '', version: 'v1', resource: 'pods' } as const;

export interface Watching {
  readonly universe: Universe;
  readonly store: ScriptedStore;
  readonly changes: Change[];
  readonly opened: ResourceRequest[];
  readonly informer: () => Informer;
  /** Tells every living server to do something with its streams. */
  readonly order: (order: 'cut' | 'refuse' | 'accept' | 'bookmark') => void;
  /** Gives the actor another list of servers. */
  readonly replaceServers: (servers: readonly string[]) => void;
}

export function startWatching(servers: number, seed = 1, silenceMs = 500, reconnectSpreadMs = 0): Watching {
  const universe = new Universe({ seed });
  const store = new ScriptedStore();
  const changes: Change[] = [];
  const opened: ResourceRequest[] = [];
  let informer: Informer | undefined;
  const paths = Array.from({ length: servers }, (_, index) => `m-${index}/api`);
  const servers$ = new BehaviorSubject<readonly string[]>(paths);
  const actor: Actor = (inputs$, context) => {
    const credentials = { type: 'component', user: 'system:test', groups: [] } as const;
    const options = { servers$, credentials, userAgent: 'test', silenceMs, reconnectSpreadMs };
    const api = new ApiConnection(options, context);
    informer = api.informer({ resource: pods });
    const changes$ = api.changes$(informer).pipe(tap((news) => changes.push(...news)));
    const orders$ = inputs$.pipe(
      ofType('tell'),
      map(({ body: { type } }) => paths.map((to): Effect => ({ type: 'send', to, body: { type } }))),
    );
    return merge(api.upkeep$, orders$, changes$.pipe(ignoreElements()));
  };
  const role = defineRole({ name: 'watcher', actor });
  universe.startThread('w', [role]);
  for (const [index, path] of paths.entries()) {
    universe.startThread(`m-${index}`, [scriptedApiServer(store, opened)]);
    universe.connect('w', ['w/watcher'], `m-${index}`, [path]);
    universe.thread(`m-${index}`)?.host.start({ path, role: 'apiserver', args: null, incarnation: 1 });
  }
  universe.thread('w')?.host.start({ path: 'w/watcher', role: 'watcher', args: null, incarnation: 1 });
  const order = (type: string): void => {
    const thread = must(universe.thread('w'), 'watcher');
    const cell = must(thread.host.cellAt('w/watcher'), 'watcher');
    thread.host.kernel.deliver(cell, {
      type: 'tell',
      from: { path: 'w/test', incarnation: 1 },
      body: { type, message: null } as never,
    });
    thread.wake();
  };
  const replaceServers = (servers: readonly string[]): void => {
    servers$.next(servers);
    order('accept');
  };
  return { universe, store, changes, opened, informer: () => must(informer, 'started'), order, replaceServers };
}
