/** The worker nodes of one machine as they are saved, and how the options of a later start change them. */

export interface ListedNode {
  /** The number in its name. */
  readonly index: number;
  /** Absent if the node belongs to no node group. */
  readonly group?: string;
}

export interface NodeList {
  /** The value that the option `nodes` had last. Absent if it is unknown. */
  readonly count?: number;
  readonly nodes: readonly ListedNode[];
  /** The number of the next node, so that a new node does not get the name of a removed one. */
  readonly next: number;
}

/** The numbers that the nodes of a machine can have. `end` is exclusive. */
export interface NodeNumbers {
  readonly first: number;
  readonly end: number;
}

export interface NodeOptions {
  /** The option `nodes`, or undefined if it was left out. */
  readonly count: number | undefined;
  readonly groups: readonly { readonly name: string; readonly max: number }[];
}

/** Returns the list with a new node at its end. Numbers are reused only when the machine has no others left. */
export function withNewNode(list: NodeList, { first, end }: NodeNumbers, group = ''): NodeList {
  let index = list.next;
  if (index >= end) {
    const used = new Set(list.nodes.map((node) => node.index));
    for (index = first; used.has(index);) index += 1;
  }
  const nodes = [...list.nodes, group === '' ? { index } : { index, group }];
  return { ...list, nodes, next: Math.max(list.next, index + 1) };
}

export function withoutNode(list: NodeList, index: number): NodeList {
  return { ...list, nodes: list.nodes.filter((node) => node.index !== index) };
}

/** Returns the number of nodes outside of node groups, which is what the option `nodes` counts. */
export function ungroupedCount({ nodes }: NodeList): number {
  return nodes.filter(({ group }) => group === undefined).length;
}

/**
 * Returns the nodes for a start. They are the saved ones, except that a `count` that differs from the last one resizes
 * the list, and that each group keeps only as many nodes as it may have now.
 */
export function nodesForStart(saved: NodeList, numbers: NodeNumbers, { count, groups }: NodeOptions): NodeList {
  const size = count === undefined || count === saved.count ? ungroupedCount(saved) : count;
  const room = new Map<string | undefined, number>([[undefined, size]]);
  for (const { name, max } of groups) room.set(name, max);
  const nodes = saved.nodes.filter(({ group }) => {
    const left = room.get(group) ?? 0;
    room.set(group, left - 1);
    return left > 0;
  });
  // A cluster that shrinks and grows again gets the same names back.
  const kept = new Set(nodes);
  const dropped = new Set(saved.nodes.filter((node) => !kept.has(node)).map(({ index }) => index));
  let { next } = saved;
  while (dropped.has(next - 1)) next -= 1;
  let list: NodeList = { ...saved, ...(count === undefined ? {} : { count }), nodes, next };
  for (let added = ungroupedCount(list); added < size; added += 1) list = withNewNode(list, numbers);
  return list;
}
