/**
 * Builds the initial write-ahead log of a store replica in a new cluster, either empty or with restored data. The logs
 * of all founding replicas are written before any of them starts, so a replica that later finds no log must have lost
 * it.
 */
import { type KeyValue, noLease, type Revision } from '../mvcc/key-value.ts';
import type { LogIndex, Membership, Term } from '../raft/message.ts';
import { type Backup } from './backup.ts';
import { DiskPlan, type DiskWrite, snapshotFile } from './disk-plan.ts';
import type { LogOwner, SegmentFile } from './log-replay.ts';
import { wholeRecords } from './log-salvage.ts';
import { raftStart } from './replica-start.ts';
import { foreignState } from './state-snapshot.ts';

/** Returns the writes for the first segment of a founding replica. They must be durable before any replica starts. */
export function bootstrapLog(owner: LogOwner, membership: Membership): readonly DiskWrite[] {
  const { base: snapshot, hardState } = raftStart({ type: 'found', membership });
  const unused = { segmentBytesMax: 0, snapshotEveryEntries: 0, snapshotEveryBytes: 0 };
  return new DiskPlan({ ...owner, ...unused, segments: [], snapshot, hardState }).start();
}

/** The data with which a new cluster begins: a backup, or the state of a replica that survived the loss of quorum. */
export interface InheritedState extends Backup {
  /** The highest term of the former cluster, as far as it is known. */
  readonly term: Term;
}

/**
 * How far the revision of inherited data jumps. Clients may have seen later revisions of the former cluster. None of
 * these is used again, and all count as compacted, so that the clients list again.
 */
export const revisionBump = 1_000_000_000;

/** The index of the snapshot with the inherited data. Index 1 is an empty store. */
export const restoredIndex = 2 as LogIndex;

/** The only key that is written in the revision after the jump. */
export const markerKey = '/threemaster/restored';

/** Returns the writes for a founding replica of a cluster that begins with data from elsewhere. */
export function restoredLog(owner: LogOwner, membership: Membership, inherited: InheritedState): readonly DiskWrite[] {
  const { base, hardState } = raftStart({ type: 'found', membership });
  const index = restoredIndex;
  const term = Math.max(base.term, inherited.term) as Term;
  const snapshot = { ...base, index, term };
  const unused = { segmentBytesMax: 0, snapshotEveryEntries: 0, snapshotEveryBytes: 0 };
  const log = { ...owner, ...unused, segments: [], snapshot, hardState: { ...hardState, term, commit: index } };
  const revision = (inherited.revision + revisionBump) as Revision;
  const marker: KeyValue = {
    key: markerKey,
    value: new Uint8Array(0),
    createRevision: revision,
    modRevision: revision,
    version: 1,
    lease: noLease,
  };
  const keyValues = inherited.keyValues.filter(({ key }) => key !== markerKey);
  const state = foreignState(snapshot, { keyValues, leases: inherited.leases }, marker);
  return [{ type: 'replace', file: snapshotFile(snapshot), chunks: state }, ...new DiskPlan(log).start()];
}

/**
 * Returns the members in a log to which something was written after the cluster was founded, or null if nothing was.
 * Skips damaged parts.
 */
export function writtenMembership(owner: LogOwner, segments: readonly SegmentFile[]): Membership | null {
  let membership: Membership | null = null;
  let isWritten = false;
  for (const { record } of wholeRecords(owner, segments)) {
    if (record.type === 'snapshot') membership = record.snapshot.membership;
    isWritten ||= record.type === 'entry' || (record.type === 'snapshot' && record.snapshot.index > 1);
  }
  return isWritten ? membership : null;
}
