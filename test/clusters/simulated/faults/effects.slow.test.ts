/** The effect of each type of fault on a simulated cluster, and the state after it has healed. */
import * as fc from 'fast-check';
import { filter, firstValueFrom } from 'rxjs';
import { expect, test, vi } from 'vitest';
import { FaultInjector } from '../../../../src/cluster/faults/fault-injector.ts';
import { Cluster, type FaultAction, type FaultReport } from '../../../../src/index.ts';

/** What a cluster of three masters looks like at one moment. */
interface View {
  readonly cluster: Cluster;
  /** The leader before the fault. */
  readonly leader: string;
}

type Measure = (view: View) => Promise<unknown>;

/** Milliseconds of the cluster's time that a write takes. */
async function writeMs(cluster: Cluster): Promise<number> {
  const beganMs = cluster.nowMs();
  await cluster.store.put('key', 'value');
  return cluster.nowMs() - beganMs;
}

const serving: Measure = async ({ cluster }) => (await cluster.storeStatuses()).length;
const leads: Measure = async ({ cluster, leader }) => (await cluster.leader()).name === leader;
const isSlow: Measure = async ({ cluster }) => (await writeMs(cluster)) > 20;
const masters: Measure = async ({ cluster }) => cluster.masters().length;

/** A write usually costs the store of a follower three inputs, and nearly five if its messages come twice. */
const isDoubled: Measure = async ({ cluster, leader }) => {
  const follower = cluster.masters().find((name) => name !== leader) ?? '';
  const { universe } = cluster.inspection;
  const taken = async (): Promise<number> => {
    const reports = universe?.threads().map(({ host }) => host.inspect()) ?? [];
    const actors = reports.flatMap((report) => report.actors);
    return actors.find(({ path }) => path === `${follower}/store`)?.inputs ?? 0;
  };
  const before = await taken();
  for (let n = 0; n < 100; n += 1) await cluster.store.put('key', 'value');
  return (await taken()) - before > 400;
};

const isUneven: Measure = async ({ cluster }) => {
  const beganMs = cluster.nowMs();
  for (let n = 0; n < 100; n += 1) await cluster.store.put('key', 'value');
  return cluster.nowMs() - beganMs > 800;
};

/** How far the clock of the leader's API server is ahead, in seconds, as its objects tell it. */
const aheadBySeconds: Measure = async ({ cluster, leader }) => {
  const name = `made-${Math.round(cluster.nowMs())}`;
  const made = await cluster.apiOf(leader).create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
  const trueMs = 1_700_000_000_000 + cluster.nowMs();
  return Math.round((Date.parse(made.metadata.creationTimestamp ?? '') - trueMs) / 10_000) * 10 + 0;
};

const lasting = { for: '3s' } as const;
const cases: readonly (readonly [action: FaultAction, measure: Measure, during: unknown, after: unknown])[] = [
  [{ kill: 'leader', ...lasting }, serving, 2, 3],
  [{ kill: 'follower/store', ...lasting }, serving, 2, 3],
  [{ pause: 'leader', ...lasting }, leads, false, false],
  [{ pause: 'random master/store', ...lasting }, serving, 2, 3],
  [{ isolate: 'leader', ...lasting }, leads, false, false],
  [{ isolate: 'leader', oneWay: true, ...lasting }, leads, false, false],
  [{ partition: ['leader', 'every master'], ...lasting }, leads, false, false],
  [{ delay: 'every master', by: ['20ms', '30ms'], ...lasting }, isSlow, true, false],
  [{ drop: 'leader', to: 'every master', chance: 1, ...lasting }, leads, false, false],
  [{ duplicate: 'every master', chance: 1, ...lasting }, isDoubled, true, false],
  [{ reorder: 'every master', chance: 1, ...lasting }, isUneven, true, false],
  [{ slowDisk: 'every master', by: '50ms', ...lasting }, isSlow, true, false],
  [{ fullDisk: 'follower', ...lasting }, serving, 3, 3],
  [{ failingDisk: 'follower', chance: 1, ...lasting }, serving, 2, 3],
  [{ skewClock: 'leader', by: '-60s', ...lasting }, aheadBySeconds, -60, 0],
  [{ driftClock: 'leader', rate: 10, ...lasting }, aheadBySeconds, 20, 0],
  [{ addMasters: 1, ...lasting }, masters, 4, 3],
  [{ removeMasters: 'follower', ...lasting }, masters, 2, 3],
];

