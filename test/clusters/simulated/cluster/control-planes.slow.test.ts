/** Masters with chosen parts, masters of different versions, and a load balancer with health checks. */
import { expect, test } from 'vitest';
import { Cluster, type ClusterOptions, type MasterGroup } from '../../../../src/index.ts';
import { compare, measureFailover } from '../../../../src/lab.ts';

const simulated = { seed: 1 };
const bare = { nodes: 0, controllers: [], scheduler: false } as const;
const external: readonly MasterGroup[] = [
  { count: 5, parts: ['store'] },
  { count: 3, parts: ['apiserver', 'controllers', 'scheduler'] },
];

async function versionAt(api: Cluster['api']): Promise<string> {
  return (await api.request({ type: 'nonResource', path: '/version' }))['emulationMinor'];
}

test.each([{}, { threadsPerMaster: 1 }, { mastersPerThread: 3, loadBalancer: {} }] as const)(
  'an external etcd survives two replicas and two other masters, also in a fork: %j',
  async (layout) => {
    await using original = await Cluster.start({ controlPlane: external, simulated, ...layout });
    await using cluster = await original.fork();
    expect((await cluster.storeStatuses()).map(({ membership }) => membership.voters.length)).toEqual([5, 5, 5, 5, 5]);
    expect(() => cluster.apiOf('master-0')).toThrow('no member master-0/apiserver; the components are master-0/store');
    const { faults } = await cluster.faults.run({ steps: [{ kill: 'every master/apiserver', for: '100ms' }] });
    expect(faults[0]?.targets).toEqual(['master-5/apiserver', 'master-6/apiserver', 'master-7/apiserver']);
    for (const number of [0, 1, 5, 6]) await cluster.kill(`master-${number}`);
    await cluster.apply('examples/web.yaml');
    await cluster.waitFor('deployment/web', 'Available');
    expect((await cluster.status()).leaders).toMatchObject({ controllers: 'master-7', scheduler: 'master-7' });
  },
);

test('an API server with its own replica fails with it, and one with all replicas does not', async () => {
  await using cluster = await Cluster.start({ ...bare, controlPlane: [{ replicas: 'own' }, { count: 4 }], simulated });
  for (const master of ['master-0', 'master-1']) await cluster.kill(`${master}/store`);
  await cluster.ready();
  await expect(cluster.apiOf('master-1').list('namespaces')).resolves.toHaveLength(4);
  await expect(cluster.apiOf('master-0').list('namespaces')).rejects.toThrow();
  await cluster.restart('master-0/store');
  await expect(cluster.apiOf('master-0').list('namespaces')).resolves.toHaveLength(4);
});

test('masters with some parts join and leave, but the last one with a part stays', async () => {
  await using cluster = await Cluster.start({ ...bare, simulated });
  await cluster.addMaster({ parts: ['store'] });
  await expect(cluster.removeMaster('master-0')).rejects.toThrow('the last master with the part apiserver');
  for (const emulatedVersion of ['1.34', '1.35']) await cluster.addMaster({ parts: ['apiserver'], emulatedVersion });
  for (const master of ['master-0', 'master-2']) await cluster.removeMaster(master);
  expect(await cluster.storeStatuses()).toMatchObject([{ name: 'master-1', membership: { voters: [2] } }]);
  expect(await versionAt(cluster.api)).toBe('35');
  await expect(cluster.api.list('namespaces')).resolves.toHaveLength(4);
});

test('an external etcd that has lost its majority is recovered as one whole master', async () => {
  await using cluster = await Cluster.start({ ...bare, controlPlane: external, simulated });
  for (const number of [0, 1, 2]) await cluster.kill(`master-${number}`);
  await cluster.recover();
  expect(cluster.masters()).toEqual(['master-8']);
  await expect(cluster.api.list('namespaces')).resolves.toHaveLength(4);
});

