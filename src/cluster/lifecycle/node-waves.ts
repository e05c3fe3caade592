/**
 * Starts the nodes of a large cluster in waves, as fast as the masters register them. If thousands asked at the same
 * moment, their requests would time out and be repeated, and a slow machine would do several times the work.
 */
import { hasCondition } from '../api/waits.ts';
import type { RunningCluster } from './running-cluster.ts';

const nodesPerWave = 250;
/** The waves that register at the same time. With one, the masters would idle between two waves. */
const wavesAtOnce = 2;
const pollMs = 50;
/** After this time for one wave, the other nodes start at once, so that the start fails in time and names the cause. */
const waveMsMax = 30_000;

/** Returns the nodes that do not start together with the masters. */
export function laterNodes(nodes: readonly string[]): readonly string[] {
  return nodes.slice(wavesAtOnce * nodesPerWave);
}

/** Starts the `laterNodes`. Nodes of an earlier run are still Ready, so they start before their grace period is over. */
export async function startLaterNodes(cluster: RunningCluster, nodes: readonly string[]): Promise<void> {
  const { launcher, fabric } = cluster.parts;
  const waiting = [...laterNodes(nodes)];
  for (let last = nodesPerWave - 1; waiting.length > 0; last += nodesPerWave) {
    const isInTime = await becomesReady(cluster, nodes[last] as string);
    await fabric.drive(launcher.startMembers(waiting.splice(0, isInTime ? nodesPerWave : waiting.length)));
  }
}

async function becomesReady({ api, parts: { fabric } }: RunningCluster, name: string): Promise<boolean> {
  const endMs = fabric.monotonicMs() + waveMsMax;
  while (fabric.monotonicMs() < endMs) {
    const node = await api.get(`node/${name}`).catch(() => null);
    if (node !== null && hasCondition(node, 'Ready')) return true;
    await fabric.sleep(pollMs);
  }
  return false;
}
