/** Claims that hold in every cluster under any faults. */

import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import { boundOnce, oneLeaderATerm, ordinalOnce, revisionsRise } from '../../../src/tools/lab/invariants/built-in.ts';
import { each, type Invariant } from '../../../src/tools/lab/invariants/operators.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { keys$ } from './feed.ts';
import { leaders$, objects$ } from './streams.ts';

/**
 * Returns the claims by name. Watch them alone or together with your own.
 * @example const watch = watchInvariants(cluster, builtInInvariants(cluster));
 */
export function builtInInvariants(cluster: Cluster): Record<string, Invariant> {
  return {
    'one leader a term': each(leaders$(cluster), oneLeaderATerm()),
    'no pod is bound twice': each(objects$<Pod>(cluster, 'pods'), boundOnce()),
    'an ordinal runs once': each(objects$<Pod>(cluster, 'pods'), ordinalOnce),
    'revisions rise': each(keys$(cluster, ''), revisionsRise()),
  };
}
