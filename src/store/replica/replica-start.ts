/**
 * Decides how a replica can start. A replica that existed before must never start without its log: it could vote twice
 * in a term, or lose an acknowledged entry. If the log is lost or damaged, the start is refused, and the replica must
 * join as a new member.
 */
import { must } from '../../base/assert.ts';
import { emptyStart, foundingStart, type RaftStart } from '../raft/bootstrap.ts';
import type { Membership, SnapshotMetadata } from '../raft/message.ts';
import { hasFile, segmentFile } from './disk-plan.ts';
import type { ReplayedLog, ReplayOutcome } from './log-replay.ts';
import type { StateImport } from './state-snapshot.ts';

/** The kind of start that the host intends. `resume` means that the replica existed before. */
export type StartIntent =
  { readonly type: 'found'; readonly membership: Membership } | { readonly type: 'join' } | { readonly type: 'resume' };

/** `state` is the content of the snapshot file that the log refers to, or null for an empty store. */
export type ReplicaStart =
  | { readonly type: 'found'; readonly membership: Membership }
  | { readonly type: 'join' }
  | { readonly type: 'replayed'; readonly log: ReplayedLog; readonly state: StateImport | null };

export type StartDecision =
  | { readonly type: 'found'; readonly membership: Membership }
  | { readonly type: 'join' }
  /** Read the file of this snapshot, if it has one, and start from the log. */
  | { readonly type: 'replay'; readonly log: ReplayedLog; readonly needsFile: boolean }
  | Refusal;

/** The reason why a replica must not start. */
export interface Refusal {
  readonly type: 'refused';
  /** The damaged file in the folder of the replica, or null if all files are lost. */
  readonly file: string | null;
  readonly reason: string;
  /** The data with which a single replica could continue, or null. */
  readonly remains: Remains | null;
}

/** The data that is kept if the user of a single replica accepts the loss of the rest. */
export interface Remains {
  /** The last entry that is kept. */
  readonly keptIndex: number;
  /** The number of later entries that are known to have existed. */
  readonly lostEntries: number;
}

export const olderCopyReason = 'the folder is an older copy, which lacks later writes';

const lostLog: Refusal = {
  type: 'refused',
  file: null,
  reason: 'the log of an existing replica is lost',
  remains: null,
};

/** Decides how the replica starts. A log on disk is always used, whatever the host intends. */
export function decideStart(outcome: ReplayOutcome, intent: StartIntent): StartDecision {
  switch (outcome.type) {
    case 'replayed':
      return { type: 'replay', log: outcome, needsFile: hasFile(outcome.snapshot) };
    case 'corrupt':
      return {
        type: 'refused',
        file: segmentFile(outcome.sequence),
        reason: `the log is damaged at byte ${outcome.offset}: ${outcome.reason}`,
        remains: null,
      };
    case 'empty':
      return intent.type === 'resume' ? lostLog : intent;
  }
}

/** Returns the initial state of Raft, and the snapshot at the beginning of the log on disk. */
export function raftStart(start: ReplicaStart): RaftStart & { readonly base: SnapshotMetadata } {
  if (start.type === 'replayed') {
    const { snapshot, hardState, entries } = start.log;
    return {
      membership: snapshot.membership,
      hardState,
      log: { snapshot, entries },
      applied: snapshot.index,
      base: snapshot,
    };
  }
  const fresh = start.type === 'found' ? foundingStart(start.membership) : emptyStart();
  return { ...fresh, base: { ...must(fresh.log.snapshot, 'a fresh log'), membership: fresh.membership } };
}
