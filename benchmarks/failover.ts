/**
 * Measures the time from the death of the leader to the next acknowledged write, for a client that asks another master
 * at once. The leader is either killed (its thread is terminated) or paused (it stops, and no other thread is
 * notified). Also measures how long it takes until another master's controllers have made a pod. `npm run bench --
 * failover`.
 */
import { firstValueFrom } from 'rxjs';
import { Cluster, type StoreRequestError } from '../src/index.ts';
import { type Figure, median, quantile } from './statistics.ts';

/**
 * Returns the milliseconds until a master other than `dead` acknowledges a write. Definite failures are retried at
 * once.
 */
async function untilWritten(cluster: Cluster, dead: string, key: string): Promise<number> {
  const alive = cluster.masters().filter((master) => master !== dead);
  const startedMs = cluster.nowMs();
  for (let attempt = 0; ; attempt += 1) {
    const replica = `${alive[attempt % alive.length]}/store`;
    try {
      await cluster.store.put(key, 'x', { replica, timeoutMs: 10_000 });
      return cluster.nowMs() - startedMs;
    } catch (error) {
      if (!(error as StoreRequestError).definite) throw error;
    }
  }
}

async function failovers(rounds: number, how: 'kill' | 'pause'): Promise<number[]> {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0 });
  const samples: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const leader = await cluster.leader();
    if (how === 'kill') await leader.kill();
    else await leader.pause();
    samples.push(await untilWritten(cluster, leader.name, `${how}/${round}`));
    if (how === 'kill') await leader.restart();
    else await leader.resume();
    // The next round begins when all three masters are running again and the restarted one has received the write that
    // it missed.
    await cluster.store.get(`${how}/${round}`, { replica: `${leader.name}/store` });
  }
  return samples;
}

/** Kills the master that runs the controllers, and returns the milliseconds until a new ReplicaSet has its pod. */
async function takeovers(rounds: number): Promise<number[]> {
  await using cluster = await Cluster.start({ masters: 3, nodes: 0 });
  const samples: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const dead = (await cluster.status()).leaders.controllers ?? '';
    const alive = cluster.masters().find((master) => master !== dead) ?? '';
    const name = `takeover-${round}`;
    const made = firstValueFrom(
      cluster.store.watch(`/registry/pods/default/${name}-`, 1, { replica: `${alive}/store` }),
    );
    const startedMs = cluster.nowMs();
    await cluster.kill(dead);
    await cluster.apiOf(alive).create(replicaSet(name));
    await made;
    samples.push(cluster.nowMs() - startedMs);
    await cluster.restart(dead);
    await cluster.ready();
  }
  return samples;
}

function replicaSet(name: string): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const spec = { replicas: 1, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata: { name }, spec };
}

export async function benchFailover(rounds = 50): Promise<Figure[]> {
  const taken = await takeovers(rounds);
  const killed = await failovers(rounds, 'kill');
  const paused = await failovers(rounds, 'pause');
  const note = `${rounds} rounds`;
  return [
    { name: 'leader killed to next acknowledged write, median', value: median(killed), unit: 'ms', note },
    { name: 'leader killed to next acknowledged write, p99', value: quantile(killed, 0.99), unit: 'ms', note },
    { name: 'controllers killed to next pod of a ReplicaSet, median', value: median(taken), unit: 'ms', note },
    { name: 'controllers killed to next pod of a ReplicaSet, p99', value: quantile(taken, 0.99), unit: 'ms', note },
    { name: 'leader paused to next acknowledged write, median', value: median(paused), unit: 'ms', note },
    { name: 'leader paused to next acknowledged write, p99', value: quantile(paused, 0.99), unit: 'ms', note },
  ];
}
