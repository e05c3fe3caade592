/** Measures whole runs of `stress` against `worker` pods in simulation, with the start of their cluster. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { assert } from '../src/base/assert.ts';
import { stress } from '../src/lab.ts';
import { type Figure, medianOf, processorMsOf } from './statistics.ts';

interface Service {
  readonly name: string;
  readonly replicas: number;
  readonly next?: string;
}

const pair: readonly Service[] = [
  { name: 'bank', replicas: 1 },
  { name: 'shop', replicas: 1, next: 'http://bank' },
];
const replicated: readonly Service[] = [{ name: 'shop', replicas: 3 }];
const seconds = 2;
let lastSeed = 0;

export async function benchSimulatedPods(): Promise<Figure[]> {
  const small = (): Promise<number> => processorMsOf(() => run(pair, 20));
  const firstMs = await small();
  await medianOf(15, small);
  const unit = 'ms of CPU time';
  return [
    { name: 'two pods, 20 requests: the first run', value: firstMs, unit },
    { name: 'two pods, 20 requests', value: await medianOf(11, small), unit },
    {
      name: 'three replicas, 500 requests',
      value: await medianOf(7, () => processorMsOf(() => run(replicated, 500))),
      unit,
    },
  ];
}

export async function benchSimulatedPodsMemory(): Promise<Figure[]> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const figures: Figure[] = [];
  for (let runs = 1; runs <= 500; runs += 1) {
    await run(pair, 20);
    if (runs % 100 !== 0) continue;
    collect();
    figures.push({ name: `live heap after ${runs} runs`, value: process.memoryUsage().heapUsed / 1e6, unit: 'MB' });
  }
  return figures;
}

async function run(services: readonly Service[], requests: number): Promise<void> {
  lastSeed += 1;
  const order = async (): Promise<string> => (await fetch('http://shop', { method: 'POST', body: 'order' })).text();
  const verdict = await stress({
    masters: 1,
    nodes: 3,
    runtime: 'worker',
    images: { orders: './benchmarks/pods/orders.mjs' },
    simulated: { seed: lastSeed },
    seconds,
    async setup(cluster) {
      await cluster.apply(services.map(manifestOf).join('---'));
      for (const { name } of services) await cluster.waitFor(`deployment/${name}`, 'Available');
      await cluster.sleep(100);
    },
    workloads: [{ rate: requests / seconds, run: order }],
  });
  // The last requests are not sent if the client is behind at the end.
  assert(verdict.ok && (verdict.workloads[0]?.outcomes.done?.count ?? 0) >= 0.95 * requests, verdict.text);
}

function manifestOf({ name, replicas, next = '' }: Service): string {
  return `
apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec: { selector: { app: ${name} }, ports: [{ port: 80 }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { containers: [{ name: orders, image: orders, env: [{ name: NEXT, value: "${next}" }] }] }
`;
}
