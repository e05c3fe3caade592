/**
 * NodeResourcesBalancedAllocation: prefers nodes on which, with the pod, the resources are used to a similar degree.
 * Models plugins/noderesources/balanced_allocation.go.
 */
import { scoreMax } from '../../limits.ts';
import type { NodeInfo } from '../../node-info.ts';
import type { ScorePlugin } from '../../plugin.ts';
import type { PodInfo } from '../../pod-info.ts';

export interface NodeResourcesBalancedAllocationArgs {
  /** Default: cpu and memory. Weights are ignored. */
  readonly resources?: readonly { readonly name: string; readonly weight?: number }[];
}

export function nodeResourcesBalancedAllocationWith(args: NodeResourcesBalancedAllocationArgs): ScorePlugin {
  const names = (args.resources ?? [{ name: 'cpu' }, { name: 'memory' }]).map(({ name }) => name);
  return {
    name: 'NodeResourcesBalancedAllocation',
    scorer(pod) {
      if (!names.some((name) => pod.requests.has(name))) return null;
      return { score: (node) => Math.floor((1 - deviation(usedShares(node, pod, names))) * scoreMax) };
    },
  };
}

function usedShares(node: NodeInfo, pod: PodInfo, names: readonly string[]): readonly number[] {
  const shares: number[] = [];
  for (const name of names) {
    const capacity = node.allocatable.get(name) ?? 0;
    const added = pod.requests.get(name) ?? 0;
    if (capacity === 0 || (added === 0 && name.includes('/'))) continue;
    shares.push(Math.min(1, ((node.requested.get(name) ?? 0) + added) / capacity));
  }
  return shares;
}

/**
 * Returns the standard deviation. Scores are rounded down, so a formula with other rounding errors gives other scores.
 */
function deviation(shares: readonly number[]): number {
  const [first = 0, second = first] = shares;
  if (shares.length <= 2) return Math.abs(first - second) / 2;
  const mean = shares.reduce((sum, share) => sum + share) / shares.length;
  return Math.sqrt(shares.reduce((sum, share) => sum + (share - mean) ** 2, 0) / shares.length);
}
