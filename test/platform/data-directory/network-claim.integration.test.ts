/** Clusters that run at the same time have different addresses. */
import { expect, test } from 'vitest';
import { networksOf } from '../../../src/cluster/topology/networks.ts';
import { temporaryFolder } from '../../../src/platform/data-directory/data-folder.ts';
import { system } from '../../../src/platform/system/system.ts';

test.runIf(system.hasLoopbackNetwork)('twenty new clusters share no network, in one round after another', async () => {
  for (let round = 0; round < 4; round += 1) {
    const folders = await Promise.all(Array.from({ length: 20 }, () => temporaryFolder('claim')));
    await Promise.all(folders.map((folder) => folder.cleanUp()));
    const all = folders.map(({ clusterId }) => networksOf(clusterId, true));
    expect(new Set(all.flatMap(({ nodes, pods, services }) => [nodes, pods, services])).size).toBe(60);
  }
});
