/** Simulated clusters that lose their majority for good, and are recovered. */

import { firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { utf8Text } from '../../../../src/base/bytes.ts';
import { Random } from '../../../../src/base/random.ts';
import { Cluster, type ClusterOptions } from '../../../../src/index.ts';
import { prefixRange } from '../../../../src/store/mvcc/key-range.ts';

/** More seeds than the default are for a search. */
const seeds = Number(process.env.RECOVERY_SEEDS ?? 3);

const deployment = `
  apiVersion: apps/v1
  kind: Deployment
  metadata: { name: web }
  spec:
    replicas: 0
    selector: { matchLabels: { app: web } }
    template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: web, image: nginx }] } }`;

function start(seed: number, options: ClusterOptions = {}): Promise<Cluster> {
  return Cluster.start({ masters: 3, nodes: 0, controllers: [], scheduler: false, simulated: { seed }, ...options });
}

async function kill(cluster: Cluster, ...masters: readonly string[]): Promise<void> {
  for (const master of masters) await cluster.kill(master);
}

async function keys(cluster: Cluster): Promise<string[]> {
  return (await cluster.store.range(prefixRange('/k/'))).keyValues.map(({ value }) => utf8Text(value));
}

test('a recovery is refused while a majority runs, even if it has no leader', async () => {
  await using cluster = await start(1);
  await kill(cluster, 'master-0');
  await cluster.isolate('master-1');
  await cluster.sleep(2_000);
  await expect(cluster.recover()).rejects.toMatchObject({ name: 'RecoveryError', code: 'hasQuorum' });
  await kill(cluster, 'master-1', 'master-2');
  await expect(cluster.recover()).rejects.toThrow('a majority of the masters has its log');
  await cluster.heal();
  for (const master of cluster.masters()) await cluster.restart(master);
  await cluster.ready();
});

test('the survivor with the newest log is chosen, with its leases, and old masters cannot come back', async () => {
  await using cluster = await start(2, { masters: 5 });
  await cluster.isolate('master-3');
  const lease = await cluster.store.grantLease(60);
  await cluster.store.put('/k/1', 'kept', { lease });
  await cluster.sleep(100);
  await kill(cluster, 'master-0', 'master-1', 'master-2');
  await cluster.heal();
  expect(await cluster.recover()).toMatchObject({ master: 'master-5', survivor: 'master-4' });
  expect(await keys(cluster)).toEqual(['kept']);
  await expect(cluster.restart('master-0')).rejects.toThrow('master-0 was replaced by a recovery');
  await using fork = await cluster.fork();
  await fork.store.revokeLease(lease);
  expect(await keys(fork)).toEqual([]);
});

/** master-2 lacks the key `/k/late`, and the two masters that have it are paused. */
async function withPausedMajority(): Promise<Cluster> {
  const cluster = await start(4);
  await cluster.sleep(100);
  await cluster.isolate('master-2');
  await cluster.store.put('/k/late', 'late');
  for (const master of ['master-0', 'master-1']) await cluster.pause(master);
  return cluster;
}

test('a recovery keeps the writes of paused masters', async () => {
  await using cluster = await withPausedMajority();
  expect(await cluster.recover()).toMatchObject({ survivor: 'master-0', lostKeys: [] });
  expect(await keys(cluster)).toEqual(['late']);
});

test('a dry run names what a named survivor lacks, and the recovery then loses just that', async () => {
  await using cluster = await withPausedMajority();
  const { text, ...planned } = await cluster.recover({ survivor: 'master-2', dryRun: true });
  expect(text).toContain('these keys are lost: /k/late.');
  expect(cluster.masters()).toEqual(['master-0', 'master-1', 'master-2']);
  expect(await cluster.recover({ survivor: 'master-2' })).toMatchObject({ ...planned, dryRun: false });
  expect(await keys(cluster)).toEqual([]);
});

test('a refused recovery ends no master', async () => {
  await using cluster = await withPausedMajority();
  await cluster.pause('master-2');
  const events: string[] = [];
  cluster.events$.subscribe(({ type }) => events.push(type));
  await expect(cluster.recover()).rejects.toMatchObject({ code: 'hasQuorum' });
  await expect(cluster.recover({ survivor: 'master-9' })).rejects.toThrow('master-9: there is no such master');
  await expect(cluster.recover({ dry: true })).rejects.toThrow('dryRun');
  expect(events).not.toContain('killed');
  for (const master of cluster.masters()) await cluster.resume(master);
  expect(await keys(cluster)).toEqual(['late']);
});

test('after lost writes, revisions jump, and watches, kubelets and controllers agree with the survivor', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 1, simulated: { seed: 3 } });
  const pod = (name: string) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: { containers: [{ name, image: 'nginx' }] },
  });
  const seen = new Set<string>();
  const watch = cluster.api.watch('pods').subscribe(({ type, object }) => {
    if (type === 'DELETED') seen.delete(object.metadata.name ?? '');
    else if (type !== 'BOOKMARK') seen.add(object.metadata.name ?? '');
  });
  await cluster.api.create(pod('kept'));
  await cluster.apply(deployment);
  await cluster.settled();
  await cluster.sleep(100);
  await cluster.isolate('master-2');
  await cluster.api.patch('deployment/web', { spec: { replicas: 1 } });
  await cluster.api.delete('pod/kept');
  await cluster.waitForDeleted('pod/kept');
  await cluster.api.create(pod('lost'));
  const lost = Number((await cluster.waitFor('pod/lost', 'Ready')).metadata.resourceVersion);
  await kill(cluster, 'master-0', 'master-1');
  await cluster.heal();
  const { keptRevision, revision } = await cluster.recover();
  expect([keptRevision < lost, revision - keptRevision]).toEqual([true, 1_000_000_000]);
  await expect(firstValueFrom(cluster.store.watch('/', lost))).rejects.toMatchObject({ code: 'compacted' });
  expect(Number((await cluster.api.get('deployment/web')).metadata.resourceVersion)).toBeGreaterThan(lost);
  await cluster.api.create(pod('new'));
  await cluster.waitFor('pod/new', 'Ready');
  await cluster.settled();
  await cluster.sleep(3_000);
  expect([...seen].sort()).toEqual(['kept', 'new']);
  expect(await cluster.api.get('deployment/web')).toMatchObject({ spec: { replicas: 0 } });
  watch.unsubscribe();
});

