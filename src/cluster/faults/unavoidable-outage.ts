/**
 * Tells outages that no cluster could avoid under the active faults from those that it should have survived. The lab
 * reports only the latter.
 */

import { isCut } from '../../runtime/host/faults/link-faults.ts';
import { etcdMember } from '../../store/protocol/etcd-member.ts';
import type { FaultView } from '../fabric/faults.ts';
import { apiServerPath, storePath } from '../topology/names.ts';

/**
 * Returns whether the current faults leave no way to serve clients: the clients or all API servers are stopped, or no
 * replica of the store reaches a majority of the voters. `voters` is null if an etcd has the data.
 */
export function isOutageUnavoidable(
  faults: FaultView,
  masters: readonly string[],
  voters: readonly string[] | null,
): boolean {
  const areStopped = masters.length > 0 && masters.every((master) => faults.isStopped(apiServerPath(master)));
  if (faults.stopsClients || areStopped) return true;
  const rules = faults.resolved();
  const isLinked = (one: string, other: string): boolean => !isCut(rules, one, other) && !isCut(rules, other, one);
  if (voters === null) return !masters.some((master) => isLinked(storePath(master), etcdMember));
  const working = voters.map(storePath).filter((store) => !faults.isStopped(store) && !faults.hasUselessDisk(store));
  return !working.some((store) => working.filter((other) => isLinked(store, other)).length > voters.length / 2);
}
