/**
 * Encodes a board (the dashboard's view of the masters, nodes and pods) for the way from the server to the open pages,
 * as JSON strings by key; see BoardChange. Each page gets the difference between the strings that it has and the
 * current ones. So nothing is queued for a slow page, which just skips intermediate states.
 */
import { byName, orderNodes } from './member-order.ts';
import type { BoardChange, BoardView, ClusterView, MasterView, NodeView } from './messages.ts';

export type BoardTexts = ReadonlyMap<string, string>;

/** Returns a function that encodes a board. It encodes only the nodes that it has not seen before. */
export function boardEncoder(): (board: BoardView) => BoardTexts {
  const known = new WeakMap<NodeView, readonly [string, string]>();
  const entryOf = (node: NodeView): readonly [string, string] => {
    const entry = known.get(node) ?? [`node/${node.name}`, JSON.stringify(node)];
    known.set(node, entry);
    return entry;
  };
  return ({ nowMs, cluster, masters, nodes }) =>
    new Map([
      ['now', JSON.stringify(nowMs)],
      ['cluster', JSON.stringify(cluster)],
      ...masters.map((master) => [`master/${master.name}`, JSON.stringify(master)] as const),
      ...nodes.map(entryOf),
    ]);
}

/** Returns the BoardChange from `before` to `after` as JSON, or null if they are equal. */
export function changeBetween(before: BoardTexts, after: BoardTexts): string | null {
  const set = [...after].filter(([key, text]) => before.get(key) !== text);
  const gone = [...before.keys()].filter((key) => !after.has(key));
  if (set.length + gone.length === 0) return null;
  return `{"set":{${set.map(([key, text]) => `${JSON.stringify(key)}:${text}`).join(',')}},"gone":${JSON.stringify(gone)}}`;
}

/** Returns a function that takes the changes of one connection in their order, and returns the board after each. */
export function boardDecoder(): (change: BoardChange) => BoardView {
  const entries = new Map<string, unknown>();
  const below = (prefix: string): readonly unknown[] =>
    [...entries].flatMap(([key, value]) => (key.startsWith(prefix) ? [value] : []));
  return ({ set, gone }) => {
    for (const [key, value] of Object.entries(set)) entries.set(key, value);
    for (const key of gone) entries.delete(key);
    return {
      nowMs: entries.get('now') as number,
      cluster: entries.get('cluster') as ClusterView,
      masters: (below('master/') as readonly MasterView[]).toSorted(byName),
      nodes: orderNodes(below('node/') as readonly NodeView[]),
    };
  };
}