test.each(Array.from({ length: seeds }, (_, seed) => seed))(
  'seed %i: kills before and during a recovery lose no write that the survivor has acknowledged',
  async (seed) => {
    const random = new Random(seed, 'recovery');
    const store = { snapshotEveryEntries: random.pick([5, 1_000]) };
    await using cluster = await start(seed, { store, threadsPerMaster: random.pick([1, 2, 3] as const) });
    const survivor = random.pick(cluster.masters());
    const lost = cluster.masters().filter((master) => master !== survivor);
    // Each write now needs the survivor.
    await kill(cluster, ...lost.slice(0, 1));
    await cluster.ready();
    const acknowledged: string[] = [];
    const write = async (): Promise<void> => {
      for (let count = 100; ; count += 1) {
        await cluster.store.put(`/k/${count}`, String(count), { timeoutMs: 1_000 });
        acknowledged.push(String(count));
      }
    };
    const writing = write().catch(() => {});
    await cluster.sleep(random.integer(20, 60));
    await kill(cluster, ...lost.slice(1));
    await writing;
    const recovery = cluster.recover().catch((error: RecoveryError) => error.code ?? error.message);
    for (let kills = 0; kills < 3; kills += 1) {
      await cluster.sleep(random.pick([1, 10, 400]) * random.fraction());
      await cluster.restart(random.pick([...lost, survivor, 'master-3', 'master-3'])).catch(() => {});
    }
    const outcome = await recovery;
    // A lost master can be back before the recovery has begun.
    expect(outcome === 'hasQuorum' || cluster.masters().join() === 'master-3', String(outcome)).toBe(true);
    await cluster.ready();
    expect(acknowledged.length).toBeGreaterThan(0);
    expect((await keys(cluster)).slice(0, acknowledged.length)).toEqual(acknowledged);
  },
);
