/**
 * Measures the processor time of idle clusters with three masters and three nodes: the first one of a process, and the
 * second one, which runs on the threads of the first. Each round has its own process. `npm run bench -- idle`.
 */
import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compareReleases } from './rounds.ts';
import type { Figure } from './statistics.ts';

const settleMs = 5_000;
/** V8 is still compiling during the first period. */
const compiledMs = 60_000;
const idleMs = 8_000;

const program = `
import(process.argv[1]).then(async ({ Cluster }) => {
  const figures = [];
  async function measure(cluster, name) {
    const before = process.resourceUsage();
    await cluster.sleep(${idleMs});
    const after = process.resourceUsage();
    const perSecond = (field) => (after[field] - before[field]) / ${idleMs / 1_000};
    const percent = (perSecond('userCPUTime') + perSecond('systemCPUTime')) / 10000;
    figures.push({ name: name + ', CPU time', value: percent, unit: '% of a core' });
    figures.push({ name: name + ', wake-ups', value: perSecond('voluntaryContextSwitches'), unit: '/s' });
  }
  for (const order of ['first', 'second']) {
    const cluster = await Cluster.start({ masters: 3, nodes: 3 });
    await cluster.sleep(${settleMs});
    await measure(cluster, order + ' cluster');
    await cluster.sleep(${compiledMs - settleMs - idleMs});
    await measure(cluster, order + ' cluster after a minute');
    await cluster.stop();
  }
  process.stdout.write(JSON.stringify(figures));
});
`;

export async function benchIdle(): Promise<Figure[]> {
  return compareReleases((root) => {
    const entry = pathToFileURL(join(resolve(root), 'dist/index.js')).href;
    const words = ['--eval', program, entry];
    return JSON.parse(execFileSync(process.execPath, words, { encoding: 'utf8' })) as Figure[];
  });
}
