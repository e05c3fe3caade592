/**
 * Reads and compares the on-disk logs of stopped store replicas, for example to choose the one to recover from after
 * the quorum is lost. It changes no file.
 */
import { must } from '../../base/assert.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { everyKey } from '../mvcc/key-range.ts';
import type { KeyValue } from '../mvcc/key-value.ts';
import { changeMembership } from '../raft/membership.ts';
import { decodeMembershipChange } from '../raft/membership-change.ts';
import type { Membership, ReplicaId } from '../raft/message.ts';
import { type Backup } from './backup.ts';
import { readDirectory, snapshotFile } from './disk-plan.ts';
import { type LogOwner, type ReplayedLog, replayLog } from './log-replay.ts';
import { areMajority } from './member-plan.ts';
import { decideStart } from './replica-start.ts';
import { decodeSegmentLengths, isRolledBack, segmentLengthsFile, watermarkFile } from './segment-lengths.ts';
import { StateMachine } from './state-machine.ts';
import { importState } from './state-snapshot.ts';

export interface SurvivingLog {
  readonly log: ReplayedLog;
  readonly replica: ReplicaId;
  /** The file of the state at the beginning of the log, or null for an empty store. */
  readonly state: Uint8Array | null;
  /**
   * The directory was replaced by an older copy. Its data is valid, but the replica has forgotten later votes and
   * acknowledgements.
   */
  readonly isRolledBack: boolean;
}

/** Returns the log in the files of a replica, or the reason why they have none that can be used. */
export function readSurvivingLog(owner: LogOwner, files: ReadonlyMap<string, Uint8Array>): SurvivingLog | string {
  const segments = readDirectory([...files.keys()]).segments.map(({ file, sequence }) => ({
    sequence,
    bytes: must(files.get(file), 'a listed file'),
  }));
  const lengths = decodeSegmentLengths(files.get(segmentLengthsFile) ?? null);
  const decision = decideStart(replayLog(owner, segments, lengths), { type: 'resume' });
  if (decision.type === 'refused') return decision.reason;
  if (decision.type !== 'replay' || decision.log.snapshot.index === 0) return 'it has not received the data yet';
  const { log, needsFile } = decision;
  const state = needsFile ? (files.get(snapshotFile(log.snapshot)) ?? emptyBytes) : null;
  if (state !== null && importState(log.snapshot, [state]) === null) return 'its snapshot is lost or damaged';
  const watermark = decodeSegmentLengths(files.get(watermarkFile(owner.replica)) ?? null);
  return { log, replica: owner.replica, state, isRolledBack: isRolledBack(log.segments, watermark) };
}

/** Returns whether a log is more up to date than another one, by the rule of Raft's elections. */
export function isNewer({ log: one }: SurvivingLog, { log: other }: SurvivingLog): boolean {
  const last = one.entries.at(-1) ?? one.snapshot;
  const otherLast = other.entries.at(-1) ?? other.snapshot;
  return last.term === otherLast.term ? last.index > otherLast.index : last.term > otherLast.term;
}

/** Returns the most up to date of at least one log. Of equal ones, it is the first. */
export function newestLog(logs: readonly SurvivingLog[]): SurvivingLog {
  return logs.reduce((newest, log) => (isNewer(log, newest) ? log : newest));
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

/**
 * Returns the replicas that lack an entry which another one knows to be committed, if they are a majority. Raft never
 * leaves such logs, so some of them are older copies. Together they could elect a leader without that entry.
 */
export function forgetfulMajority(logs: readonly SurvivingLog[]): readonly ReplicaId[] {
  for (const witness of logs) {
    const lacking = logs.filter((log) => lacksCommitOf(log, witness)).map(({ replica }) => replica);
    if (areMajority(lacking, committedMembership(witness))) return lacking;
  }
  return [];
}

/** Returns whether a log lacks the last entry that `witness` knows to be committed. */
export function lacksCommitOf({ log }: SurvivingLog, witness: SurvivingLog): boolean {
  const { commit } = witness.log.hardState;
  return commit > log.snapshot.index && termAt(log, commit) !== termAt(witness.log, commit);
}

function termAt({ snapshot, entries }: ReplayedLog, index: number): number | undefined {
  return index === snapshot.index ? snapshot.term : entries[index - snapshot.index - 1]?.term;
}

/** Returns a new state machine with the state at the beginning of the log. */
export function initialState({ log, state }: SurvivingLog, formerQuotaBytes: number | undefined): StateMachine {
  const machine = new StateMachine(formerQuotaBytes);
  if (state !== null) must(importState(log.snapshot, [state]), 'the snapshot was checked').install(machine);
  return machine;
}

/** Applies all entries, committed or not, and returns the keys and leases. */
export function finalState(surviving: SurvivingLog, formerQuotaBytes: number | undefined): Backup {
  const machine = initialState(surviving, formerQuotaBytes);
  for (const { type, data } of surviving.log.entries) if (type !== 'membership' && data.length > 0) machine.apply(data);
  const { keyspace, leases, revision } = machine.mvcc;
  const keyValues: KeyValue[] = [];
  keyspace.scan(everyKey, null, (keyValue) => keyValues.push(keyValue) > 0);
  return { revision, keyValues, leases: leases.all() };
}
