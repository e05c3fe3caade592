/** Many clients change one object at the same time: each change takes one transaction, and none is lost. */
import { expect, test } from 'vitest';
import type { CacheEntry } from '../../../src/control-plane/apiserver/objects/cache/cache-entry.ts';
import { WriteQueue } from '../../../src/control-plane/apiserver/objects/storage/write-queue.ts';
import { configMap, Harness, resourceRequest, type Tree } from './harness.ts';

const path = 'core/v1/default/configmaps/shared';
const clients = 40;

function patchBy(client: number, parameters = {}): ReturnType<typeof resourceRequest> {
  const body = { data: { [`client-${client}`]: 'yes' } };
  return resourceRequest('patch', path, { patch: 'merge', body, parameters });
}

function shared(): Harness {
  const harness = new Harness();
  harness.create('core/v1/default/configmaps', configMap('shared', {}));
  harness.settle();
  return harness;
}

test('patches of one object are serialized', () => {
  const harness = shared();
  const before = harness.store.requests;
  const calls = Array.from({ length: clients }, (_, client) => harness.begin(patchBy(client)));
  const responses = calls.map((call) => harness.finish(call));
  expect(responses.map(({ status }) => status)).toEqual(calls.map(() => 200));
  expect(Object.keys(harness.get(path).body.data)).toHaveLength(clients);
  expect(new Set(responses.map(({ body }) => (body as Tree).metadata.resourceVersion)).size).toBe(clients);
  // One transaction each, and the read at the end.
  expect(harness.store.requests - before).toBe(clients + 1);
});

test('a client that disconnects while it waits does not hold up the others', () => {
  const harness = shared();
  const calls = Array.from({ length: clients }, (_, client) => harness.begin(patchBy(client)));
  for (const call of calls.filter((_, client) => client % 3 === 1)) harness.cancel(call);
  const left = calls.filter((_, client) => client % 3 !== 1);
  expect(left.map((call) => harness.finish(call).status)).toEqual(left.map(() => 200));
  expect(harness.patch(path, 'merge', { data: { last: 'yes' } }).status).toBe(200);
});

test('changes of another API server are kept', () => {
  const harness = new Harness({ apiServers: 2 });
  harness.create('core/v1/default/configmaps', configMap('shared', {}));
  harness.settle();
  const calls = Array.from({ length: clients }, (_, client) =>
    harness.begin(patchBy(client), harness.apiPaths[client % 2]),
  );
  expect(calls.map((call) => harness.finish(call).status)).toEqual(calls.map(() => 200));
  expect(Object.keys(harness.get(path).body.data)).toHaveLength(clients);
});

test('a deletion between two changes is seen by the second one', () => {
  const harness = shared();
  const first = harness.begin(patchBy(1));
  const deletion = harness.begin(resourceRequest('delete', path));
  const second = harness.begin(patchBy(2));
  expect([first, deletion, second].map((call) => harness.finish(call).status)).toEqual([200, 200, 404]);
});

test('a rejected transaction does not fail other changes', () => {
  const harness = shared();
  const calls = Array.from({ length: clients }, (_, client) => {
    if (client % 7 === 0) harness.store.mishaps.push('noLeader');
    return harness.begin(patchBy(client));
  });
  expect(calls.map((call) => harness.finish(call).status)).toEqual(calls.map(() => 200));
  expect(Object.keys(harness.get(path).body.data)).toHaveLength(clients);
});

test('the next change begins while the previous transaction is in flight', () => {
  const turns = new WriteQueue();
  const [first, second] = [turns.of('key'), turns.of('key')];
  expect(first.take().next()).toMatchObject({ done: true, value: false });
  const waiting = second.take();
  expect(waiting.next().done).toBe(false);
  const version = { entry: {} as CacheEntry, draft: new Uint8Array(1) };
  first.pass(() => version);
  expect(turns.takeSignals()).toHaveLength(1);
  expect(waiting.next()).toMatchObject({ done: true, value: true });
  expect(second.latest).toBe(version);
  first.failed();
  expect(second.latest).toBeNull();
});
