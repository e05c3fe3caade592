/**
 * Tests the general checks of `stress`. They find a part of the cluster that a test has broken, whatever the workload
 * is, and they do not blame the cluster for what a user has asked for.
 */
import { afterEach, beforeAll, expect, test, vi } from 'vitest';
import { simulatedRoles } from '../../../../actors/entries/simulation.ts';
import { buildRequest } from '../../../../src/cluster/api/build-request.ts';
import { WatchCache } from '../../../../src/control-plane/apiserver/objects/cache/watch-cache.ts';
import { NodeInfo } from '../../../../src/control-plane/scheduler/node-info.ts';
import { SchedulingQueue } from '../../../../src/control-plane/scheduler/queue.ts';
import { KeyQueue } from '../../../../src/control-plane/work-loop/key-queue.ts';
import { Cluster } from '../../../../src/index.ts';
import { Indexer } from '../../../../src/kubernetes/informers/indexer.ts';
import { type Change, Informer } from '../../../../src/kubernetes/informers/informer.ts';
import { convergenceClaims } from '../../../../src/lab/checks/core/convergence.ts';
import { type StressOptions, stress } from '../../../../src/lab.ts';
import { replaceSimulatedRoles } from '../../../../src/platform/cluster/load-simulated-roles.ts';
import { Replica } from '../../../../src/store/replica/replica.ts';
import { StateMachine } from '../../../../src/store/replica/state-machine.ts';

// The tests change the sources of actors, which simulated clusters otherwise take from their bundle.
beforeAll(() => replaceSimulatedRoles(simulatedRoles));

afterEach(() => vi.restoreAllMocks());

const agreement = 'all replicas, answers and watches agree with the committed log';
const bare = { masters: 1, nodes: 0, controllers: [], scheduler: false } as const;
/** The garbage collector watches an object with this owner, and never collects it. */
const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Unserved', name: 'owner', uid: 'owner' }];
const ownedNote = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'note', ownerReferences } };

type Options = Parameters<typeof Cluster.start>[0] & Partial<StressOptions>;

/** Breaks a running cluster, and returns the first violation of each general check. */
async function violations(options: Options, sabotage: () => unknown): Promise<Record<string, string | undefined>> {
  const { workloads = [], seconds = 1, faults, liveness, ...own } = options;
  await using cluster = await Cluster.start({ simulated: { seed: 1 }, ...own });
  sabotage();
  const { findings } = await stress(cluster, { workloads, seconds, faults, liveness } as StressOptions);
  const found = findings.filter(({ about, outcome }) => about === 'cluster' && outcome !== 'holds');
  return Object.fromEntries(found.map(({ claim, details }) => [claim, details[0]]));
}

/** A workload that does something once. */
function once(run: (cluster: Cluster) => Promise<unknown>): StressOptions['workloads'] {
  return [{ run: ({ cluster }) => run(cluster), rate: 0.01 }];
}

function deployment(name: string, pod: object = {}, container: object = {}, annotations: object = {}): object {
  const labels = { app: name };
  const spec = { terminationGracePeriodSeconds: 1, containers: [{ name: 'main', image: 'web', ...container }], ...pod };
  const template = { metadata: { labels, annotations }, spec };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template },
  };
}

test('detects a list at an old revision that shows the current state', async () => {
  const workloads = once(async ({ api }) => {
    const note = await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'note' } });
    await api.delete('configmap/note');
    const parameters = { resourceVersion: note.metadata.resourceVersion ?? '', resourceVersionMatch: 'Exact' };
    await api.request(buildRequest('list', (await api.referenceOf('configmaps/')).info, {}, { parameters }));
  });
  const found = await violations({ ...bare, workloads }, () =>
    vi.spyOn(WatchCache.prototype, 'isUnchangedSince').mockReturnValue(true),
  );
  expect(found[agreement]).toMatch(/master-0\/apiserver returns a list at revision \d+ that lacks \S+note/);
});

