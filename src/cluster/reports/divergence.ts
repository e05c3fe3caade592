/** Describes a difference between the states of replicas, for the status of a cluster. */
import { findDivergence } from '../../store/replica/corruption-check.ts';
import type { StoreStatus } from '../../store/replica/store-request.ts';

export interface DivergenceReport {
  readonly masters: readonly string[];
  readonly trouble: string;
  readonly advice: string;
}

/** Returns null if all replicas agree. `cluster` is the name of the cluster. */
export function reportDivergence(
  stores: readonly (StoreStatus & { readonly name: string })[],
  cluster: string,
): DivergenceReport | null {
  const found = findDivergence(stores);
  if (found === null) return null;
  const masters = stores.filter(({ id }) => found.suspects.includes(id)).map(({ name }) => name);
  const names = masters.join(', ');
  const others = found.hasMajority ? 'those of the majority' : 'each other';
  const compare = `threemaster recover --name ${cluster} --dry-run --survivor MASTER`;
  const remedy = found.hasMajority
    ? `If the majority is right, replace ${names} with remove-master and add-master`
    : 'Then run it without --dry-run for the master whose data you keep';
  return {
    masters,
    trouble: `the store is corrupt: the data of ${names} differ from ${others} (hash at entry ${found.index})`,
    advice: `To see which keys differ: ${compare}. ${remedy}.`,
  };
}
