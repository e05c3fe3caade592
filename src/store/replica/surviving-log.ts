/**
 * Reads the files of a replica that has outlived the majority of its cluster, so that a new cluster can begin with its
 * data. Changes no file. Follows `--force-new-cluster` of etcd, but keeps the entries that are not known to be
 * committed: a follower learns of a commit only after the write was acknowledged.
 */
import { must } from '../../base/assert.ts';
import { everyKey } from '../mvcc/key-range.ts';
import type { KeyValue } from '../mvcc/key-value.ts';
import { changeMembership } from '../raft/membership.ts';
import { decodeMembershipChange } from '../raft/membership-change.ts';
import type { Membership } from '../raft/message.ts';
import type { InheritedState } from './bootstrap-log.ts';
import { readDirectory, snapshotFile } from './disk-plan.ts';
import { type LogOwner, type RecoveredLog, recoverLog } from './log-replay.ts';
import { decideStart } from './replica-start.ts';
import { decodeSegmentLengths, segmentLengthsFile } from './segment-lengths.ts';
import { StateMachine } from './state-machine.ts';
import { importState, type StateImport } from './state-snapshot.ts';

export interface SurvivingLog {
  readonly log: RecoveredLog;
  /** The state at the beginning of the log, or null for an empty store. */
  readonly state: StateImport | null;
}

/** Returns the log in the files of a replica, or the reason why they have none that can be used. */
export function readSurvivingLog(owner: LogOwner, files: ReadonlyMap<string, Uint8Array>): SurvivingLog | string {
  const segments = readDirectory([...files.keys()]).segments.map(({ file, sequence }) => ({
    sequence,
    bytes: must(files.get(file), 'a listed file'),
  }));
  const lengths = decodeSegmentLengths(files.get(segmentLengthsFile) ?? null);
  const decision = decideStart(recoverLog(owner, segments, lengths), { type: 'resume' });
  if (decision.type === 'refused') return decision.reason;
  if (decision.type !== 'recover' || decision.log.snapshot.index === 0) return 'it has not received the data yet';
  const { log, needsFile } = decision;
  if (!needsFile) return { log, state: null };
  const bytes = files.get(snapshotFile(log.snapshot));
  const state = bytes === undefined ? null : importState(log.snapshot, [bytes]);
  return state === null ? 'its snapshot is lost or damaged' : { log, state };
}

/** Returns whether a log is more up to date than another one, by the rule of Raft's elections. */
export function isNewer({ log: one }: SurvivingLog, { log: other }: SurvivingLog): boolean {
  const last = one.entries.at(-1) ?? one.snapshot;
  const otherLast = other.entries.at(-1) ?? other.snapshot;
  return last.term === otherLast.term ? last.index > otherLast.index : last.term > otherLast.term;
}

/** Returns the members after the last entry that is known to be committed. */
export function committedMembership({ log }: SurvivingLog): Membership {
  let { membership } = log.snapshot;
  for (const { type, index, data } of log.entries) {
    if (type !== 'membership' || index > log.hardState.commit) continue;
    const outcome = changeMembership(membership, decodeMembershipChange(data));
    if (outcome.type === 'changed') membership = outcome.membership;
  }
  return membership;
}

/** Applies all entries, and returns the keys and leases. Call it once for a log. */
export function finalState({ log, state }: SurvivingLog, quotaBytes: number): Omit<InheritedState, 'term'> {
  const machine = new StateMachine(quotaBytes);
  state?.install(machine);
  for (const { type, data } of log.entries) if (type !== 'membership' && data.length > 0) machine.apply(data);
  const { keyspace, leases, revision } = machine.mvcc;
  const keyValues: KeyValue[] = [];
  keyspace.scan(everyKey, null, (keyValue) => keyValues.push(keyValue) > 0);
  return { revision, keyValues, leases: leases.all() };
}