test('a watch that begins an event too late is detected', async () => {
  const { historySince } = WatchCache.prototype;
  const found = await violations({ ...bare, workloads: ['reads'], seconds: 4 }, () =>
    vi.spyOn(WatchCache.prototype, 'historySince').mockImplementation(function (this: WatchCache, stored, revision) {
      return historySince.call(this, stored, revision)?.slice(1);
    }),
  );
  expect(found[agreement]).toMatch(/but has skipped \/registry\/configmaps\//);
});

test('detects an informer that omits deletions', async () => {
  const { read } = Informer.prototype;
  const workloads = once(async ({ api }) => {
    await api.create(ownedNote);
    await api.delete('configmap/note');
  });
  const found = await violations({ ...bare, controllers: ['garbage-collector'], workloads }, () =>
    vi.spyOn(Informer.prototype, 'read').mockImplementation(function (this: Informer, chunk, changes) {
      const outcome = read.call(this, chunk, changes);
      changes.splice(0, changes.length, ...changes.filter(({ type }) => type !== 'deleted'));
      return outcome;
    }),
  );
  expect(found[convergenceClaims.caches]).toMatch(
    /the subscriber of an informer of master-0\/controllers.* should not have/,
  );
});

test('detects an informer that emits a change twice', async () => {
  const { read } = Informer.prototype;
  const workloads = once(({ api }) => api.create(ownedNote));
  const found = await violations({ ...bare, controllers: ['garbage-collector'], workloads, seconds: 0.3 }, () =>
    vi.spyOn(Informer.prototype, 'read').mockImplementationOnce(function (this: Informer, chunk, changes) {
      const outcome = read.call(this, chunk, changes);
      changes.push(...changes);
      return outcome;
    }),
  );
  expect(found['nothing crashes by itself']).toContain('an informer tells of each version once');
});

test('the metadata of a DaemonSet may lack the annotation that stands for an old field', async () => {
  const workloads = once(async ({ api }) => {
    await api.create({ ...deployment('agent'), kind: 'DaemonSet' } as never);
    const { info } = await api.referenceOf('daemonsets/');
    await api.request(buildRequest('get', info, {}, { name: 'agent', output: 'metadata' }));
  });
  expect(await violations({ ...bare, workloads }, () => {})).toEqual({});
});

test('an autoscaler that does not scale, and a kubelet that does not resize, are detected', async () => {
  const small = (cpu: string): object => ({ resources: { requests: { cpu } } });
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  const spec = { scaleTargetRef, maxReplicas: 2, behavior: { scaleDown: { stabilizationWindowSeconds: 0 } } };
  const workloads = once(async (cluster) => {
    const { api } = cluster;
    await api.create(deployment('web', {}, small('10m'), { 'threemaster.dev/cpu-millis': '80' }) as never);
    await api.create({
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'web' },
      spec,
    });
    await cluster.sleep(500);
    const [pod] = await api.list('pods');
    const resize = { spec: { containers: [{ name: 'main', ...small('20m') }] } };
    await api.patch(`pod/${pod?.metadata.name}`, resize, { type: 'strategic', subresource: 'resize' });
  });
  expect(await violations({ workloads }, () => {})).toEqual({});
  const { read } = Informer.prototype;
  const isOverlooked = ({ type, object }: Change): boolean =>
    object.kind === 'HorizontalPodAutoscaler' ||
    (type === 'updated' && object.kind === 'Pod' && object.metadata.generation === 2);
  const found = await violations({ workloads }, () =>
    vi.spyOn(Informer.prototype, 'read').mockImplementation(function (this: Informer, chunk, changes) {
      const outcome = read.call(this, chunk, changes);
      changes.splice(0, changes.length, ...changes.filter((change) => !isOverlooked(change)));
      return outcome;
    }),
  );
  expect(found).toEqual({
    [convergenceClaims.workloads]: expect.stringMatching(/default\/web keeps 1 pods that use \S+ times their target/),
    [convergenceClaims.pods]: expect.stringContaining('is not resized'),
    [convergenceClaims.caches]: expect.stringContaining('the subscriber of an informer'),
  });
});

