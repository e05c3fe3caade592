/** The order in which the dashboard shows masters, nodes and pods. */
import { nodesShownMax } from './limits.ts';
import type { NodeView } from './messages.ts';

interface Named {
  readonly name: string;
}

/** Puts shorter names first, so that `node-9` precedes `node-10`. */
export function byName({ name: one }: Named, { name: other }: Named): number {
  return one.length - other.length || (one < other ? -1 : Number(one > other));
}

/** If all nodes are shown, each keeps its place whatever happens to it. Otherwise, those with problems come first. */
export function orderNodes<Node extends Pick<NodeView, 'name' | 'ready' | 'outage'>>(
  nodes: readonly Node[],
): readonly Node[] {
  const rank = ({ ready, outage }: Node): number => Number(nodes.length > nodesShownMax && ready && outage === null);
  return nodes.toSorted((one, other) => rank(one) - rank(other) || byName(one, other));
}
