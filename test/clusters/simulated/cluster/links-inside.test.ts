/** Faults of links between two parts of one member: docs/reference/faults.md, "Links inside a member". */
import { expect, test } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../../src/index.ts';

const note = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'note-' } };

async function start(options: ClusterOptions) {
  const cluster = await Cluster.start({ masters: 1, nodes: 0, simulated: { seed: 1 }, ...options });
  /** Resolves with the duration of a write, or with Infinity if it fails. */
  const writeMs = async (): Promise<number> => {
    const fromMs = cluster.nowMs();
    const written = cluster.apiOf('master-0').create(note);
    return written.then(
      () => cluster.nowMs() - fromMs,
      () => Infinity,
    );
  };
  return { cluster, writeMs, [Symbol.asyncDispose]: () => cluster.stop() };
}

test.each([
  ['fast', 1, 'master-0/apiserver'],
  ['fast', 2, 'master-0/api'],
  ['kubernetes', 3, 'master-0/api'],
  ['kubernetes', 1, 'master-0/api'],
] as const)(
  '%s, %i threads: %s cannot write while it is cut off from its replica',
  async (profile, threads, server) => {
    await using started = await start({ profile, threadsPerMaster: threads, controllers: [], scheduler: false });
    const { cluster, writeMs } = started;
    await cluster.partition([server], ['master-0/store']);
    expect(await writeMs()).toBe(Infinity);
    expect((await cluster.status()).masters[0]?.disturbedWith).toEqual([server, 'master-0/store']);
    await cluster.heal();
    await cluster.ready();
    expect(await writeMs()).toBeLessThan(100);
  },
);

test('a delay inside a master applies once in each direction, and only if both ends are named', async () => {
  await using started = await start({ controllers: [], scheduler: false });
  const during = async (fault: object): Promise<number> => {
    const plan = started.cluster.faults.run({ steps: [{ delay: 'master-0/store', by: '100ms', for: '2s', ...fault }] });
    await started.cluster.sleep(500);
    const tookMs = await started.writeMs();
    await plan;
    return Math.floor(tookMs / 100);
  };
  expect(await during({ to: 'master-0/apiserver' })).toBe(2);
  expect(await during({ to: 'master-0' })).toBe(2);
  expect(await during({ to: 'master-0/api', oneWay: true })).toBe(1);
  expect(await during({})).toBe(0);
  expect(await during({ delay: 'every master', to: 'every master' })).toBe(0);
});

test.each([
  ['master-0/scheduler', 'master-0/apiserver'],
  ['master-0/control', 'master-0/api'],
  ['node-0/kubelet', 'node-0/runtime'],
])('a pod starts only when %s reaches %s again', async (one, other) => {
  await using started = await start({ nodes: 1 });
  const { cluster } = started;
  await cluster.partition([one], [other]);
  const spec = { containers: [{ name: 'main', image: 'nginx' }] };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec };
  await cluster.api.create(pod);
  const phase = async () => (await cluster.api.get('pod/web')).status?.phase;
  await cluster.sleep(5_000);
  expect(await phase()).toBe('Pending');
  await cluster.heal();
  await cluster.sleep(60_000);
  expect(await phase()).toBe('Running');
});

const link = ['node-0/kubelet', 'node-0/runtime'];
const restart = { at: '100ms', kill: 'node-0/kubelet', for: '20ms' };
const lossy = { drop: link[0], to: link[1], chance: 0.5, for: '5s' };

test.each([
  ['a partition', 1, [{ partition: link, for: '5s' }]],
  ['a partition in which it restarts', 1, [{ partition: link, for: '5s' }, restart]],
  ['a loss of messages', 4, [lossy]],
  ['a loss of messages in which it restarts', 12, [lossy, { ...restart, at: '1800ms' }]],
])('a kubelet learns of containers that end during %s', async (_, seeds, steps) => {
  for (let seed = 1; seed <= seeds; seed += 1) {
    await using started = await start({ nodes: 1, simulated: { seed } });
    const { cluster } = started;
    const containers = ['2', '3'].map((time) => ({ name: `for-${time}`, image: 'busybox', command: ['sleep', time] }));
    const spec = { restartPolicy: 'Never', containers };
    await cluster.api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'work' }, spec });
    await cluster.waitFor('pod/work', 'Ready');
    await cluster.faults.run({ steps });
    // A lost request to the runtime times out after 10 s.
    await cluster.sleep(12_000);
    expect((await cluster.api.get('pod/work')).status.phase, `seed ${seed}`).toBe('Succeeded');
  }
});
