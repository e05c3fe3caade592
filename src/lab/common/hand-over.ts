/** Moves the leadership of the store. */

import type { Cluster } from '../../cluster/cluster.ts';
import { replicaIdOf, storePath } from '../../cluster/topology/names.ts';
import { attempt } from './attempt.ts';

/**
 * Asks the leader of the store to hand over to a master. Resolves with true, and asks nothing, if that master leads.
 */
export async function handOver(cluster: Cluster, master: string): Promise<boolean> {
  const { name } = await cluster.leader();
  if (name === master) return true;
  const request = { type: 'transferLeadership', to: replicaIdOf(master) } as const;
  await attempt(() => cluster.store.request(request, 'transferRequested', { replica: storePath(name) }));
  return false;
}
