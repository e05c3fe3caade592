/** With the profile `kubernetes`, the parts of a master are processes, and their clients have connections to them. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { poll } from '../../../../src/lab/common/attempt.ts';
import { web } from '../lab/web.ts';

const controllers = ['deployment', 'replicaset', 'serviceaccount', 'node', 'node-lifecycle'].map(
  (name) => `${name}-controller`,
);
const start = (options = {}) =>
  Cluster.start({ masters: 3, nodes: 0, profile: 'kubernetes', controllers, simulated: { seed: 1 }, ...options });
const note = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'note' } };
const holderOf = async (cluster, name) =>
  (await cluster.api.get(`lease/${name}`, { namespace: 'kube-system' })).spec.holderIdentity;

/** Returns the starts and ends of the actors at `path`, with the seconds since this call. */
function follow(cluster, path) {
  const startMs = cluster.nowMs();
  const seen = [];
  cluster.inspection.events$.subscribe((event) => {
    if (event.path === path) seen.push([event.reason ?? 'started', Math.round((cluster.nowMs() - startMs) / 1_000)]);
  });
  return seen;
}

/** Returns the nodes whose kubelets renew their Leases at each API server. */
async function nodesByServer(cluster) {
  const found = new Map();
  const subscription = cluster.messages$.subscribe(({ from, to, body }) => {
    if (from.endsWith('/kubelet') && to.endsWith('/apiserver') && body === 'call') found.set(from.split('/')[0], to);
  });
  await cluster.sleep(11_000);
  subscription.unsubscribe();
  return (master) => [...found].flatMap(([node, to]) => (to === `${master}/apiserver` ? [node] : [])).sort();
}

const notReady = async (api) =>
  (await api.list('nodes'))
    .filter(({ status }) => status.conditions.some(({ type, status }) => type === 'Ready' && status !== 'True'))
    .map(({ metadata }) => metadata.name)
    .sort();

test.each([
  ['controllers', 'kube-controller-manager'],
  ['scheduler', 'kube-scheduler'],
])('%s: a leader that cannot renew its Lease exits, and restarts with a new identity', async (part, lease) => {
  await using cluster = await start({ masters: 1 });
  const before = await holderOf(cluster, lease);
  const seen = follow(cluster, `master-0/${part}`);
  await cluster.pause('master-0/store', { forMs: 20_000 });
  await cluster.sleep(30_000);
  const [[reason, exitedAt], started] = seen;
  expect(reason).toBe('exited');
  expect(exitedAt).toBeGreaterThanOrEqual(10);
  expect(exitedAt).toBeLessThanOrEqual(13);
  expect(started).toEqual(['started', exitedAt]);
  // The new process waits for the Lease of its predecessor to expire.
  expect(await holderOf(cluster, lease)).toBe(before);
  const after = await poll(
    cluster,
    () => holderOf(cluster, lease),
    (holder) => holder !== before,
    15_000,
  );
  expect([before, after]).toEqual(Array(2).fill(expect.stringMatching(/^master-0_[0-9a-f-]{36}$/)));
  expect(after).not.toBe(before);
  expect((await cluster.status()).problems).toEqual([]);
});

test('a leader survives an outage that is shorter than its renew deadline', async () => {
  await using cluster = await start({ masters: 1 });
  const seen = follow(cluster, 'master-0/controllers');
  await cluster.pause('master-0/store', { forMs: 7_000 });
  await cluster.sleep(30_000);
  expect(seen).toEqual([]);
});

test.each([
  ['kubernetes', {}, 4],
  ['kubernetes', { startupMs: 9_000 }, 9],
  ['kubernetes', { startupMs: 0 }, 0],
  ['fast', {}, 0],
  ['fast', { startupMs: 2_000 }, 2],
])('%s with %o: a request to a restarted API server hangs for %i s', async (profile, timing, seconds) => {
  await using cluster = await start({ masters: 1, profile, timing });
  await cluster.restart('master-0/apiserver');
  const startMs = cluster.nowMs();
  await cluster.api.create({ ...note, metadata: { generateName: 'note-' } });
  expect(Math.floor((cluster.nowMs() - startMs) / 1_000)).toBe(seconds);
});

test.each(['fast', 'kubernetes'])(
  '%s: an API server serves reads again after its replica was cut off',
  async (profile) => {
    await using cluster = await start({ profile, controlPlane: [{ count: 3, replicas: 'own' }], masters: undefined });
    const others = ['master-0/apiserver', 'master-1', 'master-2'];
    // The replica ends the watch for lack of a leader, and the API server does not hear of it.
    await cluster.faults.run({ steps: [{ partition: ['master-0/store', others], for: '10s' }] });
    await cluster.apiOf('master-1').create(note);
    expect(await cluster.apiOf('master-0').get('configmap/note', { timeoutMs: 8_000 })).toMatchObject(note);
  },
);

