/**
 * Programs in JavaScript can pass anything. Each public method answers wrong arguments with an error that describes
 * them, and no actor of the cluster ends.
 */
import * as fc from 'fast-check';
import { Observable } from 'rxjs';
import { expect, test } from 'vitest';
import { apiCalls } from '../../../src/cluster/api/api-calls.ts';
import { clusterCalls, metricCalls } from '../../../src/cluster/cluster-calls.ts';
import { Cluster } from '../../../src/index.ts';
import { storeCalls } from '../../../src/store/client/store-calls.ts';

/** Errors that say what is wrong, by name. */
const described = ['StatusError', 'StoreRequestError', 'ClusterOptionsError', 'ArgumentError', 'AskFailedError'];
const others = ['WaitTimeoutError', 'MembershipError', 'RecoveryError', 'ForkError', 'TextFileError', 'FaultPlanError'];
/** These have an effect without arguments, wait, or write the file that they are given. */
const idle = new Set(
  'saveSnapshot settled ready addMaster addNode dashboard fork acquireLock winElection sleep'.split(' '),
);
const examples = ['configmap/none', 'pods', 'none', 'a/b/c', '/', { metadata: null }, { apiVersion: 5, kind: 'Pod' }];

const wrong = fc.oneof(
  fc.anything({ withBigInt: true, withMap: true, withDate: true, withTypedArray: true, withNullPrototype: true }),
  fc.constantFrom(...examples, Symbol('s'), circular()),
);

function circular(): object {
  const value: Record<string, unknown> = {};
  value['self'] = value;
  return value;
}

/** Returns the error of a call, or null. */
async function errorOf(call: () => unknown, cluster: Cluster): Promise<Error | null> {
  try {
    const result = call();
    if (!(result instanceof Observable)) await Promise.race([result, cluster.sleep(2_000)]);
    else
      await new Promise((resolve, reject) => {
        const watching = result.subscribe({ error: reject, complete: () => resolve(null) });
        void cluster.sleep(50).then(() => {
          watching.unsubscribe();
          resolve(null);
        });
      });
    return null;
  } catch (error: unknown) {
    return error as Error;
  }
}

test('wrong arguments are described, and no actor ends', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, controllers: [], simulated: { seed: 1 } });
  const failures: string[] = [];
  cluster.events$.subscribe((event) => {
    if (event.type === 'actorFailed') failures.push(`${event.fault.path}: ${event.fault.error.message}`);
  });
  const methods = [
    ...Object.keys(apiCalls).map((name) => [cluster.api, name] as const),
    ...Object.keys(storeCalls).map((name) => [cluster.store, name] as const),
    ...Object.keys(metricCalls).map((name) => [cluster.metrics, name] as const),
    ...Object.keys(clusterCalls).map((name) => [cluster, name] as const),
  ].filter(([, name]) => !idle.has(name));
  const property = fc.property(
    fc.constantFrom(...methods),
    fc.array(wrong, { maxLength: 3 }),
    async ([of, name], args) => {
      const method = (of as unknown as Record<string, (...args: unknown[]) => unknown>)[name];
      const error = await errorOf(() => method?.apply(of, args), cluster);
      if (error !== null) expect([...described, ...others]).toContain(error.name);
      expect(failures).toEqual([]);
    },
  );
  await fc.assert(property, { numRuns: 600, seed: 1 });
  await cluster.store.put('key', 'value');
});

test('messages that cannot be sent are refused', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, controllers: [], simulated: { seed: 1 } });
  const actor = await cluster.spawn('tries', new URL('./trying-actor.ts', import.meta.url));
  const failureOf = (...call: readonly unknown[]): Promise<string> => actor.ask('try', call);
  const described = (message: string) => ({ name: 'ClusterOptionsError', message: expect.stringContaining(message) });
  for (const message of [Symbol('s'), () => {}, new WeakMap()]) {
    expect(() => actor.tell('a', message)).toThrow('tell: message must be data that can be cloned');
    expect(() => actor.stream$('a', [message])).toThrow('stream$: request[0] must be data');
    await expect(actor.ask('a', { message })).rejects.toMatchObject(described('ask: request.message must be data'));
  }
  await expect(actor.ask(5)).rejects.toMatchObject(described('ask: type must be'));
  await expect(actor.send('a', 1, { timeout: 5 })).rejects.toMatchObject(described('unknown option options.timeout'));
  const refused = [
    { to: 'master-0/apiserver', body: { type: 'call', request: {} }, timeoutMs: 100 },
    { to: 'master-0/apiserver', body: { type: 'nonsense', request: null }, timeoutMs: 100 },
    { to: 'master-0/store', body: { type: 'request', request: { type: 'range' } }, timeoutMs: 100 },
    { to: 5, body: { type: 'a', request: null }, timeoutMs: 100 },
    null,
  ];
  for (const question of refused) expect(await failureOf('ask$', question)).toMatch(/^ArgumentError/);
  const calls = [
    ['get$', 5],
    ['get$'],
    ['create$', null],
    ['watch$', {}],
    ['patch$', 'pod/a'],
    ['apply$', 5],
    ['delete$', []],
    ['list$', 5],
    ['update$', null],
  ];
  for (const call of calls) expect(await failureOf(...call)).toMatch(/^StatusError .* must be /);
});

test('a request needs only its type, verb and resource', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, controllers: [], simulated: { seed: 1 } });
  const request = (value: unknown) => cluster.api.request(value as never);
  const list = { type: 'resource', verb: 'list', group: '', version: 'v1', resource: 'namespaces' };
  expect((await request(list)).kind).toBe('NamespaceList');
  await expect(request({})).rejects.toMatchObject({ name: 'StatusError', status: { code: 400 } });
});