test('a master changes its version at a restart and keeps it, and the balancer shows each in turn', async () => {
  const controlPlane = [{ count: 3, emulatedVersion: '1.33' }];
  await using cluster = await Cluster.start({ controlPlane, loadBalancer: {}, simulated });
  await cluster.apply('examples/web.yaml');
  await cluster.restart('master-0', { emulatedVersion: '1.34' });
  await cluster.faults.run('steps: [{ upgrade: master-1, version: 1.35, for: 8s }]');
  await cluster.restart('master-0');
  await expect(cluster.restart('master-2', { emulatedVersion: '1.2' })).rejects.toThrow('not between [1.33, 1.36]');
  await cluster.ready();
  const versions = await Promise.all(cluster.masters().map(() => versionAt(cluster.api)));
  expect(versions.toSorted()).toEqual(['33', '34', '35']);
  await cluster.api.scale('deployment/web', 5);
  await cluster.settled();
});

test('a dead master gets its share of requests until it has failed enough checks', async () => {
  const faults = { steps: [{ at: '1s', kill: 'master-2/apiserver', for: '9s' }] };
  const design = (failures: number) => ({ ...bare, loadBalancer: { intervalMs: 1_000, failures } });
  const { runs } = await compare(
    { 2: design(2), 5: design(5) },
    { faults, clients: { here: 3 }, seconds: 7, seeds: 1 },
  );
  for (const { design: failures, failed } of runs) {
    // Ten of the thirty requests in a second, and the first check comes within an interval.
    expect(failed).toBeGreaterThanOrEqual(10 * (Number(failures) - 1) - 1);
    expect(failed).toBeLessThanOrEqual(10 * Number(failures) + 2);
  }
});

test('each role is measured in the rounds in which it moved, even if it is not with the store', async () => {
  const cluster = { controlPlane: external, nodes: 1, simulated };
  const report = await measureFailover({ cluster, faults: ['pause'], rounds: 3 });
  const times = Object.fromEntries(report.rows().map((row) => [row.phase, row.times]));
  expect(times['written']).toMatchObject({ count: 1 });
  expect(times['written']?.min).toBeGreaterThan(100);
  for (const phase of ['controlled', 'scheduled']) expect(times[phase]?.min).toBeGreaterThan(1_000);
  expect(report.text).toContain('Profile: fast. Real clusters are slower');
});

test.each<[ClusterOptions, string]>([
  [{ controlPlane: [] }, 'no master has the part store'],
  [
    { controlPlane: [{ parts: ['etcd' as never] }] },
    'controlPlane[0].parts must be a list with some of store, apiserver',
  ],
  [{ controlPlane: [{ parts: ['store'] }] }, 'no master has the part apiserver'],
  [{ controlPlane: [{ parts: ['store', 'apiserver'] }] }, 'or set controllers: []'],
  [{ controlPlane: [{}, { parts: ['apiserver'], replicas: 'own' }] }, "'own' needs the parts store and apiserver"],
  [{ controlPlane: [{ count: 8 }] }, 'at most 7 masters with a store'],
  [{ controlPlane: [{ count: 2 }], masters: 3 }, 'masters is 3, but controlPlane has 2'],
  [{ controlPlane: external, learners: 5 }, 'learners must be an integer from 0 to 4'],
  [{ loadBalancer: { healthPath: '/ready' } }, 'loadBalancer.healthPath must be /readyz'],
])('%j is refused', async (options, message) => {
  await expect(Cluster.start({ ...options, simulated })).rejects.toThrow(message);
});

test('an API server watches the store again if the request for its watch was lost', async () => {
  const controlPlane = [{ parts: ['store'] }, { parts: ['apiserver'] }] as const;
  await using cluster = await Cluster.start({ ...bare, controlPlane, simulated });
  await cluster.kill('master-0');
  await cluster.sleep(100);
  await cluster.isolate('master-1');
  await cluster.restart('master-0');
  await cluster.sleep(1_000);
  await cluster.heal();
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'later' } });
  await expect(cluster.api.list('configmaps')).resolves.toHaveLength(1);
});
