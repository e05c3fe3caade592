/**
 * Things that administrators do to data directories: other quotas, upgrades, older copies, backups. None loses data.
 */
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster, type ClusterOptions, recoverDataDirectory } from '../../../src/index.ts';
import { restoreSnapshot } from '../../../src/platform/recovery/restore-snapshot.ts';
import { CommandLine } from '../../support/command.ts';
import { contentsOf, unpack } from '../../support/fixtures/data-directories/directories.ts';
import { freePort } from '../../support/free-port.ts';

const tree = { recursive: true, force: true };
/** The system can give a port that it has chosen to another program between two starts. A new port would be a write. */
const port = await freePort();

/** Runs a cluster during `use`. */
async function run<Result>(
  dataDirectory: string,
  use: (cluster: Cluster) => Promise<Result>,
  options: ClusterOptions = {},
) {
  // Some tests combine the logs of several starts, so a cluster must write nothing by itself.
  const silent = { nodes: 0, controllers: [], scheduler: false, featureGates: { APIServerIdentity: false } } as const;
  await using cluster = await Cluster.start({ ...silent, dataDirectory, port, ...options });
  return await use(cluster);
}

function replace(to: string, from: string, ...names: string[]): void {
  for (const name of names) {
    rmSync(join(to, name), tree);
    cpSync(join(from, name), join(to, name), tree);
  }
}

function filesBelow(folder: string): string[][] {
  const paths = readdirSync(folder, { recursive: true }).map((name) => join(folder, name));
  return paths.filter((path) => statSync(path).isFile()).map((path) => [path, readFileSync(path, 'base64')]);
}

async function onceFull(): Promise<string> {
  const folder = await unpack('full');
  onTestFinished(() => rmSync(folder, tree));
  return folder;
}

async function expectWhole({ api, store }: Cluster): Promise<void> {
  expect((await api.list('configmaps')).filter(({ data }) => data?.is === 'new')).toHaveLength(10);
  expect((await store.range({ start: 'large-', end: 'large.' })).keyValues.map(({ key }) => key)).toEqual([
    'large-0',
    'large-1',
  ]);
}

test('raising the quota does not resurrect rejected writes', async () => {
  await using command = new CommandLine();
  const fill = async ({ store }: Cluster) => {
    await expect(store.put('large', 'x'.repeat(900_000))).rejects.toMatchObject({ code: 'noSpace' });
    return store.put('small', '');
  };
  const modRevision = await run(command.folder, fill, { masters: 1, store: { quotaBytes: 1e6 } });
  const found = await run(command.folder, ({ store }) => Promise.all([store.get('large'), store.get('small')]));
  expect(found).toMatchObject([undefined, { modRevision }]);
});

test('with a quota below its size, a cluster starts, keeps its data, and lets them be deleted', async () => {
  await using command = new CommandLine();
  await run(command.folder, ({ store }) => store.put('large', 'x'.repeat(1_400_000)), { masters: 1 });
  await run(
    command.folder,
    async (cluster) => {
      await expect
        .poll(() => cluster.status())
        .toMatchObject({
          missing: expect.stringContaining('the store is full'),
          leaders: { controllers: 'master-0' },
        });
      await expect(cluster.store.put('small', '')).rejects.toMatchObject({ code: 'noSpace' });
      expect(await cluster.store.delete('large')).toBe(true);
    },
    { controllers: ['deployment-controller'], store: { quotaBytes: 1e6 } },
  );
});

test.for([1_800_000, 2e6, 2e7])(
  'a full directory of 0.3.0 opens whole with the quota %i, and stays so',
  async (quotaBytes) => {
    const folder = await onceFull();
    const key = '/registry/configmaps/default/small-9';
    await run(
      folder,
      async (cluster) => {
        await expectWhole(cluster);
        expect(contentsOf('full').keys[key]).toContain(` ${(await cluster.store.get(key))?.modRevision} `);
        expect((await cluster.status()).notes).toEqual([expect.stringContaining('count as refused: large-2.')]);
      },
      { store: { quotaBytes } },
    );
    await run(folder, async (cluster) => {
      await expectWhole(cluster);
      await cluster.api.patch('configmap/small-0', { data: { is: 'newer' } });
      await cluster.addMaster();
      expect(await cluster.status()).toMatchObject({ missing: null, notes: [] });
    });
  },
);

test('the former quota can be named for the copy from before the upgrade, but not changed afterwards', async () => {
  const folder = await onceFull();
  const named = { store: { formerQuotaBytes: 2e6 } };
  await run(folder, expectWhole);
  await expect(run(folder, expectWhole, named)).rejects.toThrow('the cluster has already continued with');
  await run(join(folder, 'before-upgrade'), expectWhole, named);
});

test('a full directory of 0.3.0 is recovered whole', async () => {
  const folder = await onceFull();
  for (const master of ['master-0', 'master-1']) rmSync(join(folder, master), tree);
  expect((await recoverDataDirectory(folder)).text).toContain('count as refused: large-2.');
  await run(folder, expectWhole);
});

test('the only master notices an older copy of its folder', async () => {
  await using command = new CommandLine();
  const data = join(command.folder, 'data');
  await run(
    data,
    async ({ store }) => {
      cpSync(join(data, 'master-0'), join(command.folder, 'master-0'), tree);
      await store.put('late', '');
    },
    { masters: 1 },
  );
  replace(data, command.folder, 'master-0');
  await expect(run(data, async () => {})).rejects.toThrow(
    /the folder is an older copy.*threemaster recover --data-dir/,
  );
  expect(await recoverDataDirectory(data)).toMatchObject({ survivor: 'master-0' });
});

