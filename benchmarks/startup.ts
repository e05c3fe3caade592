/**
 * Measures the time from `Cluster.start` until the cluster is ready, its processor time, and the time to stop it, for
 * the first and the second cluster of a process. The second one runs on the threads of the first. Each round has its
 * own process. BENCH_BASE names the folder of another built release, which takes turns with this one.
 * `npm run bench -- startup`. `startup-command` measures the whole command, with and without standby.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterOptions } from '../src/index.ts';
import { commandStartMs } from './command-cluster.ts';
import { type Figure, median } from './statistics.ts';

interface Start {
  readonly startMs: number;
  readonly processorMs: number;
  readonly residentMib: number;
  readonly stopMs: number;
}

const program = `
import { Cluster } from './index.js';
const options = JSON.parse(process.argv[2]);
const starts = [];
for (let round = 0; round < 2; round += 1) {
  const startedMs = performance.now();
  const before = process.cpuUsage();
  const cluster = await Cluster.start(options);
  const readyMs = performance.now();
  const { user, system } = process.cpuUsage(before);
  const residentMib = process.memoryUsage.rss() / 1024 / 1024;
  await cluster.stop();
  starts.push({ startMs: readyMs - startedMs, processorMs: (user + system) / 1000, residentMib, stopMs: performance.now() - readyMs });
}
process.stdout.write(JSON.stringify(starts));
`;

function startsOf(root: string, options: ClusterOptions): readonly Start[] {
  const file = join(root, 'dist', 'measure-startup.mjs');
  writeFileSync(file, program);
  return JSON.parse(execFileSync(process.execPath, [file, JSON.stringify(options)], { encoding: 'utf8' }));
}

export async function benchStartup(rounds = 10): Promise<Figure[]> {
  const sizes = [
    [1, 1],
    [3, 3],
  ] as const;
  const base = process.env['BENCH_BASE'];
  const roots = base === undefined ? ['.'] : ['.', base];
  return sizes.flatMap(([masters, nodes]) => {
    const runs = Array.from({ length: rounds }, () => roots.map((root) => startsOf(root, { masters, nodes })));
    return ['first', 'second'].flatMap((order, index) => {
      const medianAt = (root: number, field: keyof Start): number =>
        median(runs.map((starts) => starts[root]?.[index]?.[field] ?? Number.NaN));
      const figure = (name: string, field: keyof Start): Figure => ({
        name: `${name}, ${masters} + ${nodes}, ${order} in a process`,
        value: medianAt(0, field),
        unit: 'ms',
        ...(base === undefined ? {} : { note: `base: ${Math.round(medianAt(1, field))}` }),
      });
      return [
        figure('start to ready', 'startMs'),
        figure('its processor time', 'processorMs'),
        figure('stop', 'stopMs'),
      ];
    });
  });
}

/** Compares three store replicas with the smallest Kubernetes on three masters, as the first cluster of a process. */
export async function benchWithoutKubernetes(rounds = 5): Promise<Figure[]> {
  const clusters = Object.entries<ClusterOptions>({
    'with Kubernetes': { masters: 3, nodes: 0, controllers: [], scheduler: false },
    'without Kubernetes': { masters: 3, kubernetes: false },
  });
  const runs = Array.from({ length: rounds }, () => clusters.map(([, options]) => startsOf('.', options)[0]));
  return clusters.flatMap(([name], index) => {
    const medianOf = (field: keyof Start): number => median(runs.map((starts) => starts[index]?.[field] ?? Number.NaN));
    return [
      { name: `${name}, CPU time until ready`, value: medianOf('processorMs'), unit: 'ms' },
      { name: `${name}, memory`, value: medianOf('residentMib'), unit: 'MiB' },
    ];
  });
}

/** The ways take turns, so that other work of the machine slows all of them alike. */
export async function benchStartupOfCommand(rounds = 7): Promise<Figure[]> {
  const ways = [
    ['Node.js without a program', async () => emptyProgramMs()],
    ['start, 3 + 3', () => commandStartMs({ hasStandby: false })],
    ['start, 3 + 3, prewarm on', () => commandStartMs({ hasStandby: true })],
  ] as const;
  const runs = ways.map(([name, measure]) => ({ name, measure, times: [] as number[] }));
  for (let round = 0; round < rounds; round += 1) for (const { measure, times } of runs) times.push(await measure());
  return runs.map(({ name, times }) => ({ name, value: median(times), unit: 'ms' }));
}

/** Each of the other figures contains this time. It is much longer if NODE_EXTRA_CA_CERTS is set. */
function emptyProgramMs(): number {
  const beganMs = performance.now();
  execFileSync(process.execPath, ['--eval', '']);
  return performance.now() - beganMs;
}
