/**
 * Assigns each node a /24 for its pods: the lowest free one of the pod network, which is a /14.
 * Models kubernetes pkg/controller/nodeipam.
 */

import { assert } from '../../../base/assert.ts';
import { defaultPodNetwork } from '../../../base/pod-network.ts';
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Cache } from '../controller.ts';
import type { NodeMemory } from './memory.ts';

const rangesMax = 1024;

/**
 * Returns the range for a node without one, and remembers it; null when none is free. `network` is the first two parts
 * of its addresses.
 */
export function allocateRange(
  node: Node,
  nodes: Cache<Node>,
  memory: NodeMemory,
  network: string = defaultPodNetwork,
): string | null {
  const [first = '', second = ''] = network.split('.');
  const known = memory.rangeOf(nameOf(node));
  if (known !== undefined) return known;
  const taken = new Set<string>();
  for (const { spec } of nodes.values()) if (spec.podCIDR !== undefined) taken.add(spec.podCIDR);
  for (const [name, range] of memory.ranges()) {
    if (nodes.get(name) === undefined) memory.forgetRange(name);
    else taken.add(range);
  }
  for (let index = 0; index < rangesMax; index += 1) {
    const block = Number(second) + (index >> 8);
    assert(block <= 255, 'the pod network is a /14', { network });
    const range = `${first}.${block}.${index & 0xff}.0/24`;
    if (taken.has(range)) continue;
    memory.noteRange(nameOf(node), range);
    return range;
  }
  return null;
}
