/** Chosen parts, versions and the load balancer with real sockets and a data directory. */
import { mkdtemp, rm } from 'node:fs/promises';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';

/** Resolves with the versions that two new connections see. */
async function versionsOf({ access }: Cluster): Promise<readonly string[]> {
  const ask = () =>
    new Promise<unknown>((resolve, reject) => {
      const options = { ca: access.authority, agent: false };
      get(`${access.url}/version`, options, (response) => resolve(json(response))).on('error', reject);
    }).then(
      (version) => (version as { emulationMinor: string }).emulationMinor,
      () => 'reset',
    );
  return [await ask(), await ask()].toSorted();
}

test('connections go to the API servers in turn, whose versions are kept', async () => {
  const dataDirectory = await mkdtemp(join(tmpdir(), 'control-plane-'));
  onTestFinished(() => rm(dataDirectory, { recursive: true }));
  const common = { dataDirectory, nodes: 0, controllers: [], scheduler: false } as const;
  const controlPlane = [{ parts: ['store'] }, { count: 2, parts: ['apiserver'], emulatedVersion: '1.34' }] as const;
  {
    await using cluster = await Cluster.start({ ...common, controlPlane, loadBalancer: { failures: 100 } });
    await cluster.kill('master-1');
    expect(await versionsOf(cluster)).toEqual(['34', 'reset']);
    await cluster.restart('master-1', { emulatedVersion: '1.35' });
    await expect.poll(() => versionsOf(cluster)).toEqual(['34', '35']);
  }
  await expect(Cluster.start({ ...common, controlPlane: [{ count: 3 }] })).rejects.toThrow(
    'holds masters that do not match',
  );
  await using cluster = await Cluster.start({ ...common, loadBalancer: { intervalMs: 500 } });
  await expect.poll(() => versionsOf(cluster)).toEqual(['34', '35']);
  await cluster.kill('master-2');
  await expect.poll(() => versionsOf(cluster)).toEqual(['35', '35']);
});

test('with the profile kubernetes, the address of the cluster leads to the masters in turn', async () => {
  const controlPlane = [{ emulatedVersion: '1.34' }, { emulatedVersion: '1.35' }];
  await using cluster = await Cluster.start({ profile: 'kubernetes', controlPlane, nodes: 0 });
  await expect.poll(() => versionsOf(cluster)).toEqual(['34', '35']);
});
