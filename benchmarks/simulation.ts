/**
 * Measures how fast simulated time passes in a cluster with three masters and three nodes: while it is idle, and while
 * Deployments are created and scaled. Also measures how long it takes to start and to fork a cluster with three
 * masters, alternating and with compiled code.
 */
import { performance } from 'node:perf_hooks';
import { Cluster } from '../src/index.ts';
import { type Figure, median, processorMsOf } from './statistics.ts';

const idleMs = 60_000;
const busyRounds = 10;
/** From this cluster of a process on, V8 has optimized the code, as it has for most seeds of a search. */
const warmCluster = 10;
const warmRounds = 40;
const measuredRounds = 40;

export async function benchSimulation(): Promise<Figure[]> {
  const first = await measureCluster('first cluster');
  for (let index = 2; index < warmCluster; index += 1) await measureCluster('');
  return [...first, ...(await measureCluster(`cluster ${warmCluster}`)), ...(await benchForks())];
}

async function measureCluster(title: string): Promise<Figure[]> {
  const startedMs = performance.now();
  await using cluster = await Cluster.start({ masters: 3, nodes: 3, simulated: { seed: 1 } });
  const startMs = performance.now() - startedMs;
  const idle = await ratio(cluster, () => cluster.sleep(idleMs));
  const busy = await ratio(cluster, () => work(cluster));
  return [
    { name: `${title}, start of 3 masters and 3 nodes`, value: startMs, unit: 'ms' },
    { name: `${title}, simulated seconds a second, idle`, value: idle, unit: 'x' },
    { name: `${title}, the same with Deployments made and scaled`, value: busy, unit: 'x' },
  ];
}

/** Measures the CPU time, because other programs of the machine affect it less. */
async function benchForks(): Promise<Figure[]> {
  const options = { masters: 3, simulated: { seed: 1 } };
  await using original = await Cluster.start(options);
  const started: number[] = [];
  const forked: number[] = [];
  for (let round = 0; round < warmRounds + measuredRounds; round += 1) {
    const startMs = await processorMs(() => Cluster.start(options));
    const forkMs = await processorMs(() => original.fork());
    if (round < warmRounds) continue;
    started.push(startMs);
    forked.push(forkMs);
  }
  return [
    { name: 'processor time of a start, 3 masters and a node, warm', value: median(started), unit: 'ms' },
    { name: 'processor time of a fork of it', value: median(forked), unit: 'ms' },
  ];
}

async function processorMs(make: () => Promise<Cluster>): Promise<number> {
  let cluster: Cluster | undefined;
  const spentMs = await processorMsOf(async () => {
    cluster = await make();
  });
  await cluster?.stop();
  return spentMs;
}

/** Returns the ratio of simulated time to real time. */
async function ratio(cluster: Cluster, run: () => Promise<unknown>): Promise<number> {
  const simulatedMs = cluster.nowMs();
  const realMs = performance.now();
  await run();
  return (cluster.nowMs() - simulatedMs) / (performance.now() - realMs);
}

async function work(cluster: Cluster): Promise<void> {
  for (let round = 0; round < busyRounds; round += 1) {
    const name = `web-${round}`;
    const labels = { app: name };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web:1' }] } };
    const spec = { replicas: 5, selector: { matchLabels: labels }, template };
    await cluster.apply(JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec }));
    await cluster.waitFor(`deployment/${name}`, 'Available');
    await cluster.api.scale(`deployment/${name}`, 8);
    await cluster.sleep(1_000);
  }
}
