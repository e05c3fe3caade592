/**
 * Measures the memory of three masters and three nodes while objects come and go at a steady rate. Events live for an
 * hour and their history for ten minutes more, so the run takes two hours. It runs only if it is named.
 *
 * It forces no garbage collection. What is alive in a thread is the least that its heap and its buffers had in a
 * period, which is right after a full collection. Node.js 24 tells that of threads; older versions give no details.
 */
import { getHeapStatistics, type HeapInfo } from 'node:v8';
import { Cluster } from '../src/index.ts';
import type { Figure } from './statistics.ts';
import { followWorkers, type MeasurableWorker } from './threads.ts';

const configMapsPerSecond = 3;
const minutes = 120;
const periodMinutes = 10;
const megabyte = 1024 * 1024;

/** The memory of the process at one moment. */
interface Sample {
  readonly residentBytes: number;
  readonly threads: ReadonlyMap<string, HeapInfo>;
}

export async function benchChurn(): Promise<Figure[]> {
  const workers = followWorkers();
  await using cluster = await Cluster.start({ masters: 3, nodes: 3 });
  const figures: Figure[] = [];
  const samples: Sample[] = [];
  const startMs = cluster.nowMs();
  for (let second = 1; second <= minutes * 60; second += 1) {
    await workOfSecond(cluster, second);
    samples.push(await sampleOf(workers));
    await cluster.sleep(Math.max(0, startMs + second * 1_000 - cluster.nowMs()));
    if (second % (periodMinutes * 60) !== 0) continue;
    const figure = figureOf(`minute ${second / 60}`, samples.splice(0));
    process.stderr.write(`${figure.name}: ${figure.value.toFixed(0)} MB (${figure.note})\n`);
    figures.push(figure);
  }
  return figures;
}

async function sampleOf(workers: ReadonlySet<MeasurableWorker>): Promise<Sample> {
  const threads = new Map([['main', getHeapStatistics()]]);
  for (const worker of workers) {
    const heap = await worker.getHeapStatistics?.().catch(() => undefined);
    if (heap !== undefined) threads.set(worker.threadName ?? `thread ${worker.threadId}`, heap);
  }
  return { residentBytes: process.memoryUsage.rss(), threads };
}

/** Returns the mean of the resident memory in a period, and what it consists of. */
function figureOf(name: string, samples: readonly Sample[]): Figure {
  const resident = samples.map(({ residentBytes }) => residentBytes / megabyte);
  const threads = [...(samples.at(-1)?.threads.keys() ?? [])].map((thread) => {
    const heaps = samples.flatMap((sample) => sample.threads.get(thread) ?? []);
    return {
      thread,
      heap: Math.min(...heaps.map((heap) => heap.used_heap_size)) / megabyte,
      buffers: Math.min(...heaps.map((heap) => heap.external_memory)) / megabyte,
      held: meanOf(heaps.map((heap) => heap.total_physical_size + heap.external_memory)) / megabyte,
    };
  });
  const value = meanOf(resident);
  const alive = sumOf(threads.map(({ heap, buffers }) => heap + buffers));
  const held = sumOf(threads.map((thread) => thread.held));
  const details = threads.map(({ thread, heap, buffers }) => `${thread} ${heap.toFixed(0)}+${buffers.toFixed(0)}`);
  const note = [
    `at most ${Math.max(...resident).toFixed(0)}`,
    `alive ${alive.toFixed(0)}, garbage and free heap ${(held - alive).toFixed(0)}, outside of V8 ${(value - held).toFixed(0)}`,
    `alive as heap+buffers: ${details.join(', ')}`,
  ].join('; ');
  return { name, value, unit: 'MB', note };
}

function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}

function meanOf(values: readonly number[]): number {
  return sumOf(values) / values.length;
}

/** Creates, changes and deletes ConfigMaps. In every second second, starts a Job that is removed after its end. */
async function workOfSecond({ api }: Cluster, second: number): Promise<void> {
  for (let index = 0; index < configMapsPerSecond; index += 1) {
    const name = `churn-${second}-${index}`;
    await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { text: 'x'.repeat(1_000) } });
    await api.patch(`configmap/${name}`, { data: { more: name } });
    await api.delete(`configmap/${name}`);
  }
  if (second % 2 !== 0) return;
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'work', image: 'work' }] } };
  const spec = { ttlSecondsAfterFinished: 5, template };
  await api.create({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: `churn-${second}` }, spec });
}
