/**
 * NodeResourcesBalancedAllocation: prefers nodes on which, with the pod, the resources are used to a similar degree.
 * Models plugins/noderesources/balanced_allocation.go.
 */
import { scoreMax } from '../../limits.ts';
import type { NodeInfo } from '../../node-info.ts';
import type { ScorePlugin } from '../../plugin.ts';

export interface NodeResourcesBalancedAllocationArgs {
  /** Default: cpu and memory. Weights are ignored. */
  readonly resources?: readonly { readonly name: string; readonly weight?: number }[];
}

interface Wanted {
  readonly name: string;
  readonly added: number;
}

export function nodeResourcesBalancedAllocationWith(args: NodeResourcesBalancedAllocationArgs): ScorePlugin {
  const names = (args.resources ?? [{ name: 'cpu' }, { name: 'memory' }]).map(({ name }) => name);
  return {
    name: 'NodeResourcesBalancedAllocation',
    scorer(pod) {
      if (!names.some((name) => pod.requests.has(name))) return null;
      const wanted = names
        .map((name) => ({ name, added: pod.requests.get(name) ?? 0 }))
        .filter(({ name, added }) => added > 0 || !name.includes('/'));
      const shares = new Float64Array(wanted.length);
      return { score: (node) => Math.floor((1 - deviation(shares, writeShares(shares, node, wanted))) * scoreMax) };
    },
  };
}

/** Writes the used share of each resource that the node has, and returns their number. All nodes use one array. */
function writeShares(shares: Float64Array, node: NodeInfo, wanted: readonly Wanted[]): number {
  let count = 0;
  for (const { name, added } of wanted) {
    const capacity = node.allocatable.get(name) ?? 0;
    if (capacity === 0) continue;
    shares[count] = Math.min(1, ((node.requested.get(name) ?? 0) + added) / capacity);
    count += 1;
  }
  return count;
}

/**
 * Returns the standard deviation of the first shares. Scores are rounded down, so a formula with other rounding errors
 * gives other scores.
 */
function deviation(shares: Float64Array, count: number): number {
  if (count < 2) return 0;
  if (count === 2) return Math.abs((shares[0] as number) - (shares[1] as number)) / 2;
  const used = shares.subarray(0, count);
  const mean = used.reduce((sum, share) => sum + share) / count;
  return Math.sqrt(used.reduce((sum, share) => sum + (share - mean) ** 2, 0) / count);
}
