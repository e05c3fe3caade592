/**
 * Goal: the status reports whatever is down, and its remedy works. Method: each member, thread and part of clusters with
 * different layouts of threads is killed and paused, and the commands that the status names are carried out.
 */
import { expect, test } from 'vitest';
import { isHealthy, statusReport } from '../../../../src/cli/core/reports.ts';
import { Cluster, type ClusterOptions, type ClusterStatus } from '../../../../src/index.ts';

async function followRemedies(cluster: Cluster, { problems = [] }: ClusterStatus): Promise<void> {
  for (const line of problems.flatMap(({ commands }) => commands)) {
    const [command, target = ''] = line.split(' ') as ['restart' | 'resume' | 'heal', string?];
    await (command === 'heal' ? cluster.heal() : cluster[command](target));
  }
  await cluster.ready();
}

async function expectRemedy(cluster: Cluster, fault: string): Promise<void> {
  const status = await cluster.status();
  expect(isHealthy(status), fault).toBe(false);
  await followRemedies(cluster, status);
  const after = await cluster.status();
  expect([after.problems, isHealthy(after)], fault).toEqual([[], true]);
}

test.for<ClusterOptions>([
  { threadsPerMaster: 3 },
  { threadsPerMaster: 1, nodesPerThread: 2, loadBalancer: {} },
  { mastersPerThread: 3 },
])('the remedy for each killed or paused component works, with %j', async (layout) => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 2, simulated: { seed: 1 }, ...layout });
  const { masters, nodes } = await cluster.status();
  const names = [masters[1], nodes[1]].flatMap((member) => [
    member?.name ?? '',
    ...(member?.threads ?? []).map(({ name }) => name),
    ...(member?.parts ?? []).map(({ path }) => path),
  ]);
  for (const name of new Set([...names, ...(layout.loadBalancer ? ['balancer'] : [])])) {
    for (const fault of ['kill', 'pause'] as const) {
      await cluster[fault](name);
      await expectRemedy(cluster, `${fault} ${name}`);
    }
  }
  for (const { path } of masters[1]?.parts ?? []) await cluster.pause(path);
  await expectRemedy(cluster, 'pause each part');
  await cluster.partition(['master-1'], ['master-0', 'master-2']);
  await cluster.sleep(5_000);
  await expectRemedy(cluster, 'partition');
});

test('a cluster with dead nodes is still ready, but its report says degraded', async () => {
  await using cluster = await Cluster.start({ nodes: 2, simulated: { seed: 1 } });
  for (const node of cluster.nodes()) await cluster.kill(node);
  await cluster.ready();
  const status = await cluster.status();
  expect(status).toMatchObject({ ready: true, missing: null });
  const summary = { name: 'a', state: 'running', masters: 1, nodes: 2, pid: 1, url: 'u', kubeconfig: 'k' } as const;
  const lines = statusReport({ ...summary, etcd: null, dataDirectory: null, status }).split('\n');
  expect(lines[0]).toBe('cluster a: degraded, node-0 is down (and 1 more)');
  expect(lines.at(-1)).toBe('node-1 is down. Restart it: threemaster restart node-1 --name a');
});

test.for(['its remedy', 'time'] as const)(
  'a controller that keeps crashing is a problem until %s ends it',
  async (cure) => {
    await using cluster = await Cluster.start({ simulated: { seed: 1 } });
    const path = 'master-0/controllers/job-controller';
    await cluster.sleep(1_000);
    // It fails at each start with these arguments, until its parent is restarted.
    cluster.inspection.universe?.thread('master-0/control')?.host.reconfigure(path, null);
    await cluster.sleep(2_000);
    const status = await cluster.status();
    expect(status).toMatchObject({ ready: true, problems: [{ description: `${path} keeps crashing` }] });
    expect(isHealthy(status)).toBe(false);
    if (cure === 'time') await cluster.sleep(90_000);
    else await followRemedies(cluster, status);
    expect((await cluster.status()).problems).toEqual([]);
  },
);

test('full disks are named by the status, and by the writes of programs and actors that time out', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 1 } });
  const code = `export default ({ answers$, store }) => answers$('put', () => store.put('a', '1').catch(String));`;
  const actor = await cluster.spawn('writer', `data:text/javascript,${encodeURIComponent(code)}`);
  const fault = cluster.faults.run({ steps: [{ fullDisk: ['master-0', 'master-2'], for: '30s' }] });
  await cluster.sleep(100);
  const named = 'The disks of master-0, master-2 are full';
  await expect(cluster.store.put('a', '1')).rejects.toThrow(named);
  expect(await actor.ask('put', null, { timeoutMs: 10_000 })).toContain(named);
  const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } };
  await expect(cluster.api.create(map, { timeoutMs: 1_000 })).rejects.toThrow(named);
  const { problems } = await cluster.status();
  expect(problems).toMatchObject([0, 2].map((index) => ({ description: `the disk of master-${index} is full` })));
  await fault;
  await cluster.ready();
  expect((await cluster.status()).problems).toEqual([]);
});

test('a store without space is a problem', async () => {
  await using cluster = await Cluster.start({ kubernetes: false, store: { quotaBytes: 2e6 }, simulated: { seed: 1 } });
  await cluster.store.put('a', 'x'.repeat(950_000));
  await cluster.store.put('b', 'x'.repeat(950_000));
  await cluster.sleep(1_000);
  const remedy = expect.stringMatching(/^The store is full.*raise store.quotaBytes$/);
  expect((await cluster.status()).problems).toEqual([{ description: 'master-0 refuses writes', remedy, commands: [] }]);
});
