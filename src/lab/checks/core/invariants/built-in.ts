/**
 * The logic of the invariants that must hold in every cluster under any faults, for `builtInInvariants` and the checks
 * of workloads. A checker is called with each item of a stream, remembers what it has seen, and returns a violation or
 * null, as the function `each` of `operators.ts` expects.
 */
import type { Pod } from '../../../../kubernetes/kinds/pod/types.ts';

/** A report of a replica that it leads. */
export interface Leading {
  readonly leader: string;
  readonly term: number;
}

export interface PodChange {
  readonly type: 'put' | 'delete';
  /** For a deletion: the last state of the object. */
  readonly object: Pod;
}

/** The number of remembered terms and pods. Older ones cannot appear again. */
const rememberedMax = 10_000;

/** Checks that each term has one leader. Two leaders in one term could commit different entries. */
export function oneLeaderATerm(): (leading: Leading) => string | null {
  const leaders = new Memory<number, string>();
  return ({ leader, term }) => {
    const known = leaders.get(term) ?? leader;
    leaders.set(term, known);
    return known === leader ? null : `${known} and ${leader} are both leader in term ${term}`;
  };
}

/** Checks that a pod is bound only once, and never moves to another node. */
export function boundOnce(): (change: PodChange) => string | null {
  const nodes = new Memory<string, string>();
  return ({ type, object }) => {
    const { name = '', uid = '' } = object.metadata;
    if (type === 'delete') {
      nodes.delete(uid);
      return null;
    }
    const node = object.spec?.nodeName ?? '';
    const known = nodes.get(uid);
    if (node !== '') nodes.set(uid, node);
    return known === undefined || known === node ? null : `${name} was bound to ${known}, and now to '${node}'`;
  };
}

/**
 * Checks that a bound pod is removed from the API only after its node has reported that its containers have ended or
 * never started. So a name is free only when nothing runs under it. Each ordinal of a StatefulSet then has at most one
 * running pod, also during partitions.
 */
export function ordinalOnce({ type, object }: PodChange): string | null {
  if (type === 'put' || (object.spec?.nodeName ?? '') === '') return null;
  const isRunning = object.status?.containerStatuses?.some(({ state }) => state?.running !== undefined) ?? false;
  return isRunning ? `${object.metadata.name} was removed while its containers ran` : null;
}

/** Checks that revisions never decrease. Changes of one transaction have the same revision. */
export function revisionsRise(): (change: { readonly revision: number }) => string | null {
  let last = 0;
  return ({ revision }) => {
    const before = last;
    last = revision;
    return revision >= before ? null : `revision ${revision} came after ${before}`;
  };
}

/** A map with a limited size, which drops its oldest entries. */
class Memory<Key, Value> extends Map<Key, Value> {
  override set(key: Key, value: Value): this {
    const [oldest] = this.size >= rememberedMax && !this.has(key) ? this.keys() : [];
    if (oldest !== undefined) this.delete(oldest);
    return super.set(key, value);
  }
}