test.each(['fast', 'kubernetes'])('%s: reads work while the round trip between replicas is 600 ms', async (profile) => {
  await using cluster = await start({ profile, timing: { electionTimeoutMs: 2_000 } });
  await cluster.disturb({ from: '*', to: '*', except: ['main'], delayMinMs: 300 });
  for (const master of cluster.masters())
    expect(await cluster.apiOf(master).get('namespace/default', { timeoutMs: 2_000 })).toMatchObject({
      kind: 'Namespace',
    });
});

test('controllers continue as soon as a short partition ends', async () => {
  await using cluster = await start({ nodes: 1 });
  const { controllers: active } = (await cluster.status()).leaders;
  const api = cluster.apiOf(cluster.masters().find((name) => name !== active));
  // The controllers hear of the Deployment, but their writes are held up.
  const steps = [{ partition: [`${active}/controllers`, `${active}/apiserver`], oneWay: true, for: '3s' }];
  const plan = cluster.faults.run({ steps });
  await cluster.sleep(100);
  await api.apply(web);
  await plan;
  expect(await api.list('pods')).toEqual([]);
  await cluster.sleep(500);
  expect(await api.list('pods')).toHaveLength(2);
});

test.each([
  ['master-0/store', {}, 8],
  ['master-0/apiserver', {}, 60],
  ['master-0', {}, 60],
  ['master-0', { apiServer: { requestTimeoutMs: 20_000 } }, 20],
  ['master-0/controllers', {}, 0],
  ['master-0', { profile: 'fast' }, 0],
])('a graceful restart of %s with %o waits %i s for watches', async (name, options, seconds) => {
  await using cluster = await start(options);
  const startMs = cluster.nowMs();
  await cluster.restart(name, { graceful: true });
  expect(Math.floor((cluster.nowMs() - startMs) / 1_000)).toBe(seconds);
});

test('the controllers beside an API server that restarts gracefully lose their Lease, and its replica still votes', async () => {
  await using cluster = await start();
  const { controllers: active } = (await cluster.status()).leaders;
  const [other, third] = cluster.masters().filter((name) => name !== active);
  const seen = follow(cluster, `${active}/controllers`);
  await cluster.restart(`${active}/apiserver`, { graceful: true });
  expect(seen[0][0]).toBe('exited');
  await cluster.ready();
  const restarted = cluster.restart(active, { graceful: true });
  await cluster.kill(other);
  await cluster.sleep(10_000);
  await cluster.apiOf(third).create(note);
  expect(cluster.inspection.faults.isStopped(`${active}/apiserver`)).toBe(true);
  await restarted;
});

test('a process that keeps exiting waits ever longer for its restart, and `ready` waits with it', async () => {
  await using cluster = await start({ masters: 1 });
  const seen = follow(cluster, 'master-0/apiserver');
  await cluster.pause('master-0/store', { forMs: 900_000 });
  await cluster.sleep(900_000);
  await cluster.ready();
  const delays = seen.flatMap(([what, at], index) => (what === 'started' ? [at - seen[index - 1][1]] : []));
  expect(delays).toEqual([0, 10, 20, 40, 80, 160, 300, 300]);
});

test('an API server without the store is restarted by its liveness probe, and exits until it finds the store', async () => {
  await using cluster = await start({ masters: 1 });
  const seen = follow(cluster, 'master-0/apiserver');
  await cluster.pause('master-0/store', { forMs: 115_000 });
  await cluster.sleep(140_000);
  expect(seen.map(([what]) => what)).toEqual(['exited', 'started', 'exited', 'started']);
  expect(seen[0][1]).toBeGreaterThanOrEqual(70);
  expect(seen[0][1]).toBeLessThanOrEqual(80);
  expect(seen[2][1] - seen[1][1]).toBeCloseTo(24, -0.5);
  await cluster.ready();
});

// gRPC tries after about 1, 2.6, 5.2, 9.3, 15.8, 26.3 and 43.1 s.
test.each([
  ['fast', 18, 18, 19],
  ['kubernetes', 0.1, 1, 3],
  ['kubernetes', 19, 22, 31],
])(
  '%s: after %d s without its replica, an API server writes again after %d to %d s',
  async (profile, down, min, max) => {
    await using cluster = await start({ profile, controlPlane: [{ count: 3, replicas: 'own' }], masters: undefined });
    const leader = await cluster.leader();
    const master = cluster.masters().find((name) => name !== leader.name);
    const startMs = cluster.nowMs();
    await cluster.faults.run({ steps: [{ kill: `${master}/store`, for: `${down * 1_000}ms` }] });
    await cluster.apiOf(master).create(note);
    expect(cluster.nowMs() - startMs).toBeGreaterThanOrEqual(min * 1_000);
    expect(cluster.nowMs() - startMs).toBeLessThanOrEqual(max * 1_000);
  },
);

