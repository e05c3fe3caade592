/** A sharded service must tell all clients the same owner of a name. */
import assert from 'node:assert/strict';
import type { LabTest, OwnWorkload } from 'threemaster/lab';
import shard from './shard.ts';

export function shards(hasBug: boolean): LabTest {
  const told = new Map<string, string>();
  const claim: OwnWorkload = async ({ cluster, client, random }) => {
    const number = Math.floor(cluster.nowMs() / 500) + random.integer(0, 2);
    const name = `name-${number}`;
    const server = cluster.actor<typeof shard>(`shard-${number % 2}`);
    const owner = await server.ask('claim', { name, owner: `user${client}` }, { timeoutMs: 300 });
    assert(owner === (told.get(name) ?? owner), `${name} belongs to ${told.get(name)} and to ${owner}`);
    told.set(name, owner);
  };
  return {
    nodes: 0,
    controllers: [],
    scheduler: false,
    async setup(cluster) {
      for (const name of ['shard-0', 'shard-1']) await cluster.spawn(name, shard, { args: { hasBug } });
    },
    workloads: [{ run: claim, clients: 3, rate: 30 }],
  };
}

export default shards(true);
