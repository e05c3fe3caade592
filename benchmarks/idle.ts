/**
 * Measures the processor time of idle clusters with three masters and three nodes: the first one of a process, and the
 * second one, which runs on the threads of the first. `npm run bench -- idle`.
 */
import { Cluster } from '../src/index.ts';
import { type Figure, processorMsOf } from './statistics.ts';

const settleMs = 5_000;
const idleMs = 15_000;

export async function benchIdle(): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const mastersPerThread of [1, 3]) {
    for (const order of ['first', 'second']) {
      await using cluster = await Cluster.start({ masters: 3, nodes: 3, mastersPerThread });
      await cluster.sleep(settleMs);
      const before = process.resourceUsage().voluntaryContextSwitches;
      const value = (100 * (await processorMsOf(() => cluster.sleep(idleMs)))) / idleMs;
      const wakeUps = ((process.resourceUsage().voluntaryContextSwitches - before) / idleMs) * 1_000;
      const note = `${wakeUps.toFixed(0)} wake-ups a second, with those of V8's threads`;
      figures.push({
        name: `${mastersPerThread} masters a thread, ${order} cluster`,
        value,
        unit: '% of a core',
        note,
      });
    }
  }
  return figures;
}
