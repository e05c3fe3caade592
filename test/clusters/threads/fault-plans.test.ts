/** A fault plan on real threads, with the same text as in a simulated cluster. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

const plan = `
seed: 3
steps:
  - {name: killed, kill: leader, for: 300ms}
  - {when: leaderElected, isolate: leader, for: 500ms}
  - {name: paused, after: killed, at: 500ms, pause: random master, for: 300ms}
  - {name: slow, after: paused, at: 500ms, slowDisk: every master, by: 300ms, for: 1m, until: configmap/slow is deleted}
  - {name: full, after: slow, fullDisk: follower, for: 500ms}
  - {name: wrong, after: full, at: 500ms, skewClock: random master, by: 1h, for: 1m, until: configmap/wrong is deleted}
  - {after: slow, delay: random node, by: [1ms, 5ms], for: 500ms}
`;

/** The reason why faults of disks do not happen if an etcd has the data. */
const noDisk = process.env['TEST_ETCD'] === undefined ? null : expect.stringContaining('uses an external etcd');

test('a plan runs on threads, and the cluster is healthy afterwards', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 1 });
  const configMap = (metadata: object) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata });
  for (const name of ['slow', 'wrong']) await cluster.api.create(configMap({ name }));
  const begun = new Set<string>();
  const over = new AbortController();
  const running = cluster.faults.run(plan, { onFault: ({ fault }) => begun.add(fault) }).finally(() => over.abort());
  const slow: number[] = [];
  const clocks: number[] = [];
  // Two faults last until a whole round of writes has met them.
  while (!over.signal.aborted) {
    const [isSlow, isWrong] = [begun.has('slowDisk'), begun.has('skewClock')];
    const beganMs = cluster.nowMs();
    await cluster.store.put('key', 'value').catch(() => {});
    if (isSlow) slow.push(cluster.nowMs() - beganMs);
    const writes = cluster
      .masters()
      .map((master) => cluster.apiOf(master).create(configMap({ generateName: 'made-' })));
    const made = await Promise.all(writes).catch(() => []);
    clocks.push(...made.map(({ metadata }) => Date.parse(metadata.creationTimestamp ?? '') - Date.now()));
    if (isSlow) await cluster.api.delete('configmap/slow').catch(() => {});
    if (isWrong && made.length > 0) await cluster.api.delete('configmap/wrong').catch(() => {});
  }
  const faults = (await running).faults.toSorted((left, right) => left.step - right.step);
  expect(faults.map(({ fault, prevented }) => [fault, prevented])).toEqual([
    ['kill', null],
    ['isolate', null],
    ['pause', null],
    ['slowDisk', noDisk],
    ['fullDisk', noDisk],
    ['skewClock', null],
    ['delay', null],
  ]);
  if (noDisk === null) expect(Math.max(...slow)).toBeGreaterThan(300);
  expect(Math.max(...clocks)).toBeGreaterThan(3_500_000);
  await cluster.ready();
  const made = await cluster.api.create(configMap({ name: 'after' }));
  expect(Math.abs(Date.parse(made.metadata.creationTimestamp ?? '') - Date.now())).toBeLessThan(60_000);
});

test('a leader whose threads run only for a part of the time still leads, and requests wait for it', async () => {
  // A leader stays while its silence is shorter than the election timeout, and a machine can prolong any silence.
  // The default timeout has no room for that, so a simulation tests it.
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, timing: { electionTimeoutMs: 3_000 } });
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'slow' } });
  const steps = [{ slow: 'leader', run: '10ms', of: '200ms', for: '2m', until: 'configmap/slow is deleted' }] as const;
  const { name } = await cluster.leader();
  const { term } = await cluster.status();
  const running = cluster.faults.run({ steps });
  const waitMs = async () => (await cluster.status()).masters.find((master) => master.name === name)?.waitMs;
  // With an etcd, masters have too few timers to show it.
  if (noDisk === null) await expect.poll(waitMs).toBeGreaterThan(20);
  // The fault outlasts the election timeout.
  for (const endMs = cluster.nowMs() + 4_000; cluster.nowMs() < endMs;) await cluster.store.put('key', 'value');
  await cluster.api.delete('configmap/slow');
  expect((await running).faults).toMatchObject([{ targets: [name], prevented: null }]);
  await cluster.ready();
  // A status has no leader if that replies late. An election would show in the term for good.
  await expect.poll(() => cluster.status()).toMatchObject({ leader: name, term });
});

test('a program that is paused for longer than its lease cannot write under its lock', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0 });
  const lock = await cluster.acquireLock('printer', { ttlSeconds: 1 });
  await lock.put('user', 'ann');
  let hasBegun = false;
  const running = cluster.faults.run(
    { steps: [{ pause: 'program', for: '4s' }] },
    { onFault: () => (hasBegun = true) },
  );
  await expect.poll(() => hasBegun).toBe(true);
  await expect(lock.put('user', 'ann, late')).rejects.toMatchObject({ code: 'lockLost' });
  expect((await running).faults).toMatchObject([{ targets: ['program'], prevented: null }]);
});

test('a mark on another thread begins a fault', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, controllers: [], scheduler: false });
  const running = cluster.faults.run({
    steps: [
      { kill: 'master-0/store', for: '10ms' },
      { when: 'logReplayed', slowDisk: 'that member', by: '1ms', for: '10ms' },
    ],
  });
  expect((await running).faults).toMatchObject([{ fault: 'kill' }, { targets: ['master-0'], prevented: null }]);
});
