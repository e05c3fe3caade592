/**
 * Requests of user code to an API server that has lost the majority. They are automatically sent to another one within
 * their deadline.
 */
import { filter, firstValueFrom, ReplaySubject } from 'rxjs';
import { expect, test } from 'vitest';
import { type ApiEvent, Cluster, type KeyValue, type NewObject, textOf } from '../../../../src/index.ts';

const deadlineMs = 30_000;

function configMap(name: string, data: Record<string, string> = {}): NewObject {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data };
}

function start(seed: number): Promise<Cluster> {
  return Cluster.start({ simulated: { seed }, masters: 3, nodes: 0, controllers: [] });
}

/**
 * Loses so much that nothing gets through, and yet is no cut: `cluster.api` would know of one, and not ask there at
 * all.
 */
const drop = 1 - 1e-9;

/** Cuts the leader's master off, whose API server has answered `cluster.api` so far. Resolves with the others. */
async function cutOffLeader(cluster: Cluster): Promise<readonly string[]> {
  const { name: leader } = await cluster.leader();
  expect(cluster.masters()[0]).toBe(leader);
  const others = cluster.masters().filter((name) => name !== leader);
  await cluster.disturb(
    ...others.flatMap((other) => [
      { from: leader, to: other, drop },
      { from: other, to: leader, drop },
    ]),
  );
  return others;
}

const requests: Readonly<Record<string, (cluster: Cluster) => Promise<unknown>>> = {
  create: ({ api }) => api.create(configMap('new')),
  get: ({ api }) => api.get('configmap/before'),
  list: ({ api }) => api.list('configmaps'),
  patch: ({ api }) => api.patch('configmap/before', { data: { is: 'patched' } }),
  update: ({ api }) => api.update(configMap('before', { is: 'updated' })),
  delete: ({ api }) => api.delete('configmap/before'),
};

test.each(Object.keys(requests))('%s fails over to a server with a quorum', async (verb) => {
  await using cluster = await start(1);
  await cluster.api.create(configMap('before'));
  await cutOffLeader(cluster);
  const startMs = cluster.nowMs();
  await requests[verb]?.(cluster);
  expect(cluster.nowMs() - startMs).toBeLessThan(deadlineMs);
  const nextMs = cluster.nowMs();
  await cluster.api.create(configMap('next'));
  expect(cluster.nowMs() - nextMs).toBeLessThan(1_000);
});

test('a stalled watch resumes at a server with a quorum, without duplicate events', async () => {
  await using cluster = await start(1);
  const events$ = new ReplaySubject<ApiEvent>();
  const watch = cluster.api.watch('configmaps').subscribe(events$);
  const told: string[] = [];
  events$.subscribe(({ type, object }) => told.push(`${type} ${object.metadata.name ?? ''}`.trim()));
  const tells = (name: string): Promise<unknown> =>
    Promise.race([
      firstValueFrom(events$.pipe(filter(({ object }) => object.metadata.name === name))),
      cluster.sleep(60_000).then(() => Promise.reject(new Error(`nothing is heard of ${name}`))),
    ]);
  await cluster.api.create(configMap('before'));
  await tells('before');
  const [other = ''] = await cutOffLeader(cluster);
  await cluster.apiOf(other).create(configMap('after'));
  await tells('after');
  watch.unsubscribe();
  expect(told.filter((event) => event !== 'BOOKMARK')).toEqual(['ADDED before', 'ADDED after']);
});

test('a wait succeeds although its watch was opened at a server without a quorum', async () => {
  await using cluster = await start(1);
  await cluster.api.create(configMap('before'));
  const [other = ''] = await cutOffLeader(cluster);
  const seen = cluster.waitFor('configmap/after', () => true);
  await cluster.apiOf(other).create(configMap('after'));
  expect((await seen).metadata.name).toBe('after');
});

test('the client switches replicas after one indeterminate write', async () => {
  await using cluster = await start(1);
  await cluster.store.put('key', 'before');
  await cutOffLeader(cluster);
  await expect(cluster.store.put('key', 'lost')).rejects.toMatchObject({ definite: false });
  await cluster.store.put('key', 'after');
  expect(textOf((await cluster.store.get('key')) as KeyValue)).toBe('after');
});

test('a program that has waited for a new leader no longer asks the former one', async () => {
  await using cluster = await start(1);
  const { name: leader } = await cluster.leader();
  await cluster.isolate(leader);
  await cluster.waitForNewLeader(leader);
  const startMs = cluster.nowMs();
  await cluster.api.create(configMap('new'));
  await cluster.store.put('key', 'value');
  expect(cluster.nowMs() - startMs).toBeLessThan(100);
});