test('older copies stop the start even with their own watermarks, and the advice keeps the newest writes', async () => {
  await using command = new CommandLine();
  const data = join(command.folder, 'data');
  const copy = join(command.folder, 'copy');
  await run(data, async () => {}, { masters: 3 });
  cpSync(data, copy, tree);
  await run(data, async ({ store }) => {
    for (const key of ['late', 'later']) await store.put(key, '', { replica: 'master-2/store' });
  });
  replace(data, copy, 'master-0', 'master-1', 'watermark.1', 'watermark.2', 'watermark.3');
  await expect(run(data, async () => {})).rejects.toThrow(
    /master-0, master-1 lack writes.*threemaster recover --data-dir/,
  );
  const before = filesBelow(data);
  const { stdout } = await command.run(`recover --data-dir ${data} --dry-run --survivor master-0`);
  expect(stdout).toMatch(/keys are lost: .*late, later\./);
  await expect(recoverDataDirectory(data, { survivor: 'master-7' })).rejects.toMatchObject({ code: 'noSurvivor' });
  expect(filesBelow(data)).toEqual(before);
  expect(await recoverDataDirectory(data)).toMatchObject({ survivor: 'master-2', lostKeys: [] });
  await run(data, ({ store }) => store.put('last', ''));

  replace(data, copy, 'cluster.json');
  await expect(run(data, async () => {})).rejects.toThrow('is an older copy: it does not know master-3');
  expect(await recoverDataDirectory(data)).toMatchObject({ survivor: 'master-3', master: 'master-4', lostKeys: [] });
  expect((await run(data, ({ store }) => store.range({ start: 'la', end: 'lb' }))).count).toBe(3);
});

/** A snapshot counts only when the log has its mark, which is written after its file. */
async function untilSnapshot(cluster: Cluster): Promise<void> {
  const status = async () => (await cluster.storeStatuses()).find(({ name }) => name === 'master-1');
  await expect.poll(async () => (await status())?.snapshotIndex).toBeGreaterThan(1);
  await cluster.store.put('later', '', { replica: 'master-1/store' });
}

test('the status names a master whose data differ', async () => {
  const folder = await onceFull();
  const other = await onceFull();
  // Each master saves what it has made of the same entries, as 0.3.0 did after a change of the quota.
  for (const [data, formerQuotaBytes] of [
    [folder, 2e6],
    [other, 2e7],
  ] as const) {
    await run(data, untilSnapshot, { store: { formerQuotaBytes, snapshotEveryEntries: 20 } });
  }
  // The two logs have had their own elections since, so only the snapshots can be exchanged.
  const snapshots = readdirSync(join(folder, 'master-1')).filter((name) => name.endsWith('.state'));
  replace(join(folder, 'master-1'), join(other, 'master-1'), ...snapshots);
  await run(folder, async (cluster) => {
    await expect
      .poll(async () => (await cluster.status()).missing)
      .toContain('the data of master-1 differ from those of the majority');
    expect((await cluster.status()).masters.map(({ ready }) => ready)).toEqual([true, false, true]);
  });
});

test('a backup of a survivor keeps leases, and a later recovery keeps its address and raises all versions', async () => {
  await using command = new CommandLine();
  const file = join(command.folder, 'saved.db');
  const dataDirectory = join(command.folder, 'restored');
  const lease = await run(
    join(command.folder, 'data'),
    async (cluster) => {
      const granted = await cluster.store.grantLease(600);
      await cluster.store.put('leased', '', { lease: granted, replica: 'master-0/store' });
      await cluster.kill('master-1');
      expect(await cluster.saveSnapshot(file)).toMatchObject({ survivor: 'master-0' });
      return granted;
    },
    { masters: 2 },
  );
  expect(await restoreSnapshot(file, { dataDirectory, masters: 2 })).toMatchObject({ leases: 1, warnings: [] });
  const endpoint = await run(
    dataDirectory,
    async (cluster) => {
      const [first] = cluster.access.etcd.endpoints;
      for (let count = 0; count < 30; count += 1) await cluster.store.put('other', '');
      const revision = await cluster.store.revision();
      await cluster.kill('master-1');
      await cluster.recover();
      expect(cluster.access.etcd.endpoints).toEqual([first]);
      expect((await cluster.store.get('leased'))?.modRevision).toBeGreaterThan(revision);
      await cluster.store.revokeLease(lease);
      expect(await cluster.store.get('leased')).toBeUndefined();
      return first;
    },
    { serveEtcd: true },
  );
  await recoverDataDirectory(dataDirectory, { survivor: 'master-2' });
  expect(await run(dataDirectory, async ({ access }) => access.etcd.endpoints, { serveEtcd: true })).toEqual([
    endpoint,
  ]);
});

test('a cluster restarts although another program has taken the saved port of a gateway', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'threemaster-ports-'));
  onTestFinished(() => rmSync(folder, tree));
  const saved = await run(folder, async ({ access }) => access.ports['master-0/gateway']);
  const other = createServer().listen(saved, '127.0.0.1');
  onTestFinished(() => void other.close());
  await once(other, 'listening');
  expect(await run(folder, async ({ access }) => access.ports['master-0/gateway'])).not.toBe(saved);
});
