/**
 * Disaster recovery after the store has lost its quorum: computes the data for a new cluster from the log of one
 * surviving replica. It follows etcd's `--force-new-cluster`, but also keeps entries that are not known to be
 * committed, because a follower learns of a commit only after the client was acknowledged.
 */
import { assert, must } from '../../base/assert.ts';
import { equalBytes } from '../../base/bytes.ts';
import type { KeyValue, Revision } from '../mvcc/key-value.ts';
import type { Term } from '../raft/message.ts';
import type { Backup } from './backup.ts';
import { type InheritedState, revisionBump } from './bootstrap-log.ts';
import { finalState, isNewer, lacksCommitOf, type SurvivingLog } from './surviving-log.ts';

export interface RecoveredState {
  readonly state: InheritedState;
  /** The last revision of the survivor. */
  readonly keptRevision: Revision;
  /** The keys that other logs have created, changed or deleted beyond the survivor's, in ascending order. */
  readonly lostKeys: readonly string[];
}

/** `logs` are all logs that can be read, including that of the survivor. */
export function recoverState(
  survivor: SurvivingLog,
  logs: readonly SurvivingLog[],
  formerQuotaBytes: number | undefined,
): RecoveredState {
  assert(logs.includes(survivor), 'the survivor has a log', { replica: survivor.replica });
  const kept = finalState(survivor, formerQuotaBytes);
  const rivals = logs.filter((log) => log !== survivor && (!isNewer(survivor, log) || lacksCommitOf(survivor, log)));
  // Each recovery raises the revision by `revisionBump`. A log from before an earlier recovery is skipped, because that
  // recovery has already reported its losses.
  const jumpsTo = (other: Backup): number => Math.round((other.revision - kept.revision) / revisionBump);
  const others = rivals.map((log) => finalState(log, formerQuotaBytes)).filter((other) => jumpsTo(other) >= 0);
  const jumps = Math.max(0, ...others.map(jumpsTo));
  const revision = (kept.revision + jumps * revisionBump) as Revision;
  const term = Math.max(...logs.map(({ log }) => log.hardState.term)) as Term;
  return {
    state: { revision, term, leases: kept.leases, keyValues: renumber(kept.keyValues, revision + revisionBump) },
    keptRevision: kept.revision,
    lostKeys: [...new Set(others.flatMap((other) => differingKeys(kept, other)))].sort(),
  };
}

/**
 * Renumbers the modRevisions, in order, to lie just below `first`, the first revision of the new cluster. Otherwise a
 * client that has cached a later, lost version of a key would ignore the surviving one as stale.
 */
function renumber(keyValues: readonly KeyValue[], first: number): readonly KeyValue[] {
  const descending = [...new Set(keyValues.map(({ modRevision }) => modRevision))].sort((left, right) => right - left);
  const moved = new Map(descending.map((revision, rank) => [revision, (first - 1 - rank) as Revision]));
  return keyValues.map((keyValue) => ({ ...keyValue, modRevision: must(moved.get(keyValue.modRevision), 'a rank') }));
}

function differingKeys(one: Backup, other: Backup): readonly string[] {
  const unmatched = new Map(one.keyValues.map((keyValue) => [keyValue.key, keyValue]));
  for (const keyValue of other.keyValues) {
    const own = unmatched.get(keyValue.key);
    if (own?.lease === keyValue.lease && equalBytes(own.value, keyValue.value)) unmatched.delete(keyValue.key);
    else unmatched.set(keyValue.key, keyValue);
  }
  return [...unmatched.keys()];
}