test('a scheduler that never tries a pod again is detected', async () => {
  const workloads = once(async (cluster) => {
    await cluster.apply(deployment('web', { nodeSelector: { disk: 'ssd' } }) as never);
    await cluster.sleep(500);
    await cluster.api.patch('node/node-0', { metadata: { labels: { disk: 'ssd' } } });
  });
  const found = await violations({ workloads }, () =>
    vi.spyOn(SchedulingQueue.prototype, 'happened').mockReturnValue(),
  );
  expect(found).toEqual({
    [convergenceClaims.pods]: expect.stringContaining('is not bound, although node-0 can run it'),
  });
});

test('a scheduler that counts a pod which is gone is detected, although no pod of the apps has to wait', async () => {
  const { remove } = NodeInfo.prototype;
  let hasLeaked = false;
  const deleting = once(async (cluster) => {
    const spec = { containers: [{ name: 'main', image: 'web' }] };
    await cluster.api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'leaked' }, spec });
    await cluster.waitFor('pod/leaked', 'Ready');
    await cluster.api.delete('pod/leaked');
  });
  const options = { nodes: 1, workloads: [...deleting, { run: 'apps', rate: 10 }], seconds: 2 } as const;
  const found = await violations(options, () =>
    vi.spyOn(NodeInfo.prototype, 'remove').mockImplementation(function (this: NodeInfo, pod) {
      remove.call(this, pod);
      if (hasLeaked || pod.key !== 'default/leaked') return;
      this.add({ ...pod, uid: 'gone', requests: new Map([['cpu', 1]]) });
      hasLeaked = true;
    }),
  );
  expect(found[convergenceClaims.pods]).toMatch(/filler-0-node-0 is not bound, although node-0 can run it/);
});

test('a controller that deletes a pod which it needs is detected, although the cluster converges', async () => {
  const { by } = Indexer.prototype;
  let isWrong = true;
  const workloads = once(async (cluster) => {
    await cluster.apply(deployment('web') as never);
    await cluster.sleep(100);
    isWrong = false;
  });
  const found = await violations(
    { masters: 1, nodes: 0, controllers: ['deployment-controller', 'replicaset-controller'], workloads },
    () =>
      vi.spyOn(Indexer.prototype, 'by').mockImplementation(function (this: Indexer, index, value) {
        const objects = by.call(this, index, value);
        return isWrong && objects[0]?.kind === 'Pod' ? [...objects, ...objects] : objects;
      }),
  );
  expect(found).toEqual({
    'objects are deleted only for a reason': expect.stringContaining('by replicaset-controller, although'),
    'no commit writes an impossible state': expect.stringContaining('has replicas 2 in its status'),
  });
});

test('a replica that has other sessions after a restart is detected, although it has all keys', async () => {
  const faults = { steps: [{ at: '500ms', kill: 'follower', for: '50ms' }] };
  const options = {
    ...bare,
    masters: 3,
    store: { snapshotEveryEntries: 10 },
    faults,
    workloads: [{ run: 'registers', rate: 100 }] as const,
  };
  const { restoreSessions } = StateMachine.prototype;
  const found = await violations(options, () =>
    vi.spyOn(StateMachine.prototype, 'restoreSessions').mockImplementation(function (this: StateMachine, sessions) {
      restoreSessions.call(this, [...sessions, { replica: 9, session: 1, lastNumber: 1 } as never]);
    }),
  );
  expect(found[agreement]).toMatch(/has hash \S+ after entry/);
});

