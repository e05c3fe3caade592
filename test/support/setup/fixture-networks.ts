/**
 * Keeps the networks of the saved data directories free, so that no new cluster of another test has their addresses.
 */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { claimNetworks } from '../../../src/platform/data-directory/network-claim.ts';
import { directoryNames, unpack } from '../fixtures/data-directories/directories.ts';

export default async function setup(): Promise<void> {
  for (const name of directoryNames) {
    const folder = await unpack(name);
    await claimNetworks(JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8')).clusterId);
    rmSync(folder, { recursive: true });
  }
}
