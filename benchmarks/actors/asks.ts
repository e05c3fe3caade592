/**
 * Measures the CPU time of the whole process for a request from the program to a counter on another thread. The
 * contenders take turns in short rounds, so that a change in the machine's speed hits all of them.
 */
import { createRequire } from 'node:module';
import { Worker } from 'node:worker_threads';
import { wrap } from 'comlink';
import nodeEndpoint from 'comlink/dist/esm/node-adapter.mjs';
import { type Figure, median, processorMsOf } from '../statistics.ts';
import { Cluster, counterModule, smallCluster } from './subject.ts';

type Add = (request: { readonly amount: number }) => Promise<unknown>;

const warmUpRounds = 8;
const rounds = 21;
const loads = [
  { name: 'one at a time', atOnce: 1, requests: 2_000 },
  { name: '100 at once', atOnce: 100, requests: 10_000 },
] as const;

export async function measureAsks(): Promise<Figure[]> {
  await using cluster = await Cluster.start(smallCluster);
  const counter = await cluster.spawn('counter', counterModule);
  const ask: Add = (request) => counter.ask('add', request);
  const contenders = new Map([
    ['ask', ask],
    ['Comlink', comlink()],
    ['postMessage', plain()],
  ]);
  const figures: Figure[] = [];
  for (const { name, atOnce, requests } of loads) {
    const samples = await takeTurns(contenders, (add) => processorUsOf(add, atOnce, requests));
    for (const [contender, us] of samples)
      figures.push({ name: `${name}: ${contender}`, value: median(us), unit: 'us' });
    const ratios = samples.get('ask')?.map((us, round) => us / (samples.get('Comlink')?.[round] ?? Number.NaN));
    figures.push({ name: `${name}: ask against Comlink`, value: median(ratios ?? []), unit: 'times' });
  }
  return figures;
}

async function takeTurns(
  contenders: ReadonlyMap<string, Add>,
  measure: (add: Add) => Promise<number>,
): Promise<ReadonlyMap<string, readonly number[]>> {
  const samples = new Map([...contenders.keys()].map((name) => [name, [] as number[]]));
  for (let round = -warmUpRounds; round < rounds; round += 1) {
    for (const [name, add] of round % 2 === 0 ? contenders : [...contenders].reverse()) {
      const sample = await measure(add);
      if (round >= 0) samples.get(name)?.push(sample);
    }
  }
  return samples;
}

async function processorUsOf(add: Add, atOnce: number, requests: number): Promise<number> {
  const sendInTurn = async (): Promise<void> => {
    for (let sent = 0; sent < requests / atOnce; sent += 1) await add({ amount: 1 });
  };
  return (1_000 * (await processorMsOf(() => Promise.all(Array.from({ length: atOnce }, sendInTurn))))) / requests;
}

function rival(workerData: 'comlink' | 'plain'): Worker {
  return new Worker(createRequire(import.meta.url).resolve('#workers/rival-counter'), { workerData });
}

function comlink(): Add {
  const remote = wrap<{ add: Add }>(nodeEndpoint(rival('comlink')));
  return (request) => remote.add(request);
}

function plain(): Add {
  const worker = rival('plain');
  const waiting = new Map<number, (reply: unknown) => void>();
  worker.on('message', ({ id, reply }: { id: number; reply: unknown }) => {
    waiting.get(id)?.(reply);
    waiting.delete(id);
  });
  let lastId = 0;
  return (request) =>
    new Promise((resolve) => {
      lastId += 1;
      waiting.set(lastId, resolve);
      worker.postMessage({ id: lastId, request });
    });
}