test('controllers that stop working are detected', async () => {
  const workloads = once(async (cluster) => {
    for (const name of ['one', 'two']) await cluster.apply(deployment(name) as never);
    await cluster.settled();
    vi.spyOn(KeyQueue.prototype, 'add').mockReturnValue();
    await cluster.api.scale('deployment/one', 3);
    await cluster.api.delete('deployment/two');
  });
  expect(await violations({ workloads }, () => {})).toEqual({
    [convergenceClaims.workloads]: 'Deployment default/one has 1 new replicas and 1 in all, instead of 3',
    [convergenceClaims.deletions]: expect.stringContaining('outlives its owner two'),
  });
});

test('a majority that waits for its paused leader is detected, but only with liveness', async () => {
  const faults = { steps: [{ at: '200ms', pause: 'leader', for: '1h' }] };
  const options = { ...bare, masters: 3, faults, workloads: once((cluster) => cluster.store.put('key', 'value')) };
  const noElections = (): unknown => vi.spyOn(Replica.prototype, 'tick').mockReturnValue();
  expect(await violations({ ...options, liveness: true }, () => {})).toEqual({});
  const found = await violations({ ...options, liveness: true }, noElections);
  expect(found[convergenceClaims.progress]).toContain('while faults affect only a minority of the masters');
  vi.restoreAllMocks();
  expect(await violations(options, noElections)).toEqual({});
});

test('what a user leaves unfinished is no violation, and the checks do not wait for it', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 1 } });
  const quota = { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'none' }, spec: { hard: { pods: '0' } } };
  const owner = { apiVersion: 'unknown.dev/v1', kind: 'Thing', name: 'thing', uid: 'gone' };
  const kept = { name: 'kept', finalizers: ['example.dev/keep'] };
  const objects = [
    deployment('huge', {}, { resources: { requests: { cpu: '1000' } } }),
    deployment('elsewhere', { schedulerName: 'other' }),
    deployment('crashing', {}, { command: ['false'] }),
    deployment('no-image', {}, {}, { 'threemaster.dev/pull-error': 'no' }),
    deployment('unready', {}, { readinessProbe: { exec: { command: ['false'] } } }),
    deployment('no-volume', { volumes: [{ name: 'data', secret: { secretName: 'none' } }] }),
    deployment('no-account', { serviceAccountName: 'none' }),
    deployment('slow', { terminationGracePeriodSeconds: 600 }, {}, { 'threemaster.dev/ignore-stop': 'true' }),
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: kept },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'owned', ownerReferences: [owner] } },
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'full' } },
  ];
  const workloads = once(async ({ api }) => {
    for (const object of objects) await api.create(object as never);
    for (const object of [quota, deployment('refused')]) await api.create(object as never, { namespace: 'full' });
    await cluster.sleep(500);
    await api.delete('configmap/kept');
    const [slow] = await api.list('pods', { selector: 'app=slow' });
    await api.delete(`pod/${slow?.metadata.name}`, { body: { gracePeriodSeconds: 0 } });
    await cluster.sleep(200);
    await api.delete('deployment/slow', { body: { propagationPolicy: 'Foreground' } });
  });
  const verdict = await stress(cluster, { workloads, seconds: 1 });
  expect(verdict.findings.filter(({ outcome }) => outcome !== 'holds')).toEqual([]);
  expect(cluster.nowMs()).toBeLessThan(10_000);
});

test('a master can leave in the middle of the final check', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 1 } });
  const request = cluster.store.request.bind(cluster.store);
  cluster.store.request = async (asked, ...rest) => {
    if (asked.type === 'status') await cluster.removeMaster('master-2');
    return request(asked, ...rest);
  };
  const { outcome, text } = await stress(cluster, { workloads: ['registers'], seconds: 1 });
  expect(outcome, text).toBe('ok');
  expect(cluster.masters()).toEqual(['master-0', 'master-1']);
});

