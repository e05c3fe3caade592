/** Invariants that hold in every cluster under any faults. */

import type { Cluster } from '../../../cluster/cluster.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { boundOnce, oneLeaderATerm, ordinalOnce, revisionsRise } from '../core/invariants/built-in.ts';
import { each, type Invariant } from '../core/invariants/operators.ts';
import { keys$ } from './feed.ts';
import { leaderClaims$, objects$ } from './streams.ts';

/**
 * Returns the built-in invariants by name. Watch them alone or together with your own.
 * @example const watch = watchInvariants(cluster, builtInInvariants(cluster));
 */
export function builtInInvariants(cluster: Cluster): Record<string, Invariant> {
  return {
    'one leader a term': each(leaderClaims$(cluster), oneLeaderATerm()),
    'no pod is bound twice': each(objects$<Pod>(cluster, 'pods'), boundOnce()),
    'an ordinal runs once': each(objects$<Pod>(cluster, 'pods'), ordinalOnce),
    'revisions rise': each(keys$(cluster, ''), revisionsRise()),
  };
}