test.each(cases)('%j', async (action, measure, during, after) => {
  await using cluster = await Cluster.start({ simulated: { seed: 5 }, masters: 3, nodes: 0, controllers: [] });
  const view = { cluster, leader: (await cluster.leader()).name };
  let report: FaultReport | undefined;
  const running = cluster.faults.run({ seed: 1, steps: [action] }).then((reported) => (report = reported));
  await cluster.sleep(2_000);
  await cluster.store.put('key', 'value');
  expect(await measure(view)).toEqual(during);
  await running;
  expect(report?.faults.map(({ prevented }) => prevented)).toEqual([null]);
  await cluster.sleep(1_000);
  await cluster.ready();
  expect(await measure(view)).toEqual(after);
});

test.each(['cluster', 'master-0', 'master-0/store'])('a failing disk can end during a pause of %s', async (pause) => {
  await using cluster = await Cluster.start({ simulated: { seed: 5 }, masters: 3, nodes: 0, controllers: [] });
  const steps = [
    { failingDisk: 'master-0', chance: 1, for: '2s' },
    { at: '1500ms', pause, for: '1s' },
  ];
  const running = cluster.faults.run({ steps });
  await cluster.sleep(100);
  await cluster.store.put('key', 'value').catch(() => {});
  await cluster.sleep(500);
  expect(await serving({ cluster, leader: '' })).toBe(2);
  await running;
  await cluster.ready();
  expect(await serving({ cluster, leader: '' })).toBe(3);
});

test('a cluster is not ready because of a failed disk, until that master is killed on purpose', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 5 }, masters: 3, nodes: 0, controllers: [] });
  const { name: leader } = await cluster.leader();
  const master = cluster.masters().find((name) => name !== leader) ?? '';
  const running = cluster.faults.run({ steps: [{ failingDisk: master, chance: 1, for: '2m' }] });
  await cluster.sleep(100);
  await cluster.store.put('key', 'value');
  await cluster.sleep(500);
  expect((await cluster.status()).missing).toMatch(`the store of ${master} has stopped, because its disk has failed`);
  await expect(cluster.ready()).rejects.toThrow(`the store of ${master} has stopped`);
  await cluster.kill(master);
  await cluster.ready();
  expect((await cluster.status()).missing).toBeNull();
  await running;
});

test('the store returns when a failing disk and other faults end at the same moment', async () => {
  const targets = ['master-0', 'master-0/store'];
  const other = fc.oneof(
    fc.record({ pause: fc.constantFrom('cluster', ...targets) }),
    fc.record({ kill: fc.constantFrom(...targets) }),
  );
  const timed = fc.tuple(other, fc.integer({ min: 0, max: 12 })).map(([fault, ms]) => ({ ...fault, at: `${ms}ms` }));
  const property = fc.property(fc.array(timed, { minLength: 1, maxLength: 2 }), fc.nat(), async (others, seed) => {
    await using cluster = await Cluster.start({ simulated: { seed }, masters: 1, kubernetes: false });
    const steps = [{ failingDisk: 'master-0', chance: 1 }, ...others].map((step) => ({ ...step, for: '5s' }));
    const ending = new AbortController();
    const running = cluster.faults.run({ steps }, { signal: ending.signal });
    await cluster.sleep(1);
    await cluster.store.put('key', 'lost', { timeoutMs: 100 }).catch(() => {});
    await cluster.sleep(100);
    ending.abort();
    await running;
    await cluster.ready();
    await cluster.store.put('key', 'written');
    expect(await cluster.store.get('key')).toMatchObject({ value: new TextEncoder().encode('written') });
  });
  await fc.assert(property, { numRuns: 100 });
});

