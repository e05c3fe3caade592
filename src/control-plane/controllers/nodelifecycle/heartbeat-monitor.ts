/**
 * Measures for the node lifecycle controller how long a node has been silent (without a new Lease renewal or status
 * heartbeat), and whether all nodes are. If all are silent, the cause is probably the control plane: it had no
 * majority, or its threads were stalled. Models kubernetes pkg/controller/nodelifecycle handleDisruption, for the case
 * in which it stops evictions because every zone is fully disrupted.
 */
import { nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import { findCondition } from '../../../kubernetes/kinds/condition.ts';
import type { Lease } from '../../../kubernetes/kinds/lease/strategy.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Cache, ReconcileContext } from '../controller.ts';
import type { NodeMemory } from './memory.ts';

export interface Signs {
  readonly nodes: Cache<Node>;
  readonly leaseOf: (node: string) => Lease | undefined;
}

type ReadContext = Pick<ReconcileContext<NodeMemory>, 'memory' | 'monotonicMs'>;

/** Returns how long the node has given no heartbeat, as far as this controller could have seen one. */
export function silenceOf(node: Node, { leaseOf }: Signs, { memory, monotonicMs }: ReadContext): number {
  const heartbeat = findCondition(node.status?.conditions, 'Ready')?.lastHeartbeatTime ?? '';
  const sign = `${uidOf(node)} ${leaseOf(nameOf(node))?.spec?.renewTime ?? ''} ${heartbeat}`;
  return memory.silenceMs(nameOf(node), sign, monotonicMs);
}

/** Tells whether no node is both ready and has reported within `recentMs`. Stops at the first that has. */
export function isFullDisruption(signs: Signs, moment: ReadContext, recentMs: number): boolean {
  for (const node of signs.nodes.values()) {
    const isReady = findCondition(node.status?.conditions, 'Ready')?.status === 'True';
    if (isReady && silenceOf(node, signs, moment) < recentMs) return false;
  }
  return true;
}
