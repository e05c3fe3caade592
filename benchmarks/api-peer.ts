/**
 * Compares 1 and 3 masters with as many kube-apiservers and members of etcd, in turns and with the same load generator.
 * All servers sync their disks. Clusters are started by the command and asked through their balancer.
 * KUBEBUILDER_ASSETS names the folder with the programs `etcd` and `kube-apiserver`. BENCH_BASE names the folder of
 * another built release, which takes turns, too. `npm run bench -- api-peer`.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ApiAddress } from './api-client.ts';
import { measureRequests, type Throughput } from './api-load.ts';
import { startByCommand } from './command-cluster.ts';
import { realAssets, startKubeApiservers } from './kube-apiserver.ts';
import { type Figure, median } from './statistics.ts';

type Start = (folder: string) => Promise<ApiAddress & AsyncDisposable>;

const rounds = 3;
const seconds = 1;
const operations = ['create', 'get', 'patch', 'update', 'list', 'delete'];
const connections = [1, 16, 64];

export async function benchApiPeer(): Promise<Figure[]> {
  const assets = realAssets();
  if (assets === null) return [];
  const base = process.env['BENCH_BASE'];
  const none = (): Throughput[] => [];
  const sizes = [1, 3].map((masters) => ({ masters, results: none(), peerResults: none(), baseResults: none() }));
  for (let round = 0; round < rounds; round += 1) {
    for (const { masters, results, peerResults, baseResults } of sizes) {
      peerResults.push(...(await measure((folder) => startKubeApiservers(assets, folder, masters))));
      results.push(...(await measure((folder) => startByCommand(masters, 0, ['--data-dir', folder]))));
      if (base === undefined) continue;
      baseResults.push(...(await measure((folder) => startByCommand(masters, 0, ['--data-dir', folder], base))));
    }
  }
  return sizes.flatMap(({ masters, results, peerResults, baseResults }) =>
    operations.flatMap((op) =>
      connections.map((count) => {
        const own = rateOf(results, op, count);
        const real = rateOf(peerResults, op, count);
        const former = base === undefined ? '' : `; base: ${Math.round(rateOf(baseResults, op, count))}/s`;
        const note = `${Math.round(own)}/s and ${Math.round(real)}/s${former}`;
        return {
          name: `${masters} of each, ${op}, ${count} connections`,
          value: own / real,
          unit: 'of kube-apiserver',
          note,
        };
      }),
    ),
  );
}

async function measure(start: Start): Promise<Throughput[]> {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-peer-'));
  try {
    await using server = await start(folder);
    return await measureRequests(server, { seconds, connections });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Returns the median of all rounds. */
function rateOf(results: readonly Throughput[], operation: string, count: number): number {
  const rows = results.filter((row) => row.operation === operation && row.connections === count);
  return median(rows.map(({ perSecond }) => perSecond));
}
