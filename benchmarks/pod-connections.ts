/**
 * The CPU time of the whole process for traffic between two `worker` pods on different nodes.
 * `npm run bench -- pod-connections`; BENCH_BASE names another release.
 */
import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compareReleases } from './rounds.ts';
import type { Figure } from './statistics.ts';

export async function benchPodConnections(): Promise<Figure[]> {
  return compareReleases((root) => {
    const library = pathToFileURL(resolve(root, 'dist/index.js')).href;
    const printed = execFileSync(process.execPath, ['benchmarks/pods/cluster.mjs', library], { encoding: 'utf8' });
    return Object.entries(JSON.parse(printed) as Record<string, number>).map(([name, value]) => ({
      name,
      value,
      unit: 'µs',
    }));
  });
}