test('a cluster that is paused as a whole goes on as if no time had passed', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 5 }, masters: 3, nodes: 2 });
  await cluster.apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'bare' },
    spec: { containers: [{ name: 'main', image: 'web' }] },
  });
  const { metadata } = await cluster.waitFor('pod/bare', 'Ready');
  await using lock = await cluster.acquireLock('mine', { ttlSeconds: 1 });
  let isLost = false;
  lock.lost$.subscribe(() => (isLost = true));
  const leading = async () => (await cluster.storeStatuses()).map(({ term, leader }) => [term, leader]);
  const before = await leading();
  const notReady = [];
  cluster.api.watch('nodes').subscribe(({ type: change, object }) => {
    if (change === 'BOOKMARK') return;
    const ready = object.status.conditions.find(({ type }) => type === 'Ready');
    if (ready.status !== 'True') notReady.push(object.metadata.name);
  });
  const lengths = ['200ms', '700ms', '3s', '60s'];
  const steps = lengths.map((length, index) => ({ at: `${index * 10}s`, pause: 'cluster', for: length }));
  const report = await cluster.faults.run({ steps });
  expect(report.faults.map(({ prevented }) => prevented)).toEqual([null, null, null, null]);
  await cluster.sleep(10_000);
  expect(await leading()).toEqual(before);
  expect({ isLost, notReady }).toEqual({ isLost: false, notReady: [] });
  expect((await cluster.api.get('pod/bare')).metadata.uid).toBe(metadata.uid);
});

test('a fully paused cluster can be stopped while waits are pending', async () => {
  const cluster = await Cluster.start({ simulated: { seed: 5 }, masters: 3, nodes: 0, controllers: [] });
  const steps: FaultAction[] = [
    { pause: 'cluster', for: '60s' },
    { at: '1s', kill: 'leader', for: '1s' } as FaultAction,
  ];
  const running = cluster.faults.run({ steps });
  await cluster.sleep(2_000);
  await cluster.stop();
  expect((await running).isAborted).toBe(true);
});

test('a target of two overlapping kills or pauses recovers when the last one ends', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 3, nodes: 0, controllers: [] });
  const beganMs = cluster.nowMs();
  const running = cluster.faults.run({
    steps: [
      { kill: 'master-0', for: '2s' },
      { at: '1s', kill: 'master-0/store', for: '3s' },
      { pause: 'master-1', for: '6s' },
      { at: '1s', pause: 'master-1', for: '1s' },
    ],
  });
  const states = async (name: string): Promise<readonly string[]> => {
    const member = (await cluster.status()).masters.find((master) => master.name === name);
    return member?.parts.map(({ state }) => state) ?? [];
  };
  await cluster.sleep(3_000 - (cluster.nowMs() - beganMs));
  expect(await states('master-0')).toEqual(['down', 'running', 'running', 'running']);
  expect(new Set(await states('master-1'))).toEqual(new Set(['paused']));
  await running;
  await cluster.ready();
  expect(new Set([...(await states('master-0')), ...(await states('master-1'))])).toEqual(new Set(['running']));
});

test.each([
  ['node-0/kubelet', 'node-0/runtime'],
  ['node-0', 'node-0/runtime'],
  ['node-0/runtime', 'node-0/kubelet'],
  ['node-0', 'node-0/proxy'],
  ...['store', 'apiserver', 'controllers', 'scheduler'].map((part) => ['master-0', `master-0/${part}`]),
])('a cluster runs pods again after %s has restarted while %s was down', async (first, second) => {
  await using cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 1, nodes: 1, threadsPerMaster: 1 });
  await cluster.faults.run({
    steps: [
      { kill: first, for: '1s' },
      { at: '500ms', kill: second, for: '1s' },
    ],
  });
  await cluster.ready();
  const spec = { containers: [{ name: 'web', image: 'nginx' }] };
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec });
  expect((await cluster.waitFor('pod/web', 'Ready')).spec.nodeName).toBe('node-0');
});

