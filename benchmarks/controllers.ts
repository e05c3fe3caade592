/**
 * Compares a controller from `defineController` with a built-in one that does the same: each removes the finalizer of
 * PersistentVolumes that were deleted while it was paused. `npm run bench -- controllers`.
 */
import { Cluster } from './actors/subject.ts';
import { type Figure, median, processorMsOf } from './statistics.ts';

const rounds = 3;
const few = 1_000;
const many = 10_000;
const requestsAtOnce = 50;

interface Contender {
  readonly cluster: Awaited<ReturnType<typeof Cluster.start>>;
  /** The actor that has the election and the controller. */
  readonly path: string;
}

export async function benchControllers(): Promise<Figure[]> {
  const builtIn = await measure(async () => {
    const cluster = await start(['persistentvolume-protection']);
    return { cluster, path: 'master-0/controllers' };
  });
  const defined = await measure(async () => {
    const cluster = await start([]);
    await cluster.spawn('protection', 'benchmarks/actors/volume-protection.ts');
    return { cluster, path: 'protection' };
  });
  return [
    { name: 'built-in, 1,000 objects', value: builtIn.fewMs, unit: 'ms of CPU' },
    { name: 'built-in, 10,000 objects', value: builtIn.manyMs, unit: 'ms of CPU' },
    { name: 'defineController, 1,000 objects', value: defined.fewMs, unit: 'ms of CPU' },
    { name: 'defineController, 10,000 objects', value: defined.manyMs, unit: 'ms of CPU' },
    { name: 'as a ratio to the built-in one', value: defined.manyMs / builtIn.manyMs, unit: '', note: 'aim 2' },
    { name: 'as a ratio to 1,000 objects', value: defined.manyMs / defined.fewMs, unit: '', note: 'aim 12' },
  ];
}

function start(controllers: readonly string[]): Promise<Contender['cluster']> {
  return Cluster.start({ masters: 1, nodes: 0, scheduler: false, controllers });
}

/** The first pass is not counted, because it compiles the code, which would make the small size look expensive. */
async function measure(open: () => Promise<Contender>): Promise<{ fewMs: number; manyMs: number }> {
  const contender = await open();
  await releaseMs(contender, many);
  const samples = { few: [] as number[], many: [] as number[] };
  for (let round = 0; round < rounds; round += 1) {
    samples.few.push(await releaseMs(contender, few));
    samples.many.push(await releaseMs(contender, many));
  }
  await contender.cluster.stop();
  return { fewMs: median(samples.few), manyMs: median(samples.many) };
}

/** Returns the CPU time of the whole process from the end of the pause until the last volume is gone. */
async function releaseMs({ cluster, path }: Contender, count: number): Promise<number> {
  await cluster.pause(path);
  let next = 0;
  const prepare = async (): Promise<void> => {
    while (next < count) {
      next += 1;
      const name = `volume-${next}`;
      await cluster.api.create(volume(name));
      await cluster.api.delete(`persistentvolume/${name}`);
    }
  };
  await Promise.all(Array.from({ length: requestsAtOnce }, prepare));
  const lastRevision = (await cluster.store.revision()) + count;
  return processorMsOf(async () => {
    await cluster.resume(path);
    // The revision is cheap to read, but a few other writes also raise it.
    while ((await cluster.store.revision()) < lastRevision) await cluster.sleep(20);
    while ((await cluster.api.list('persistentvolumes')).length > 0) await cluster.sleep(5);
  });
}

function volume(name: string) {
  const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/data' } };
  const metadata = { name, finalizers: ['kubernetes.io/pv-protection'] };
  return { apiVersion: 'v1', kind: 'PersistentVolume', metadata, spec };
}
