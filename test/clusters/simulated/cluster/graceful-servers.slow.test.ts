/** The endpoints of the Service `kubernetes`, shutdown delays, kept connections, and the version of new masters. */
import { expect, test } from 'vitest';
import { utf8Text } from '../../../../src/base/bytes.ts';
import { apiServerPath } from '../../../../src/cluster/topology/names.ts';
import { translateRequest } from '../../../../src/control-plane/apiserver/requests/gateway/translate.ts';
import { Cluster } from '../../../../src/index.ts';
import type { Endpoints } from '../../../../src/kubernetes/kinds/endpoints/types.ts';
import { type EndpointSlice } from '../../../../src/kubernetes/kinds/endpointslice/types.ts';
import { compare } from '../../../../src/lab.ts';

const servers = { nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 } } as const;
const bare = { masters: 3, ...servers } as const;
const versions = [{ emulatedVersion: '1.34' }, { emulatedVersion: '1.35' }, { emulatedVersion: '1.36' }];

/** Resolves with the numbers of the masters that the Endpoints and the EndpointSlice list. */
async function listed(cluster: Cluster): Promise<readonly number[]> {
  const api = cluster.apiOf('master-0');
  const { subsets = [] } = (await api.get('endpoints/kubernetes')) as Endpoints;
  const { endpoints } = (await api.get('endpointslice/kubernetes')) as EndpointSlice;
  const all = subsets.flatMap(({ addresses = [] }) => addresses.map(({ ip }) => ip));
  expect(endpoints?.flatMap(({ addresses }) => addresses)).toEqual(all);
  return all.map((address) => Number(address.split('.')[3]) - 2);
}

async function versionAt(api: Cluster['api']): Promise<string> {
  return (await api.request({ type: 'nonResource', path: '/version' }))['emulationMinor'];
}

test.each(['fast', 'kubernetes'] as const)('the endpoints follow the API servers: %s', async (profile) => {
  await using cluster = await Cluster.start({ ...bare, profile });
  await cluster.sleep(15_000);
  expect(await listed(cluster)).toEqual([0, 1, 2]);
  await cluster.kill('master-2/apiserver');
  await cluster.sleep(5_000);
  expect(await listed(cluster)).toEqual([0, 1, 2]);
  await cluster.sleep(20_000);
  expect(await listed(cluster)).toEqual([0, 1]);
  await cluster.restart('master-2/apiserver');
  await cluster.addMaster();
  await cluster.ready();
  await cluster.sleep(1_000);
  expect(await listed(cluster)).toEqual([0, 1, 2, 3]);
  await cluster.removeMaster('master-1');
  expect(await listed(cluster)).toEqual([0, 2, 3]);
});

test('neither an outage of the store nor a wrong clock changes the endpoints', async () => {
  await using cluster = await Cluster.start(bare);
  await cluster.sleep(1_000);
  const before = await cluster.api.get('endpoints/kubernetes');
  await cluster.faults.run({ steps: [{ pause: 'every master/store', for: '40s' }] });
  await cluster.faults.run({ steps: [{ skewClock: 'master-1', by: '-60s', for: '40s' }] });
  expect(await cluster.api.get('endpoints/kubernetes')).toEqual(before);
});

test('in its shutdown delay, an API server serves requests, but is not ready and not in the endpoints', async () => {
  await using cluster = await Cluster.start({ ...bare, apiServer: { shutdownDelayMs: 5_000 } });
  const page = async (path: string): Promise<string> =>
    utf8Text((await cluster.apiOf('master-1').send({ type: 'nonResource', path })).bytes);
  const startMs = cluster.nowMs();
  const restarted = cluster.restart('master-1/apiserver', { graceful: true });
  await cluster.sleep(4_000);
  expect(await page('/readyz')).toContain('[-]shutdown failed: reason withheld\nreadyz check failed');
  expect(await page('/readyz/shutdown')).toBe('internal server error: process is shutting down\n');
  expect(await page('/livez')).toBe('ok');
  await expect(cluster.apiOf('master-1').list('namespaces')).resolves.toHaveLength(4);
  expect(await listed(cluster)).toEqual([0, 2]);
  await restarted;
  expect(Math.round((cluster.nowMs() - startMs) / 1_000)).toBe(5);
});

test.each([1, 2, 3, 4, 5, 6])('a graceful restart ends watches without an error: seed %i', async (seed) => {
  await using cluster = await Cluster.start({ ...bare, profile: 'kubernetes', simulated: { seed } });
  const { request } = translateRequest({
    method: 'GET',
    target: '/api/v1/namespaces?watch=true',
    headers: {},
    certificate: { user: 'admin', groups: ['system:masters'] },
    body: new Uint8Array(),
  });
  const ends: unknown[] = [];
  cluster.inspection.actors
    .stream(apiServerPath('master-1'), { type: 'open', request })
    .subscribe({ complete: () => ends.push('completed'), error: (error) => ends.push(error) });
  await cluster.sleep(100);
  await cluster.restart('master-1/api', { graceful: true });
  await cluster.ready();
  expect(ends).toEqual(['completed']);
});

