/**
 * Assigns each node a /24 for its pods: the next free one after the last that was assigned.
 * Models kubernetes pkg/controller/nodeipam.
 */

import { defaultPodNetwork, podNetworksOf } from '../../../base/pod-network.ts';
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Cache } from '../controller.ts';
import type { NodeMemory } from './memory.ts';

const rangesPerNetwork = 256;

/** The index of nodes by their range. */
export const rangeIndex = 'range';

/**
 * Returns the pod CIDR for a node without one, and remembers it; null when none is free. `network` is the first two
 * octets of pod addresses, such as `10.244`.
 */
export function allocateRange(
  node: Node,
  nodes: Cache<Node>,
  memory: NodeMemory,
  network: string = defaultPodNetwork,
): string | null {
  const known = memory.rangeOf(nameOf(node));
  if (known !== undefined && nodes.count(rangeIndex, known) === 0) return known;
  const networks = podNetworksOf(network);
  const count = networks.length * rangesPerNetwork;
  for (let tried = 0; tried < count; tried += 1) {
    const index = memory.nextRange;
    memory.nextRange = (index + 1) % count;
    const range = `${networks[Math.floor(index / rangesPerNetwork)]}.${index % rangesPerNetwork}.0/24`;
    if (nodes.count(rangeIndex, range) > 0 || nodes.get(memory.holderOf(range) ?? '') !== undefined) continue;
    memory.noteRange(nameOf(node), range);
    return range;
  }
  return null;
}
