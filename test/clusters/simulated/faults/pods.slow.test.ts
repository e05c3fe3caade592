/** Fake pods are targets of faults, by name and by selector. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';

function pod(name: string, container: object = {}, namespace = 'default') {
  const spec = { containers: [{ name: 'main', image: 'db', ...container }] };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace, labels: { app: name.split('-')[0] } }, spec };
}

async function clusterWith(...pods: ReturnType<typeof pod>[]): Promise<Cluster> {
  const cluster = await Cluster.start({ masters: 1, nodes: 2, simulated: { seed: 1 } });
  await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  await cluster.waitFor('serviceaccount/default', () => true, { namespace: 'shop' });
  for (const each of pods) await cluster.api.create(each);
  await cluster.settled();
  return cluster;
}

const restarts =
  (count: number) =>
  ({ status }) =>
    status.containerStatuses[0].restartCount === count && status.containerStatuses[0].ready;

test.for([
  ['pod/db-0', 'default', ['pod/db-0']],
  ['pod/db-0 in shop', 'shop', ['pod/db-0 in shop']],
  ['every pod with app=db', 'default', ['pod/db-0', 'pod/db-1']],
  ['random pod with app=db in shop', 'shop', ['pod/db-0 in shop']],
] as const)('a kill of %s restarts the containers of the same pods', async ([kill, namespace, targets]) => {
  await using cluster = await clusterWith(pod('db-0'), pod('db-1'), pod('web-0'), pod('db-0', {}, 'shop'));
  const { metadata } = await cluster.api.get('pod/db-0', { namespace });
  expect((await cluster.faults.run({ steps: [{ kill }] })).faults).toMatchObject([{ targets, prevented: null }]);
  const again = await cluster.waitFor('pod/db-0', restarts(1), { namespace });
  expect([again.metadata.uid, again.status.containerStatuses[0].lastState.terminated.exitCode]).toEqual([
    metadata.uid,
    137,
  ]);
  expect(restarts(0)(await cluster.api.get('pod/web-0'))).toBe(true);
});

test.for([
  [[{ kill: 'pod/db-0', for: '40s' }]],
  [
    [
      { kill: 'pod/db-0', for: '20s' },
      { at: '10s', kill: 'pod/db-0', for: '30s' },
    ],
  ],
  [
    [
      { kill: 'pod/db-0', for: '40s' },
      { at: '10s', kill: 'every node', for: '1s' },
    ],
  ],
] as const)('%j keeps the pod down for 40 s, and no longer', async ([steps]) => {
  await using cluster = await clusterWith(pod('db-0'));
  const plan = cluster.faults.run({ steps });
  await cluster.sleep(39_000);
  const [{ ready, state }] = (await cluster.api.get('pod/db-0')).status.containerStatuses;
  expect([ready, state.waiting?.message]).toEqual([false, 'a fault keeps the pod down']);
  expect((await plan).faults.filter(({ prevented }) => prevented !== null)).toEqual([]);
  await cluster.waitFor('pod/db-0', restarts(1), { timeoutMs: 3_000 });
});

test('a paused pod fails its probes until the last of its pauses has ended', async () => {
  const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1, failureThreshold: 1 };
  await using cluster = await clusterWith(pod('db-0', { readinessProbe }));
  const isReady = async () => (await cluster.api.get('pod/db-0')).status.containerStatuses[0].ready;
  await cluster.pause('random pod with app=db');
  await cluster.faults.run({ steps: [{ pause: 'pod/db-0', for: '5s' }] });
  await cluster.sleep(5_000);
  expect(await isReady()).toBe(false);
  await cluster.resume('pod/db-0');
  await cluster.waitFor('pod/db-0', restarts(0));
});

test('a paused pod is killed at the end of its grace period', async () => {
  await using cluster = await clusterWith(pod('db-0'));
  await cluster.pause('pod/db-0');
  const fromMs = cluster.nowMs();
  await cluster.api.delete('pod/db-0', { body: { gracePeriodSeconds: 5 } });
  await cluster.waitForDeleted('pod/db-0');
  expect(cluster.nowMs() - fromMs).toBeGreaterThan(4_000);
});

test.for([
  [{ isolate: 'pod/db-0' }, 'fake pods open no connections'],
  [{ partition: ['pod/db-0', 'node-1'] }, 'fake pods open no connections'],
  [{ delay: 'pod/db-0', by: '1s' }, 'fake pods open no connections'],
  [{ kill: 'pod/db-7' }, 'there are no running pods named db-7 in default'],
  [{ pause: 'random pod with app=web' }, 'there are no running pods with app=web in default'],
  [{ slow: 'pod/db-0', run: '1ms', of: '2ms' }, 'kill, pause and the network faults only'],
] as const)('%j says why it has no effect', async ([step, reason]) => {
  await using cluster = await clusterWith(pod('db-0'));
  const { faults } = await cluster.faults.run({ steps: [{ for: '1s', ...step }] });
  expect(faults).toMatchObject([{ prevented: expect.stringContaining(reason) }]);
});

test('a kill of a pod on a paused node is refused', async () => {
  await using cluster = await clusterWith(pod('db-0'));
  await cluster.pause((await cluster.api.get('pod/db-0')).spec.nodeName);
  await expect(cluster.kill('pod/db-0')).rejects.toThrow('is down, paused or on another machine');
});

test('only a kill of pods needs no duration', async () => {
  await using cluster = await clusterWith();
  await expect(cluster.faults.run({ steps: [{ kill: ['pod/db-0', 'node-0'] }] })).rejects.toThrow('steps[0].for');
});

test('the checks of a stress test allow for kills and pauses of its pods', async () => {
  const steps = [
    { at: '2s', kill: 'every pod' },
    { at: '3s', pause: 'random pod', for: '2s' },
  ];
  const verdict = await stress({ simulated: { seed: 1 }, workloads: ['service'], seconds: 6, faults: { steps } });
  expect(verdict.outcome, verdict.text).toBe('ok');
  expect(verdict.text).toMatch(/kill pod\/.*\n.*pause pod\//);
});
