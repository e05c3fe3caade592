/**
 * Measures what `fuzz` gets done in a fixed CPU time, with one thread. BENCH_BASE names the folder of another built
 * release, which is then measured in the same way. HUNT_SECONDS sets the CPU time of each search. Compiling the code
 * and reducing a failure are part of that time.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { RecordedTrial } from '../src/lab/engine/recorded-trial.ts';
import type { Figure } from './statistics.ts';

const example = 'examples/concurrency/missing-fence.mjs';
const names = ['runs of missing-fence.mjs', 'operations of apps in the whole search', 'the same in the runs of apps'];

interface Work {
  runs: number;
  seconds: number;
  /** The successful operations of `apps`, and the CPU time of the runs with this workload. */
  operations: number;
  appsSeconds: number;
}

export async function benchHuntCost(): Promise<Figure[]> {
  const base = process.env['BENCH_BASE'];
  const rates = await ratesOf(resolve());
  const former = base === undefined ? [] : await ratesOf(resolve(base));
  return rates.map((value, index) => {
    const other = former[index];
    const note = other === undefined ? {} : { note: `${(value / other).toFixed(1)} times ${other.toPrecision(3)}` };
    return { name: names[index] ?? '', value, unit: 'a second of CPU time', ...note };
  });
}

async function ratesOf(root: string): Promise<readonly number[]> {
  const own = await searchIn(root, join(root, example));
  const { operations, seconds, appsSeconds } = await searchIn(root, null);
  return [own.runs / own.seconds, operations / seconds, operations / appsSeconds];
}

/** A report has no figures of workloads, so they are read from the results that the pool of threads returns. */
async function searchIn(root: string, module: string | null): Promise<Work> {
  const require = createRequire(join(root, 'package.json'));
  const lab: typeof import('../src/lab/index.ts') = await import(
    pathToFileURL(require.resolve('threemaster/lab')).href
  );
  const pool: { run(...args: unknown[]): Promise<RecordedTrial> } = require('piscina').prototype;
  const { run } = pool;
  const work = { runs: 0, seconds: 0, operations: 0, appsSeconds: 0 };
  const over = new AbortController();
  const began = process.cpuUsage();
  pool.run = async function (...args) {
    const result = await run.apply(this, args);
    const { user, system } = process.cpuUsage(began);
    const seconds = (user + system) / 1e6;
    const apps = result.verdict.workloads.find(({ workload }) => workload === 'apps');
    work.operations += apps?.outcomes.done?.count ?? 0;
    if (apps !== undefined) work.appsSeconds += seconds - work.seconds;
    work.seconds = seconds;
    if (seconds >= Number(process.env['HUNT_SECONDS'] ?? 90)) over.abort();
    return result;
  };
  const folder = mkdtempSync(join(tmpdir(), 'hunt-'));
  try {
    const { runs, ok, text } = await lab.fuzz(module, { minutes: 600, threads: 1, folder, signal: over.signal });
    if (module === null && !ok) throw new Error(`only a search without a failure can be compared:\n${text}`);
    return { ...work, runs };
  } finally {
    pool.run = run;
    rmSync(folder, { recursive: true });
  }
}
