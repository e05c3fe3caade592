/**
 * The write load of `threemaster demo`: creates ConfigMaps while the leader is killed, and afterwards checks that no
 * acknowledged one is lost.
 */

import type { Cluster } from '../../cluster/cluster.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import { namespace } from './shop.ts';

export interface Writing {
  /** Names of the objects whose creation was acknowledged. */
  readonly acknowledged: string[];
  /** The time from the kill to the next acknowledged write. Undefined if there was none. */
  readonly failoverMs: number | undefined;
}

/** The number of writes before the leader is killed. More writes follow, so that the kill happens between writes. */
const writesBefore = 40;
const writesAfter = 40;

/** Creates objects one after another, and kills the leader in between. */
export async function writeThroughKill(cluster: Cluster, kill: () => Promise<void>): Promise<Writing> {
  const acknowledged: string[] = [];
  let killedAtMs: number | undefined;
  let failoverMs: number | undefined;
  for (let n = 0; n < writesBefore + writesAfter; n += 1) {
    if (n === writesBefore) {
      killedAtMs = cluster.nowMs();
      // A write that is lost with the leader would wait for its timeout, as in Kubernetes.
      await kill();
    }
    const name = `write-${n}`;
    const object: AnyObject & { readonly data: object } = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name, namespace },
      data: { n: String(n) },
    };
    try {
      await cluster.api.create(object);
      acknowledged.push(name);
      if (killedAtMs !== undefined) failoverMs ??= cluster.nowMs() - killedAtMs;
    } catch {
      // Not acknowledged: the object may or may not exist.
    }
  }
  return { acknowledged, failoverMs };
}

/** Returns the acknowledged objects that do not exist. */
export async function lostWrites(cluster: Cluster, { acknowledged }: Writing): Promise<string[]> {
  const stored = new Set((await cluster.api.list('configmaps', { namespace })).map(({ metadata }) => metadata.name));
  return acknowledged.filter((name) => !stored.has(name));
}
