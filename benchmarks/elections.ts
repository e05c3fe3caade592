/**
 * Counts the elections of a cluster without any fault, while 4 to 20 other programs want the processors. Clients
 * install CRDs, scale a Deployment, and read large lists. `npm run bench -- elections`.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { Cluster } from '../src/index.ts';
import { ApiClient } from './api-client.ts';
import { definition, fields } from './large-objects.ts';
import type { Figure } from './statistics.ts';

/** The numbers of busy programs, each for `phaseMs`. Sudden increases are the hard case. */
const loads = [0, 20, 4, 4, 16, 0, 0, 12, 20, 4, 8, 20];
const phaseMs = 10_000;

export async function benchElections(): Promise<Figure[]> {
  await using cluster = await Cluster.start({ masters: 3, nodes: 3 });
  using client = new ApiClient(cluster.access);
  const leaders = new Set<string>();
  const subscription = cluster.storeLeader$.subscribe(({ term }) => leaders.add(String(term)));
  const ended = new AbortController();
  const counts = { rounds: 0 };
  const failures: string[] = [];
  const working = (async () => {
    for (; !ended.signal.aborted; counts.rounds += 1) {
      await work(cluster, client, counts.rounds).catch((error: Error) => failures.push(error.message));
    }
  })();
  const busy: ChildProcess[] = [];
  try {
    for (const load of loads) {
      while (busy.length > load) busy.pop()?.kill();
      // If this process dies, they end by themselves.
      const loop = `for (const end = Date.now() + ${loads.length * phaseMs}; Date.now() < end; );`;
      while (busy.length < load) busy.push(spawn(process.execPath, ['--eval', loop], { stdio: 'ignore' }));
      await delay(phaseMs);
    }
  } finally {
    for (const program of busy) program.kill();
    ended.abort();
  }
  await working;
  subscription.unsubscribe();
  const note = [`${counts.rounds} rounds of work, of which ${failures.length} failed`, ...failures].join('; ');
  return [{ name: `elections in ${(loads.length * phaseMs) / 1_000} s`, value: leaders.size - 1, unit: '', note }];
}

async function work(cluster: Cluster, client: ApiClient, round: number): Promise<void> {
  const { api } = cluster;
  const described = fields(200, () => ({ type: 'string', description: 'What this field is for. '.repeat(6) }));
  const groups = Array.from({ length: 5 }, (_, index) => `g${index}.round-${round}.example.com`);
  await Promise.all(groups.map((group) => api.create(definition(group, described))));
  await client.send('GET', '/openapi/v2');
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const spec = { replicas: round % 2 === 0 ? 40 : 5, selector: { matchLabels: labels }, template };
  await cluster.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
  await Promise.all(Array.from({ length: 5 }, () => client.send('GET', '/api/v1/events')));
  await Promise.all(groups.map((group) => api.delete(`crd/things.${group}`)));
  await delay(1_000);
}
