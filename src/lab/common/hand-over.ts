/** Transfers the Raft leadership of the store to a chosen master, for workloads and measurements that need that. */

import type { Cluster } from '../../cluster/cluster.ts';
import { replicaIdOf, storePath } from '../../cluster/topology/names.ts';
import { attempt } from './attempt.ts';

/**
 * Asks the store's leader to transfer its leadership to `master`. Resolves with true, without sending a request, if
 * that master is already the leader, and with false otherwise.
 */
export async function handOver(cluster: Cluster, master: string): Promise<boolean> {
  const { name } = await cluster.leader();
  if (name === master) return true;
  const request = { type: 'transferLeadership', to: replicaIdOf(master) } as const;
  await attempt(() => cluster.store.request(request, 'transferRequested', { replica: storePath(name) }));
  return false;
}
