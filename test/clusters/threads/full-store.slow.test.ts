/** A full store on threads, and in data directories. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster, type LeaseId } from '../../../src/index.ts';
import { restoreSnapshot } from '../../../src/platform/recovery/restore-snapshot.ts';
import {
  deleteFill,
  fillings,
  fits,
  mostBytes,
  quotaBytes,
  testFullStore,
  until,
} from '../../support/cases/full-store.ts';
import { contentsOf, unpack } from '../../support/fixtures/data-directories/directories.ts';

function removedLater(folder: string): string {
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

testFullStore({ historyMs: 1_000 });

test('a store whose last write was the deletion has room after a restart from its snapshot', async () => {
  const dataDirectory = removedLater(mkdtempSync(join(tmpdir(), 'threemaster-full-')));
  const options = { kubernetes: false, dataDirectory, store: { quotaBytes, snapshotEveryEntries: 1 } } as const;
  {
    await using cluster = await Cluster.start(options);
    await (await fillings['keys without values, which one lease ends'](cluster))();
  }
  await using cluster = await Cluster.start(options);
  expect(await fits(cluster.store.put('next', ''))).toBe(false);
  await until(cluster, 21_000, async () => (await mostBytes(cluster)) === 0);
  await cluster.store.put('next', 'x'.repeat(850_000));
});

test('a directory that 0.8.0 left beyond its quota starts, is backed up, and can be emptied', async () => {
  const folder = removedLater(mkdtempSync(join(tmpdir(), 'threemaster-full-')));
  const store = { quotaBytes, historyMs: 1_000 };
  const filled = Object.keys(contentsOf('overfull').keys).filter((key) => key.startsWith('fill/'));
  async function empty(cluster: Cluster): Promise<void> {
    expect((await cluster.store.range(deleteFill.range)).keyValues.map(({ key }) => key)).toEqual(filled);
    await cluster.api.delete('pod/filler');
    await cluster.waitForDeleted('pod/filler');
    await cluster.store.transaction({ compares: [], success: [deleteFill] });
    await until(cluster, 10_000, async () => (await mostBytes(cluster)) < 1_500_000);
    expect(await fits(cluster.store.put('next', ''))).toBe(false);
    await Promise.all(Array.from({ length: 4_200 }, (_, index) => cluster.store.revokeLease((index + 1) as LeaseId)));
    await cluster.store.put('next', 'x'.repeat(400_000));
  }
  {
    await using cluster = await Cluster.start({ dataDirectory: removedLater(await unpack('overfull')), store });
    await cluster.saveSnapshot(join(folder, 'backup.db'));
    await empty(cluster);
  }
  await restoreSnapshot(join(folder, 'backup.db'), { dataDirectory: join(folder, 'restored'), masters: 1 });
  await using restored = await Cluster.start({ dataDirectory: join(folder, 'restored'), store });
  await empty(restored);
});
