/**
 * Measures the memory of the whole process for clusters of different sizes: the cost of an idle master and of an idle
 * node, and the memory that remains after a thousand pods were deleted. Each measurement has its own process.
 */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Figure, median } from './statistics.ts';

const program = `
import { Cluster } from './index.js';
const [masters, nodes, objects] = process.argv.slice(2).map(Number);
const cluster = await Cluster.start({ masters, nodes });
const batch = 50;
for (let done = 0; done < objects; done += batch) {
  await Promise.all(Array.from({ length: batch }, (_, index) => cluster.api.create({
    apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'object-' + (done + index), namespace: 'default' }, data: { payload: 'x'.repeat(1024) },
  })));
}
await cluster.sleep(3000);
process.stdout.write(String(process.memoryUsage().rss));
process.exit(0);
`;

/**
 * Prints the memory while the cluster is idle, with a thousand pods, and after V8 had time to collect the garbage of
 * the deleted pods.
 */
const comingAndGoing = `
import { Cluster } from './index.js';
const cluster = await Cluster.start({ masters: 1, nodes: 10 });
const rss = [];
const note = () => rss.push(process.memoryUsage().rss / 1024 / 1024);
await cluster.sleep(3000);
note();
const labels = { app: 'web' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
await cluster.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec: { replicas: 1000, selector: { matchLabels: labels }, template } });
const pods = async () => (await cluster.api.list('pods')).length;
await cluster.waitFor('deployment/web', ({ status }) => status?.availableReplicas === 1000, { timeoutMs: 180000 });
note();
await cluster.api.delete('deployment/web');
while ((await pods()) > 0) await cluster.sleep(500);
await cluster.sleep(150000);
note();
process.stdout.write(JSON.stringify(rss));
process.exit(0);
`;

function run(program: string, args: readonly number[] = []): string {
  const file = join('dist', 'measure-memory.mjs');
  writeFileSync(file, program);
  return execFileSync(process.execPath, [file, ...args.map(String)], { encoding: 'utf8' });
}

function rssMib(masters: number, nodes: number, objects = 0): number {
  return Number(run(program, [masters, nodes, objects])) / 1024 / 1024;
}

function podsComeAndGone(): Figure[] {
  const [idle = 0, full = 0, later = 0] = JSON.parse(run(comingAndGoing)) as readonly number[];
  return [
    { name: '1 master and 10 nodes, idle', value: idle, unit: 'MiB' },
    { name: 'the same with 1,000 pods', value: full, unit: 'MiB' },
    { name: 'two and a half minutes after they were deleted', value: later, unit: 'MiB' },
  ];
}

/** Measures the most memory of `npm start`. `npm run bench -- memory-demo`. */
export async function benchDemoMemory(rounds = 3): Promise<Figure[]> {
  // The peak that the system reports would include that of this process, from before the start of the program.
  const atExit = `
    let most = 0;
    setInterval(() => (most = Math.max(most, process.memoryUsage.rss())), 20).unref();
    process.on('exit', () => console.log(most / 1024));`;
  const demo = `process.argv.splice(2, 0, 'demo', '--once'); await import('./command.js');`;
  const peakMib = (): number => Number(run(`${atExit} ${demo}`).trim().split('\n').at(-1)) / 1024;
  return [{ name: 'the demo, at most', value: median(Array.from({ length: rounds }, peakMib)), unit: 'MiB' }];
}

/** Measures the least and the most live memory in each of four simulated hours under load; see steady-load.mjs. */
export async function benchMemoryPlateau(hours = 4): Promise<Figure[]> {
  const args = ['benchmarks/steady-load.mjs', pathToFileURL('dist/index.js').href, String(hours * 60)];
  const lines = execFileSync(process.execPath, ['--expose-gc', ...args], { encoding: 'utf8' })
    .trim()
    .split('\n');
  const samples = lines.map((line) => JSON.parse(line) as { minute: number; heapUsed: number; arrayBuffers: number });
  return Array.from({ length: hours }, (_, index) => index + 1).flatMap((hour) => {
    const live = samples
      .filter(({ minute }) => Math.ceil(minute / 60) === hour)
      .map(({ heapUsed, arrayBuffers }) => (heapUsed + arrayBuffers) / 1e6);
    return [
      { name: `hour ${hour}, at least`, value: Math.min(...live), unit: 'MB' },
      { name: `hour ${hour}, at most`, value: Math.max(...live), unit: 'MB' },
    ];
  });
}

export async function benchMemory(rounds = 3): Promise<Figure[]> {
  const measure = (masters: number, nodes: number, objects = 0): number =>
    median(Array.from({ length: rounds }, () => rssMib(masters, nodes, objects)));
  const small = measure(1, 1);
  const three = measure(3, 1);
  const more = measure(3, 4);
  const objects = 5_000;
  const full = measure(3, 1, objects);
  return [
    { name: 'process with 1 master and 1 node, idle', value: small, unit: 'MiB' },
    { name: 'process with 3 masters and 4 nodes, idle', value: more, unit: 'MiB' },
    { name: 'an idle master', value: (three - small) / 2, unit: 'MiB' },
    { name: 'an idle node', value: (more - three) / 3, unit: 'MiB', note: 'one thread' },
    {
      name: 'one ConfigMap of 1.2 KB in 3 masters',
      value: ((full - three) * 1024) / objects,
      unit: 'KiB',
      note: 'log, keyspace and cache of each, with garbage',
    },
    ...podsComeAndGone(),
  ];
}
