/** Measures many small actors: their start, their memory, an idle cluster with them, and their end. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type Figure, medianOf, processorMsOf } from '../statistics.ts';
import { Cluster, counterModule, smallCluster } from './subject.ts';

export interface Crowd {
  readonly actors: number;
  /** The number of threads that they share. Default: each actor has its own. */
  readonly threads?: number;
  /** The number of spawns that are under way at a time. Default: 1. */
  readonly atOnce?: number;
  readonly isSimulated?: boolean;
  readonly measuresIdle?: boolean;
}

/** The median of several periods leaves out the few full collections with which V8 cleans up after the spawns. */
const idlePeriods = 11;
const periodMs = 3_000;

export async function measureCrowd({
  actors,
  threads,
  atOnce = 1,
  isSimulated = false,
  measuresIdle = false,
}: Crowd): Promise<Figure[]> {
  await using cluster = await Cluster.start({ ...smallCluster, ...(isSimulated && { simulated: { seed: 1 } }) });
  // The first actor starts the compiler.
  await (await cluster.spawn('first', counterModule)).stop();
  const names = Array.from({ length: actors }, (_, index) => `counter-${index}`);
  const figures: Figure[] = [];
  const time = async (name: string, work: () => Promise<unknown>): Promise<void> => {
    const startMs = performance.now();
    const processorMs = await processorMsOf(work);
    const note = `${((performance.now() - startMs) / 1_000).toFixed(2)} s have passed`;
    figures.push({ name, value: processorMs / 1_000, unit: 's of CPU time', note });
  };
  const idle = async (name: string): Promise<void> => {
    if (!measuresIdle) return;
    const processorMs = await medianOf(idlePeriods, () => processorMsOf(() => cluster.sleep(periodMs)));
    figures.push({ name, value: (100 * processorMs) / periodMs, unit: '% of a core' });
  };
  await idle('idle cluster without them');
  const bytesBefore = residentBytes();
  const placeOf = (index: number) => (threads === undefined ? {} : { thread: `pool-${index % threads}` });
  await time('spawn', () =>
    inGroups([...names.entries()], ([index, name]) => cluster.spawn(name, counterModule, placeOf(index)), atOnce),
  );
  await time('ask each', () => inGroups(names, (name) => cluster.actor(name).ask('add', { amount: 1 })));
  await idle('idle cluster with them');
  figures.push({ name: 'memory of each', value: (residentBytes() - bytesBefore) / actors / 1_000, unit: 'KB' });
  await time('status', () => cluster.status());
  await time('stop half of them', () => inGroups(names.slice(actors / 2), (name) => cluster.actor(name).stop()));
  await time('stop the cluster', () => cluster.stop());
  return figures;
}

async function inGroups<Item>(
  items: readonly Item[],
  call: (item: Item) => Promise<unknown>,
  size = 500,
): Promise<void> {
  for (let first = 0; first < items.length; first += size)
    await Promise.all(items.slice(first, first + size).map(call));
}

/** Collects the garbage of the main thread first. That of other threads counts. */
function residentBytes(): number {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
  return process.memoryUsage.rss();
}
