/**
 * Measures the memory of three masters and three nodes while objects come and go at a steady rate. Events live for an
 * hour, so the run is longer than that. It runs only if it is named: `npm run bench -- churn` on threads, or
 * `churn-simulated`, which takes minutes and collects the garbage before each figure.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Cluster } from '../actors/cluster/index.ts';
import type { Figure } from './statistics.ts';

const configMapsPerSecond = 3;
const megabyte = 1024 * 1024;

export async function benchChurn(): Promise<Figure[]> {
  await using cluster = await Cluster.start({ masters: 3, nodes: 3 });
  return await churn(cluster, { minutes: 90, everyMinutes: 10 }, () => process.memoryUsage.rss());
}

export async function benchSimulatedChurn(): Promise<Figure[]> {
  // Simulated disks are in memory, too. With short segments, they stay small.
  const store = { segmentBytesMax: megabyte };
  await using cluster = await Cluster.start({ masters: 3, nodes: 3, store, simulated: { seed: 1 } });
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  return await churn(cluster, { minutes: 150, everyMinutes: 30 }, () => {
    // The first collection only marks the buffers that the second one frees.
    collectGarbage();
    collectGarbage();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return heapUsed + arrayBuffers;
  });
}

async function churn(
  cluster: Cluster,
  { minutes, everyMinutes }: { readonly minutes: number; readonly everyMinutes: number },
  usedBytes: () => number,
): Promise<Figure[]> {
  const figures: Figure[] = [];
  const startMs = cluster.nowMs();
  for (let second = 1; second <= minutes * 60; second += 1) {
    await workOfSecond(cluster, second);
    await cluster.sleep(Math.max(0, startMs + second * 1_000 - cluster.nowMs()));
    if (second % (everyMinutes * 60) !== 0) continue;
    const figure = { name: `minute ${second / 60}`, value: usedBytes() / megabyte, unit: 'MB' };
    process.stderr.write(`${figure.name}: ${figure.value.toFixed(0)} MB\n`);
    figures.push(figure);
  }
  return figures;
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
