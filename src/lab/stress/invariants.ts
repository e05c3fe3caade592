/** The invariants of a stress run: the built-in ones, and those of the user. */
import { merge } from 'rxjs';
import type { Cluster } from '../../cluster/cluster.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { oneLeaderATerm } from '../checks/core/invariants/built-in.ts';
import { each, type Invariant, never } from '../checks/core/invariants/operators.ts';
import { leaderClaims$ } from '../checks/invariants/streams.ts';
import type { InvariantWatch, Violation } from '../checks/invariants/watch-invariants.ts';
import { attempt } from '../common/attempt.ts';
import { sourceOf } from '../user-code/user-lines.ts';
import { isCrashOfCluster } from './actor-crashes.ts';
import { gapsOf } from './core/evidence/rule.ts';
import { namesIn } from './core/names.ts';
import { type CheckResult, type Finding, findingOf, notApplied, unknownFinding } from './core/verdict.ts';
import type { StressOptions } from './options.ts';

type Invariants = Readonly<Record<string, Invariant>>;

const builtInNames = { leaders: 'one leader a term', crashes: 'nothing crashes by itself' };

/** Throws ClusterOptionsError if the function of the user returns nothing. */
export function invariantsOf(cluster: Cluster, options: StressOptions): Invariants {
  const own = options.invariants === undefined ? {} : options.invariants(cluster);
  if (own === undefined || own instanceof Promise)
    throw new ClusterOptionsError(
      'invariants must return an object of invariants, as in (cluster) => ({ name: always(...) })',
    );
  return {
    [builtInNames.leaders]: each(leaderClaims$(cluster), oneLeaderATerm()),
    [builtInNames.crashes]: never(merge(cluster.events$, cluster.inspection.logs$), (item) =>
      isCrashOfCluster(cluster.inspection, item),
    ),
    ...own,
  };
}

/** Ends the watch. */
export async function judgeInvariants(invariants: Invariants, watch: InvariantWatch): Promise<readonly CheckResult[]> {
  const watched = await attempt(() => watch.violations());
  return Object.keys(invariants).flatMap((name): readonly CheckResult[] => {
    if (watched.type !== 'done') return [unknownFinding('cluster', name, watched.error.message)];
    const violations = watched.value.filter(({ invariant }) => invariant === name);
    const finding = invariantFinding(name, violations, invariants);
    const unused = watch.unused.get(name);
    if (unused === undefined || violations.length > 0 || Object.values(builtInNames).includes(name)) return [finding];
    return unused.isVacuous
      ? gapsOf('check', `invariant ${name}`, [unused.reason])
      : [finding, notApplied('cluster', name, unused.reason)];
  });
}

export function invariantFinding(name: string, violations: readonly Violation[], invariants: Invariants): Finding {
  const texts = violations.map(({ text }) => text);
  // This reads a file, which can be a large bundle.
  const source = violations.length === 0 ? undefined : sourceOf(invariants[name]);
  const seen = violations.map(({ atMs, item }) => ({ atMs, names: namesIn(item), source }));
  return { ...findingOf('cluster', name, texts), ...(seen.length === 0 ? {} : { seen }) };
}
