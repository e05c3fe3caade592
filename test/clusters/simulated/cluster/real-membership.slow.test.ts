/** With the profile `kubernetes`, a change of the masters costs what it costs with etcd and kubeadm. */

import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';

const start = (options = {}) =>
  Cluster.start({ masters: 3, nodes: 0, profile: 'kubernetes', simulated: { seed: 1 }, ...options });
const note = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'note-' } };

async function secondsOf(cluster, work) {
  const startMs = cluster.nowMs();
  await work();
  return (cluster.nowMs() - startMs) / 1_000;
}

test.each([
  ['kubernetes', 3, {}, 0.9, 4.5],
  ['kubernetes', 2, {}, 0.9, 4.5],
  ['kubernetes', 3, { electionTimeoutMs: 15_000 }, 14, 61],
  ['fast', 3, {}, 0, 0.2],
])('%s: removing the leader of %i with %o takes %d to %d s', async (profile, masters, timing, least, most) => {
  // A first election of 15 s would outlast the start, so the others join later.
  await using cluster = await start({ masters: 1, kubernetes: false, profile, timing });
  while (cluster.masters().length < masters) await cluster.addMaster();
  const { name } = await cluster.leader();
  const seconds = await secondsOf(cluster, () => cluster.removeMaster(name));
  expect(seconds).toBeGreaterThanOrEqual(least);
  expect(seconds).toBeLessThanOrEqual(most);
  await cluster.store.put('key', 'value');
});

test.each([4, 40])('a new master serves after a start-up time of %i s', async (seconds) => {
  await using cluster = await start({ timing: { startupMs: seconds * 1_000 } });
  expect(await secondsOf(cluster, () => cluster.addMaster())).toBeCloseTo(seconds, -0.5);
});

test('the master of a recovery serves after its start-up time', async () => {
  await using cluster = await start({ controllers: [], scheduler: false });
  for (const master of ['master-1', 'master-2']) await cluster.kill(master);
  const recover = () => cluster.recover().then(() => cluster.api.create(note));
  expect(await secondsOf(cluster, recover)).toBeGreaterThanOrEqual(4);
});

test('the API server of a learner refuses requests and keeps exiting, and serves after the promotion', async () => {
  await using cluster = await start({ masters: 4, learners: 1 });
  const exits = [];
  cluster.events$.subscribe((event) => event.reason === 'exited' && exits.push(event.path));
  const api = cluster.apiOf('master-3');
  await expect(api.get('namespace/default')).rejects.toThrow('etcdserver: rpc not supported for learner');
  await expect(api.create(note, { timeoutMs: 2_000 })).rejects.toThrow();
  await cluster.sleep(100_000);
  expect(new Set(exits)).toEqual(new Set(['master-3/apiserver']));
  await cluster.promoteMaster('master-3');
  await cluster.ready();
  await api.create(note);
});

test.each([{}, { loadBalancer: {} }])('with %o, no client depends on a learner', async (options) => {
  await using cluster = await start({ nodes: 4, ...options });
  const { name } = await cluster.addMaster({ learner: true });
  await cluster.addNode();
  const callers = new Set();
  cluster.messages$.subscribe(({ from, to }) => {
    const isForeign = !from.startsWith(name) && !from.endsWith('/store') && from !== 'main/bridge';
    if (isForeign && to.startsWith(name)) callers.add(from);
  });
  await cluster.kill('master-0');
  await cluster.ready();
  for (let count = 0; count < 12; count += 1) await cluster.api.create(note);
  await cluster.sleep(20_000);
  expect([...callers]).toEqual([]);
});

test('the API server of a learner works if it has the other replicas', async () => {
  await using cluster = await start();
  const { name } = await cluster.addMaster({ learner: true, replicas: 'all' });
  await cluster.kill(`${name}/store`);
  await cluster.apiOf(name).create(note);
});

test('a cluster refuses to depend on the API server of a learner', async () => {
  const controlPlane = [{ parts: ['store'] }, { count: 1 }];
  await expect(start({ masters: undefined, controlPlane, learners: 1 })).rejects.toThrow(
    'only learners have the part apiserver',
  );
  await using cluster = await start({ masters: undefined, controlPlane });
  await cluster.addMaster({ learner: true });
  await expect(cluster.removeMaster('master-1')).rejects.toThrow('master-1 is the last master with the part apiserver');
});

test('the status says that a learner does not serve', async () => {
  await using cluster = await start({ masters: 4, learners: 1 });
  const { ready, masters } = await cluster.status();
  expect([ready, masters[3].ready, masters[3].trouble]).toEqual([true, false, expect.stringContaining('promoted')]);
});

test('a restart takes the place of a graceful one that still waits', async () => {
  await using cluster = await start();
  const graceful = cluster.restart('master-1', { graceful: true });
  await cluster.sleep(5_000);
  await cluster.restart('master-1');
  await cluster.sleep(10_000);
  const later: string[] = [];
  cluster.events$.subscribe((event) => event.path?.startsWith('master-1/') && later.push(event.path));
  await graceful;
  await cluster.sleep(10_000);
  expect(later).toEqual([]);
  expect((await cluster.status()).masters[1].ready).toBe(true);
});

test('the lab waits for the backoff after a long outage', async () => {
  await using cluster = await start({ masters: 1, nodes: 1 });
  const faults = { steps: [{ at: '1s', kill: 'master-0/store', for: '380s' }] };
  const { outcome } = await stress(cluster, { workloads: [{ run: 'counters', clients: 1 }], seconds: 385, faults });
  expect(outcome).toBe('ok');
});

test('a kill that a restart has undone is no longer in effect', async () => {
  await using cluster = await start();
  void cluster.faults.run({ steps: [{ kill: 'master-1', for: '1h' }] });
  await cluster.sleep(1_000);
  expect(cluster.faults.inEffect()).toHaveLength(1);
  await cluster.restart('master-1');
  expect(cluster.faults.inEffect()).toEqual([]);
});