/** Returns a master that has kubelets and no leading controllers. */
async function chooseMaster(cluster) {
  const nodesOf = await nodesByServer(cluster);
  const { controllers: active } = (await cluster.status()).leaders;
  const master = cluster.masters().find((name) => name !== active && nodesOf(name).length > 0);
  return { master, nodes: nodesOf(master), api: cluster.apiOf(active) };
}

test('kubelets stay with a hung API server for 45 s, which is just within the grace period', async () => {
  await using cluster = await start({ nodes: 6 });
  const { master, nodes, api } = await chooseMaster(cluster);
  const renewedMs = async () =>
    Date.parse((await api.get(`lease/${nodes[0]}`, { namespace: 'kube-node-lease' })).spec.renewTime);
  await cluster.pause(`${master}/api`);
  const lastMs = await renewedMs();
  // The last renewal was up to ten seconds before the pause.
  await cluster.sleep(34_000);
  expect(await renewedMs()).toBe(lastMs);
  await cluster.sleep(12_000);
  expect((await renewedMs()) - lastMs).toBeCloseTo(45_500, -3);
  await cluster.sleep(15_000);
  expect((await api.list('events')).map(({ reason }) => reason)).not.toContain('NodeNotReady');
});

test('kubelets leave a killed API server at once', async () => {
  await using cluster = await start({ nodes: 6 });
  const { master } = await chooseMaster(cluster);
  await cluster.kill(`${master}/api`);
  const nodesOf = await nodesByServer(cluster);
  expect(
    cluster
      .masters()
      .filter((name) => name !== master)
      .flatMap(nodesOf),
  ).toHaveLength(6);
});

test('a distant kubelet finds another API server', async () => {
  await using cluster = await start({ nodes: 6 });
  const { master, nodes, api } = await chooseMaster(cluster);
  await cluster.disturb({ from: nodes[0], to: '*', delayMinMs: 400 }, { from: '*', to: nodes[0], delayMinMs: 400 });
  await cluster.kill(`${master}/api`);
  await cluster.sleep(65_000);
  expect(await notReady(api)).toEqual([]);
});

test('a kill cuts a graceful stop short', async () => {
  await using cluster = await start({ apiServer: { shutdownDelayMs: 10_000 } });
  const steps = [
    { upgrade: 'master-1', version: '1.36', graceful: true, for: '12s' },
    { at: '1s', kill: 'master-1', for: '2s' },
  ];
  const plan = cluster.faults.run({ steps });
  const read = () => cluster.apiOf('master-1').get('namespace/default', { timeoutMs: 200 });
  await cluster.sleep(500);
  await read();
  await cluster.sleep(1_000);
  await expect(read()).rejects.toThrow('no API server took the request');
  await plan;
  await cluster.ready();
});

test('kubelets stay with an API server that has lost the store, and are NotReady until it is restarted', async () => {
  await using cluster = await start({ nodes: 6 });
  const { master, nodes, api } = await chooseMaster(cluster);
  await cluster.kill(`${master}/store`);
  await cluster.sleep(65_000);
  expect(await notReady(api)).toEqual(nodes);
  expect((await api.list('events')).map(({ reason }) => reason)).toContain('NodeNotReady');
  await cluster.sleep(30_000);
  expect(await notReady(api)).toEqual([]);
});

test.each([
  [true, 1],
  [false, 2],
])('with fence: %s, the controllers of %i masters write after a pause', async (fence, writers) => {
  await using cluster = await start({ fence, nodes: 1 });
  await cluster.apply(web);
  await cluster.settled();
  const former = (await cluster.status()).leaders.controllers;
  await cluster.pause(`${former}/controllers`);
  const next = await poll(
    cluster,
    async () => (await cluster.status()).leaders.controllers,
    (name) => name !== null && name !== former,
    30_000,
  );
  await cluster.api.scale('deployment/web', 3);
  await cluster.settled();
  // Only the former leader can act now.
  await cluster.pause(`${next}/controllers`);
  await cluster.resume(`${former}/controllers`);
  await cluster.api.scale('deployment/web', 4);
  await cluster.sleep(5_000);
  expect((await cluster.api.list('pods')).length > 3).toBe(writers === 2);
});
