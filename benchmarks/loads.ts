/**
 * Measures what the load of one client does to the process and to a second client, which writes through both APIs all
 * the time. Each load gets a new cluster. `BENCH_LOADS` is a regular expression that selects loads by their names.
 */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { Clients } from '../test/support/cases/loads/clients.ts';
import { LoadedCluster } from '../test/support/cases/loads/loaded-cluster.ts';
import { type Load, loads } from '../test/support/cases/loads/loads.ts';
import { releases } from './rounds.ts';
import type { Figure } from './statistics.ts';

const loadMs = 4_000;

export async function benchLoads(): Promise<Figure[]> {
  const selection = new RegExp(process.env['BENCH_LOADS'] ?? '');
  const figures: Figure[] = [];
  for (const [title, load] of Object.entries(loads).filter(([name]) => selection.test(name))) {
    for (const { name: release, root } of releases()) {
      const name = release === 'this' ? title : `${title} (${release})`;
      const failed = ({ message }: Error) => ({ value: Number.NaN, note: message });
      figures.push({ name, unit: 'MB more', ...(await measure(root, load).catch(failed)) });
    }
  }
  return figures;
}

async function measure(root: string, { start }: Load): Promise<{ readonly value: number; readonly note: string }> {
  await using cluster = new LoadedCluster(root);
  using clients = new Clients(await cluster.begin());
  const second = spawn(process.execPath, ['benchmarks/second-client.ts'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const lines = createInterface(second.stdout)[Symbol.asyncIterator]();
  second.stdin.on('error', () => {}).write(`${JSON.stringify(clients.target)}\n`);
  await lines.next();
  start(clients, cluster);
  await delay(loadMs);
  second.stdin.end();
  const { value: longestMs } = await lines.next();
  const note = longestMs === undefined ? 'a write has failed' : `longest write: ${longestMs} ms`;
  return { value: (await cluster.growth()) / 1e6, note };
}
