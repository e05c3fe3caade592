/** What the profiles change, beyond the rows that test/external/differential/failovers compares with the real programs. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { attempt, poll } from '../../../src/lab/common/attempt.ts';
import { ServiceClient } from '../../../src/lab/common/service-client.ts';
import { web } from './lab/web.ts';

const timing = {
  heartbeatMs: 40,
  electionTimeoutMs: 200,
  writeTimeoutMs: 500,
  readTimeoutMs: 800,
  roleLeaseSeconds: 3,
};
const controllers = ['deployment', 'replicaset', 'serviceaccount', 'endpointslice', 'node'].map(
  (name) => `${name}-controller`,
);
const start = (options = {}) =>
  Cluster.start({
    masters: 3,
    nodes: 0,
    profile: 'kubernetes',
    timing,
    controllers,
    simulated: { seed: 1 },
    ...options,
  });
const note = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'note-' } };
const lease = ['lease/kube-controller-manager', { namespace: 'kube-system' }];
const leaderOf = async (cluster) => (await cluster.status()).leaders.controllers;

test.each([
  ['fast', { type: 'done' }],
  ['kubernetes', { type: 'unclear', error: { status: { code: 500, message: 'etcdserver: request timed out' } } }],
])('%s: a write that is lost with the leader ends in the time of `timing`', async (profile, expected) => {
  await using cluster = await start({ profile });
  const leader = await cluster.leader();
  const api = cluster.apiOf(cluster.masters().find((name) => name !== leader.name));
  await leader.kill();
  const startMs = cluster.nowMs();
  expect(await attempt(() => api.create(note))).toMatchObject(expected);
  expect(cluster.nowMs() - startMs).toBeLessThan(700);
});

test.each(['fast', 'kubernetes'])('%s: paused controllers do nothing, and stand by afterwards', async (profile) => {
  await using cluster = await start({ profile, masters: 2 });
  await cluster.apply(web);
  for (const replicas of [3, 4]) {
    await cluster.waitFor('deployment/web', ({ status }) => status.replicas === replicas - 1);
    const former = await leaderOf(cluster);
    await cluster.pause(`${former}/controllers`);
    await cluster.api.scale('deployment/web', replicas);
    await cluster.sleep(1_000);
    expect(await cluster.api.list('pods')).toHaveLength(replicas - 1);
    await cluster.waitFor('deployment/web', ({ status }) => status.replicas === replicas);
    await cluster.resume(`${former}/controllers`);
    await cluster.sleep(1_000);
    expect(await leaderOf(cluster)).toBe(cluster.masters().find((name) => name !== former));
  }
});

test('a former leader whose disk blocks it still ends requests in time', async () => {
  await using cluster = await start();
  const leader = await cluster.leader();
  const fault = cluster.faults.run({ steps: [{ slowDisk: leader.name, by: '5s', for: '5s' }] });
  await cluster.waitForNewLeader(leader);
  const startMs = cluster.nowMs();
  await expect(cluster.apiOf(leader.name).create(note)).rejects.toThrow('etcdserver: request timed out');
  expect(cluster.nowMs() - startMs).toBeLessThan(700);
  await fault;
});

test('the controllers stop while another program holds their Lease', async () => {
  await using cluster = await start({ masters: 1 });
  await cluster.api.patch(lease[0], { spec: { holderIdentity: 'other', leaseDurationSeconds: 5 } }, lease[1]);
  await cluster.sleep(4_000);
  expect(await leaderOf(cluster)).toBeNull();
  expect(await poll(cluster, () => leaderOf(cluster), Boolean, 5_000)).toBe('master-0');
  expect((await cluster.api.get(...lease)).spec).toMatchObject({
    holderIdentity: expect.stringMatching(/^master-0_/),
    leaseTransitions: 1,
  });
});

test.each([
  ['fast', 0],
  ['kubernetes', 2],
])('%s: of four connections to a Service with one dead pod of two, %i are refused', async (profile, refused) => {
  await using cluster = await start({ profile, masters: 1, nodes: 2 });
  await cluster.apply(web);
  const spec = { selector: { app: 'web' }, ports: [{ port: 80 }] };
  await cluster.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec });
  await cluster.settled();
  await cluster.sleep(500);
  await cluster.kill('node-1');
  const client = new ServiceClient(cluster, 'node-0');
  const outcomes = await Promise.all([1, 2, 3, 4].map(() => client.get('default/web', 80)));
  expect(outcomes.filter(({ type }) => type === 'refused')).toHaveLength(refused);
});

test.each([1, 3])('a graceful restart of the leader of %i masters leaves a working cluster', async (masters) => {
  await using cluster = await start({ masters });
  const leader = await cluster.leader();
  const ends = [];
  cluster.inspection.events$.subscribe((event) => event.type === 'actorEnded' && ends.push(event));
  await cluster.restart(leader.name, { graceful: true });
  expect(ends).toContainEqual(expect.objectContaining({ path: `${leader.name}/store`, reason: 'stopped' }));
  expect((await cluster.leader()).name === leader.name).toBe(masters === 1);
  await cluster.apply(web);
  await cluster.waitFor('deployment/web', ({ status }) => status.replicas === 2);
});

test('times outside of their limits are refused', async () => {
  await expect(start({ timing: { readTimeoutMs: 60_001 } })).rejects.toThrow('from 100 to 60000, not 60001');
});
