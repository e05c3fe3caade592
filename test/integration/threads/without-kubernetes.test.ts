/** The option `kubernetes: false`, on threads and in simulation. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { firstValueFrom } from 'rxjs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { Cluster, textOf } from '../../../src/index.ts';
import { client } from './model-actors.ts';

const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' } };

describe.each([
  ['on threads', {}],
  ['in simulation', { simulated: { seed: 1 } }],
])('%s', (_where, options) => {
  let cluster: Cluster;

  beforeAll(async () => {
    cluster = await Cluster.start({ kubernetes: false, masters: 3, ...options });
  });
  afterAll(() => cluster.stop());

  test('only the store replicas run', async () => {
    const paths = cluster.inspection.actorPaths();
    expect(paths).toEqual(['master-0/store', 'master-1/store', 'master-2/store']);
    expect(await cluster.status()).toMatchObject({ ready: true, nodes: [] });
  });

  test('a lock and the store outlast the leader, and masters can join', async () => {
    await using lock = await cluster.acquireLock('printer', { ttlSeconds: 60 });
    await cluster.store.put('page', 'one');
    await cluster.faults.run({ steps: [{ kill: 'leader', for: '100ms' }] });
    await cluster.ready();
    await cluster.removeMaster((await cluster.addMaster()).name);
    expect([await cluster.tryLock('printer'), lock.signal.aborted]).toEqual([null, false]);
    expect(textOf(await cluster.store.get('page'))).toBe('one');
  });

  test.each(
    Object.entries({
      get: () => cluster.api.get('pod/web'),
      create: () => cluster.api.create(pod),
      apply: () => cluster.apply(pod),
      watch: () => firstValueFrom(cluster.api.watch('pods')),
      'watch of a custom kind': () => firstValueFrom(cluster.api.watch$('widgets')),
      waitFor: () => cluster.waitFor('pod/web', 'Ready'),
      waitForDeleted: () => cluster.waitForDeleted('pod/web'),
      settled: () => cluster.settled(),
      why: () => cluster.why('pod/web'),
      apiOf: () => cluster.apiOf('master-0'),
      kubeconfigPath: () => cluster.kubeconfigPath,
      addNode: () => cluster.addNode(),
      'addMaster with an API server': () => cluster.addMaster({ parts: ['store', 'apiserver'] }),
      publish: () => cluster.publish('web'),
      dashboard: () => cluster.dashboard(),
      'webhooks.install': () => cluster.webhooks.install([]),
    }),
  )('%s says why it cannot work', async (_call, call) => {
    await expect(async () => call()).rejects.toThrow(/needs Kubernetes, but .* kubernetes: false/);
  });

  test('an actor that needs the API says why it cannot work', async () => {
    const actor = await cluster.spawn('client', client);
    expect(await actor.ask('store')).toEqual(['seat/1', 'ann']);
    await expect(actor.ask('api')).rejects.toThrow('start it without kubernetes: false');
  });
});

test.each([{ nodes: 2 }, { port: 6_443 }, { apply: 'app.yaml' }, { controlPlane: [{ count: 1 }] }])(
  'the option %o is refused',
  async (option) => {
    const message = `${Object.keys(option)[0]} needs Kubernetes`;
    await expect(Cluster.start({ kubernetes: false, ...option })).rejects.toThrow(message);
  },
);

test('a data directory keeps the store, and is not opened with Kubernetes', async () => {
  const dataDirectory = await mkdtemp(join(tmpdir(), 'without-kubernetes-'));
  onTestFinished(() => rm(dataDirectory, { recursive: true }));
  const first = await Cluster.start({ kubernetes: false, masters: 2, dataDirectory });
  await first.store.put('page', 'one');
  await first.stop();
  await expect(Cluster.start({ dataDirectory })).rejects.toThrow('holds a cluster without Kubernetes');
  await using second = await Cluster.start({ kubernetes: false, dataDirectory });
  expect([second.masters().length, textOf(await second.store.get('page'))]).toEqual([2, 'one']);
});
