/**
 * Measures merge patches of one object by many clients, as for a counter or a status that everybody writes. Each client
 * waits for its reply and then sends the next patch. `npm run bench -- contention`.
 */
import { Agent, request } from 'node:https';
import { Cluster } from '../src/index.ts';
import type { Figure } from './statistics.ts';

const clients = 32;
const warmMs = 2_000;
const measuredMs = 6_000;
const path = '/api/v1/namespaces/default/configmaps/shared';

export async function benchContention(): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const masters of [1, 3]) {
    const { rate, refused } = await measure(masters);
    const note = `${clients} clients, ${refused} refused`;
    figures.push({ name: `patches of one object, masters: ${masters}`, value: rate, unit: '/s', note });
  }
  return figures;
}

async function measure(masters: number): Promise<{ readonly rate: number; readonly refused: number }> {
  await using cluster = await Cluster.start({ masters, nodes: 0 });
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shared' } });
  const agent = new Agent({ keepAlive: true, ca: cluster.access.authority });
  const send = async (forMs: number): Promise<readonly number[]> => {
    const endMs = performance.now() + forMs;
    const statuses: number[] = [];
    const client = async (_: unknown, index: number): Promise<void> => {
      for (let count = 0; performance.now() < endMs; count += 1) {
        statuses.push(await patch(cluster, agent, { [`client-${index}`]: String(count) }));
      }
    };
    await Promise.all(Array.from({ length: clients }, client));
    return statuses;
  };
  await send(warmMs);
  const startedMs = performance.now();
  const statuses = await send(measuredMs);
  const seconds = (performance.now() - startedMs) / 1_000;
  agent.destroy();
  const done = statuses.filter((status) => status === 200).length;
  return { rate: done / seconds, refused: statuses.length - done };
}

/** Resolves with the status of the reply. */
function patch({ access: { url, token } }: Cluster, agent: Agent, data: object): Promise<number> {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/merge-patch+json' };
  return new Promise((resolve, reject) => {
    const sent = request(`${url}${path}`, { method: 'PATCH', agent, headers }, (reply) => {
      reply.resume().on('end', () => resolve(reply.statusCode ?? 0));
    });
    sent.on('error', reject).end(JSON.stringify({ data }));
  });
}