test('without controllers, requests reach a deleted pod until its end cuts them off', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, simulated: { seed: 2 } });
  cluster.events$.subscribe(async ({ type }) => {
    if (type !== 'faultBegan') return;
    const [pod] = await cluster.api.list('pods');
    await cluster.api.delete(`pod/${pod.metadata.name}`);
  });
  const { outcome, text, workloads, notApplied } = await stress(cluster, {
    workloads: [{ run: 'service', rate: 2_000, clients: 32 }],
    seconds: 0.5,
    faults: { steps: [{ pause: 'master-0/controllers', for: '400ms' }] },
  });
  expect(outcome, text).toBe('ok');
  expect(workloads[0].outcomes.failed?.count).toBeGreaterThan(0);
  expect(notApplied).toContainEqual(
    expect.objectContaining({
      about: 'service',
      count: workloads[0].outcomes.failed.count,
      reason: expect.stringContaining('a pod was deleted while pause'),
    }),
  );
});

test('a status that is wrong only for a moment is detected under any workload, unless a client has written it', async () => {
  const changes = 'no commit writes an impossible state';
  const workloads = once((cluster) => cluster.apply(deployment('web') as never));
  const { by } = Indexer.prototype;
  let lies = 1;
  const found = await violations({ workloads }, () =>
    vi.spyOn(Indexer.prototype, 'by').mockImplementation(function (this: Indexer, index, value) {
      const objects = by.call(this, index, value);
      const isDoubled = objects[0]?.kind === 'ReplicaSet' && objects[0].status?.replicas === 1 && lies-- > 0;
      return isDoubled ? [{ ...objects[0], status: { ...objects[0].status, replicas: 2 } }] : objects;
    }),
  );
  expect(found).toEqual({
    [changes]: expect.stringContaining('web has replicas 2 in its status, but never had more than 1'),
  });
  vi.restoreAllMocks();
  const faked = once(async ({ api }) => {
    await api.create(deployment('web') as never);
    await api.patch('deployment/web', { status: { replicas: 9 } }, { subresource: 'status' });
  });
  const { outcome, notApplied } = await stress({ ...bare, workloads: faked, seconds: 1, simulated: { seed: 1 } });
  expect(outcome).toBe('ok');
  expect(notApplied).toMatchObject([
    { claim: changes, count: 1, reason: expect.stringContaining('a client has written') },
  ]);
});

test('an informer that misses a change is detected, although the next change repairs its cache', async () => {
  const { set } = Indexer.prototype;
  const workloads = once(async (cluster) => {
    for (const step of ['first', 'missed', 'last']) {
      await cluster.api.apply({ ...ownedNote, metadata: { ...ownedNote.metadata, labels: { step } } });
      await cluster.sleep(600);
    }
  });
  const found = await violations({ ...bare, controllers: ['garbage-collector'], workloads, seconds: 2 }, () =>
    vi.spyOn(Indexer.prototype, 'set').mockImplementation(function (this: Indexer, ...given) {
      return JSON.stringify(given).includes('"missed"') ? undefined : set.apply(this, given);
    }),
  );
  expect(found).toEqual({
    [agreement]: expect.stringMatching(/an informer of \S+garbage-collector at revision \d+ has revision/),
  });
});

test('a key whose lease a replica does not know is detected', async () => {
  await using cluster = await Cluster.start({ ...bare, simulated: { seed: 1 } });
  const request = cluster.store.request.bind(cluster.store);
  cluster.store.request = async (asked, ...rest) =>
    asked.type === 'leaseList' ? { ids: [] } : request(asked, ...rest);
  const workloads = once(async ({ store }) => store.put('key', 'value', { lease: await store.grantLease(3_600) }));
  const { findings } = await stress(cluster, { workloads, seconds: 1 });
  expect(findings.filter(({ outcome }) => outcome !== 'holds')).toMatchObject([
    { claim: convergenceClaims.leases, outcome: 'violated' },
  ]);
});

test('a watch event that is retransmitted after a partition is no violation', async () => {
  const faults = { steps: [{ at: '200ms', partition: ['master-0/store', 'master-0/apiserver'], for: '100ms' }] };
  const workloads = [{ run: 'registers', rate: 100 }] as const;
  expect(await violations({ ...bare, profile: 'kubernetes', workloads, faults }, () => {})).toEqual({});
});
