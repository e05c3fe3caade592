/**
 * Describes the bugs that `threemaster lab score` can plant in a cluster to test the lab's checks, each with a link to
 * a report of such a bug in a real system.
 */
import type { BugName } from '../../../base/bugs.ts';

export interface KnownBug {
  readonly effect: string;
  /** A report of such a bug. */
  readonly report: string;
}

export const knownBugs: Readonly<Record<BugName, KnownBug>> = {
  'stale-follower': {
    effect: 'a store follower serves reads from its local state',
    report: 'https://github.com/etcd-io/etcd/issues/741',
  },
  'stale-api': {
    effect: 'an API server serves reads from a stale cache',
    report: 'https://github.com/kubernetes/kubernetes/issues/59848',
  },
  'own-writes': {
    effect: 'a controller decides before it sees its own writes',
    report: 'https://github.com/kubernetes/kubernetes/issues/129795',
  },
  'stuck-lease': {
    effect: 'the lease of a dead leader never expires',
    report: 'https://github.com/etcd-io/etcd/issues/9888',
  },
  'early-lease': {
    effect: 'a lease expires although it was renewed',
    report: 'https://github.com/etcd-io/etcd/issues/15247',
  },
  'no-fence': {
    effect: 'a write goes through after its lock was lost',
    report: 'https://github.com/etcd-io/etcd/issues/11457',
  },
  'two-leaders': {
    effect: 'a replica votes twice in one term',
    report: 'https://github.com/camunda/camunda/issues/5356',
  },
  'lost-event': {
    effect: 'a watch misses an event',
    report: 'https://github.com/etcd-io/etcd/issues/18089',
  },
  'unseen-deletion': {
    effect: 'a watch shows a deletion as an update',
    report: 'https://github.com/kubernetes/kubernetes/issues/115658',
  },
  'early-answer': {
    effect: 'a write is acknowledged before a majority has it',
    report: 'https://github.com/etcd-io/etcd/issues/14370',
  },
  'lost-update': {
    effect: 'an update overwrites another one that it has not seen',
    report: 'https://github.com/kubernetes/kubernetes/issues/4982',
  },
  'old-owner': {
    effect: 'the garbage collector keeps objects whose owner is gone',
    report: 'https://github.com/kubernetes/kubernetes/issues/98040',
  },
};
