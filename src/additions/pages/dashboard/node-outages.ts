/**
 * Finds the nodes that are down or paused, for the dashboard. It reads the injected faults and sends no message to an
 * actor, so it is fast for thousands of nodes.
 */
import type { ClusterView } from '../../../cluster/inspection.ts';
import type { NodeOutage } from './core/messages.ts';

export function nodeOutages(nodes: readonly string[], cluster: ClusterView): ReadonlyMap<string, NodeOutage> {
  const { faults } = cluster;
  const stopped = nodes.filter((name) => cluster.hasActor(`${name}/kubelet`) && !faults.isRunning(name));
  return new Map(stopped.map((name) => [name, faults.downParts(name).length > 0 ? 'down' : 'paused']));
}