test('a graceful upgrade has no errors if the delay is longer than the health checks take', async () => {
  const design = (shutdownDelayMs: number, graceful: boolean) => ({
    masters: 3,
    loadBalancer: { intervalMs: 500 },
    apiServer: { shutdownDelayMs },
    faults: { steps: [{ at: '1s', upgrade: 'follower', version: '1.36', graceful, for: '2s' }] },
  });
  const designs = { abrupt: design(2_000, false), short: design(200, true), long: design(2_000, true) };
  const report = await compare(designs, { clients: { here: 1 }, seconds: 6, seeds: 1 });
  expect(report.rows().map(({ failed }) => failed.median > 0)).toEqual([true, true, false]);
});

test.each([
  [0, ['34', '35']],
  [0.02, ['34', '35', '36']],
])('with the GOAWAY chance %d, kept connections use the versions %j after a restart', async (goawayChance, used) => {
  const loadBalancer = { connections: 6, intervalMs: 100 };
  const apiServer = { goawayChance, shutdownDelayMs: 1_000 };
  await using cluster = await Cluster.start({ ...servers, controlPlane: versions, loadBalancer, apiServer });
  const seen = async (requests: number): Promise<readonly string[]> => {
    const found = new Set<string>();
    for (let count = 0; count < requests; count += 1) found.add(await versionAt(cluster.api));
    return [...found].toSorted();
  };
  expect(await seen(6)).toEqual(['34', '35', '36']);
  await cluster.restart('master-2', { graceful: true });
  await seen(6);
  await cluster.ready();
  expect(await seen(600)).toEqual(used);
});

test('a GOAWAY chance above that of kube-apiserver is refused', async () => {
  await expect(Cluster.start({ ...bare, apiServer: { goawayChance: 0.1 } })).rejects.toThrow('from 0 to 0.02');
});

test('a new master has the old version during an upgrade, and the new one after it', async () => {
  await using cluster = await Cluster.start({ ...bare, masters: 2, emulatedVersion: '1.34' });
  const upgrade = async (...masters: readonly string[]): Promise<string> => {
    for (const master of masters) await cluster.restart(master, { emulatedVersion: '1.35' });
    await cluster.ready();
    return versionAt(cluster.apiOf((await cluster.addMaster()).name));
  };
  expect(await upgrade('master-0')).toBe('34');
  expect(await upgrade('master-1', 'master-2')).toBe('35');
  for (const master of ['master-0', 'master-1']) await cluster.kill(master);
  await cluster.recover();
  expect(await versionAt(cluster.api)).toBe('35');
});

test('an addMasters step after a rolling upgrade adds a master with the new version', async () => {
  await using cluster = await Cluster.start({ ...bare, emulatedVersion: '1.34' });
  const upgrades = [0, 1, 2].map((n) => ({ at: `${5 * n}s`, upgrade: `master-${n}`, version: '1.35', for: '1s' }));
  const { faults } = await cluster.faults.run({ steps: [...upgrades, { at: '15s', addMasters: 1 }] });
  expect(faults.at(-1)).toMatchObject({ targets: ['master-3'], prevented: null });
  expect(await versionAt(cluster.apiOf('master-3'))).toBe('35');
});

test.each([
  ['master-2', 'master-2 is already down'],
  [['master-1', 'master-2'], 'master-2 is already down'],
  [['master-1', 'master-0/store'], expect.stringContaining('no master master-0/store')],
])('a prevented upgrade of %j changes no version', async (upgrade, prevented) => {
  await using cluster = await Cluster.start({ ...bare, emulatedVersion: '1.34' });
  await cluster.kill('master-2');
  const { faults } = await cluster.faults.run({ steps: [{ upgrade, version: '1.35', for: '1s' }] });
  expect(faults).toMatchObject([{ prevented }]);
  for (const master of ['master-2', 'master-1']) {
    await cluster.restart(master);
    await cluster.ready();
    expect(await versionAt(cluster.apiOf(master))).toBe('34');
  }
});

test.each([
  [1, 'master-0', [expect.stringContaining('has no effect, because master-0 talks to no other member')]],
  [1, 'program', []],
  [3, 'master-0', []],
])('with %i masters, isolating %s logs a warning only if it cuts no link', async (masters, name, expected) => {
  await using cluster = await Cluster.start({ ...bare, masters });
  const warnings: string[] = [];
  cluster.logs$.subscribe(({ actor, message }) => actor.endsWith('/faults') && warnings.push(message));
  await cluster.isolate(name);
  await cluster.heal();
  expect(warnings).toEqual(expected);
});