test('an aborted plan heals at once, and a running plan does not block cluster shutdown', async () => {
  const cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 3, nodes: 0, controllers: [] });
  const abort = new AbortController();
  const steps = [
    { kill: 'leader', for: '1h' },
    { at: '1h', pause: 'leader', for: '1s' },
  ] as const;
  const running = cluster.faults.run({ steps }, { signal: abort.signal });
  await cluster.sleep(1_000);
  expect(await cluster.storeStatuses()).toHaveLength(2);
  abort.abort();
  const report = await running;
  expect([report.isAborted, report.faults.length]).toEqual([true, 1]);
  expect(report.untilMs - report.fromMs).toBeLessThan(2_000);
  await cluster.ready();
  expect(await cluster.storeStatuses()).toHaveLength(3);
  const next = cluster.faults.run({ steps });
  await cluster.sleep(1_000);
  await cluster.stop();
  expect((await next).isAborted).toBe(true);
});

test('steps wait for each other, and a trigger that never fires is reported', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 3, nodes: 0, controllers: [] });
  const seen = firstValueFrom(cluster.events$.pipe(filter(({ type }) => type === 'resumed')));
  const { faults } = await cluster.faults.run({
    timeout: '2s',
    steps: [
      { name: 'first', at: '1s', pause: 'master-0', for: '1s' },
      { after: 'first', at: '1s', pause: 'master-1', for: '1s' },
      { when: 'threadCrashed', kill: 'master-2', for: '1s' },
    ],
  });
  expect(await seen).toMatchObject({ name: 'master-0' });
  const [first, second, never] = faults.toSorted((left, right) => left.untilMs - right.untilMs);
  expect((second?.fromMs ?? 0) - (first?.untilMs ?? 0)).toBeCloseTo(1_000, -1);
  expect(never?.prevented).toBe('threadCrashed did not happen');
});

test('a plan with an unknown target is rejected up front, unless it adds masters', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 3, nodes: 1, controllers: [] });
  const begun: string[] = [];
  cluster.events$.subscribe((event) => event.type === 'faultBegan' && begun.push(event.fault));
  const first = { at: '10ms', pause: 'master-0', for: '10ms' } as const;
  for (const [step, path] of [
    [{ at: '1s', kill: 'master-9', for: '1s' }, 'steps[1].kill'],
    [{ at: '1s', partition: [['master-0'], ['node-7']], for: '1s' }, 'steps[1].partition'],
  ] as const) {
    await expect(cluster.faults.run({ steps: [first, step as never] })).rejects.toMatchObject({
      name: 'FaultPlanError',
      path,
      expected: 'a member of the cluster, such as master-0, master-1, master-2, node-0',
    });
  }
  expect(begun).toEqual([]);
  const added = {
    steps: [
      { at: '0ms', addMasters: 1 },
      { at: '10s', kill: 'master-3', for: '10ms' },
    ],
  } as const;
  expect((await cluster.faults.run(added)).faults.map(({ prevented }) => prevented)).toEqual([null, null]);
});

test('a part whose pause ends within a pause of its master runs again with the master', async () => {
  await using cluster = await Cluster.start({ nodes: 0, controllers: [], threadsPerMaster: 1, simulated: { seed: 1 } });
  const steps = [
    { pause: 'master-0/store', for: '200ms' },
    { at: '100ms', pause: 'master-0', for: '200ms' },
  ];
  await cluster.faults.run({ steps });
  expect(await cluster.store.put('key', 'value')).toBeGreaterThan(0);
});

test('a fault that cannot be healed is not reported as prevented', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, simulated: { seed: 1 } });
  vi.spyOn(FaultInjector.prototype, 'heal').mockRejectedValueOnce(new Error('it is stuck'));
  const { faults } = await cluster.faults.run({ steps: [{ slowDisk: 'master-0', by: '1ms', for: '100ms' }] });
  expect(faults).toMatchObject([{ targets: ['master-0'], prevented: null, healError: 'it is stuck' }]);
});
