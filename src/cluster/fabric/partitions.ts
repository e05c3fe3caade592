/**
 * Turns the groups of a network partition into fault rules that drop all messages between them. `cluster.partition` and
 * fault plans use it.
 */
import { isWithin } from '../../runtime/actor/address.ts';
import type { FaultRule } from '../../runtime/host/faults/link-faults.ts';
import { ClusterOptionsError } from '../options/options.ts';

/**
 * The program that started the cluster. It can reach all members, also those that are cut off, so that it can observe
 * both sides.
 */
export const ownMember = 'main';

export interface PartitionOptions {
  /**
   * Drops only messages from a group to the groups after it in the list. If there is a single group, drops only the
   * messages that it sends.
   */
  readonly oneWay?: boolean;
}

/**
 * Returns rules that separate the members of different groups. Members that are in no group can reach all others. A
 * single group is separated from all other members, including those that join later.
 */
export function partitionRules(
  groups: readonly (readonly string[])[],
  { oneWay = false }: PartitionOptions = {},
): FaultRule[] {
  const [single, ...others] = groups;
  if (single === undefined) return [];
  if (others.length === 0) return isolationRules(single, oneWay);
  return groups.flatMap((group, index) =>
    groups.flatMap((other, otherIndex) =>
      index === otherIndex || (oneWay && index > otherIndex)
        ? []
        : group.flatMap((from) => other.map((to): FaultRule => ({ from, to, drop: 1 }))),
    ),
  );
}

function isolationRules(group: readonly string[], oneWay: boolean): FaultRule[] {
  const except = [...group, ownMember];
  return group.flatMap((name): FaultRule[] => [
    { from: name, to: '*', except, drop: 1 },
    ...(oneWay ? [] : [{ from: '*', to: name, except, drop: 1 }]),
  ]);
}

/** Throws ClusterOptionsError if a member, or a part of it, is in two groups. */
export function checkGroups(groups: readonly (readonly string[])[]): void {
  groups.forEach((group, index) => {
    const others = groups.slice(index + 1).flat();
    for (const name of group) {
      const twin = others.find((other) => isWithin(name, other) || isWithin(other, name));
      if (twin === undefined) continue;
      const found = twin === name ? `${name} is in two groups` : `${name} and ${twin} are in different groups`;
      throw new ClusterOptionsError(`${found}: a member cannot be partitioned from itself`);
    }
  });
}
