/** An actor's connection to the API, without its watches, which informer.test.ts tests. */
import { map } from 'rxjs';
import { expect, test } from 'vitest';
import { ApiConnection } from '../../../src/kubernetes/informers/api-connection.ts';
import type { Actor } from '../../../src/runtime/actor/actor.ts';
import { defineRole } from '../../../src/runtime/actor/role.ts';
import type { ActorFault } from '../../../src/runtime/host/host-world.ts';
import { Universe } from '../../../src/runtime/sim/universe.ts';

const credentials = { type: 'component', user: 'system:test', groups: [] } as const;

/** Starts an actor whose list of API servers comes from `serversOf`, gives it other args, and returns its faults. */
function faultsOf(serversOf: (args: string) => readonly string[]): readonly ActorFault[] {
  const universe = new Universe({ seed: 1 });
  const faults: ActorFault[] = [];
  universe.onReport = (_thread, event) => {
    if (event.type === 'fault') faults.push(event.fault);
  };
  const actor: Actor<string> = (_inputs$, context) => {
    const servers$ = context.args$.pipe(map(serversOf));
    return new ApiConnection({ servers$, credentials, userAgent: 'test' }, context).upkeep$;
  };
  universe.startThread('t', [defineRole({ name: 'connected', actor })]);
  const host = universe.thread('t')?.host;
  host?.start({ path: 't/actor', role: 'connected', args: 'first', incarnation: 1 });
  universe.runFor(5);
  expect(faults).toEqual([]);
  host?.reconfigure('t/actor', 'second');
  universe.runFor(5);
  return faults;
}

test('an error in the list of API servers is a fault of the actor, which starts again', () => {
  const faults = faultsOf((args) => {
    if (args === 'second') throw new Error('broken');
    return ['m-0/api'];
  });
  expect(faults).toMatchObject([{ path: 't/actor', phase: 'step', error: { message: 'broken' }, decision: 'restart' }]);
});

test('an empty list of API servers fails the actor', () => {
  const faults = faultsOf((args) => (args === 'second' ? [] : ['m-0/api']));
  expect(faults).toMatchObject([{ path: 't/actor', error: { message: 'a client needs an API server' } }]);
});
