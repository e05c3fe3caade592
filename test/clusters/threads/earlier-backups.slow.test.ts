/** A cluster that is restored from the backup of an earlier release has all its keys, with their revisions. */
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { isElectionOfMasters } from '../../../src/cluster/topology/names.ts';
import { Cluster, type ClusterOptions } from '../../../src/index.ts';
import { restoreSnapshot } from '../../../src/platform/recovery/restore-snapshot.ts';
import { releases, savedContents, savedFile } from '../../support/fixtures/saved-files/saved-files.ts';

test.for(releases)('the backup of %s is restored completely', async (release, { onTestFinished }) => {
  const folder = mkdtempSync(join(tmpdir(), 'earlier-backup-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const file = join(folder, 'backup.db');
  writeFileSync(file, gunzipSync(savedFile(release, 'backup.db.gz')));
  const restore = async (name: string): Promise<ClusterOptions> => {
    const options = { dataDirectory: join(folder, name), masters: 1 };
    expect(await restoreSnapshot(file, options)).toMatchObject({ ignored: [], warnings: [] });
    return options;
  };

  // Without API servers, nothing changes the restored keys.
  {
    await using cluster = await Cluster.start({ ...(await restore('store')), kubernetes: false });
    const { keyValues } = await cluster.store.range({ start: '', end: null });
    const found = keyValues.map(({ key, value, createRevision, modRevision }) => {
      const digest = createHash('sha256').update(value).digest('hex').slice(0, 16);
      return [key, `${createRevision} ${modRevision} ${digest}`];
    });
    const saved = Object.entries(savedContents(release).backup.keys).filter(([key]) => !isElectionOfMasters(key));
    expect(Object.fromEntries(found)).toEqual({
      ...Object.fromEntries(saved),
      '/threemaster/restored': expect.any(String),
    });
    await cluster.store.revokeLease((await cluster.store.get('leased')).lease);
    expect(await cluster.store.get('leased')).toBeUndefined();
  }

  await using cluster = await Cluster.start({ ...(await restore('cluster')), nodes: 0, controllers: [] });
  const shop = { namespace: 'shop' };
  expect((await cluster.api.get('configmap/settings', shop)).data).toEqual({ text: 'café 日本' });
  expect((await cluster.api.get('note/first', shop)).spec).toEqual({ text: 'one' });
});
