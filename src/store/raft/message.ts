/**
 * The values that Raft replicas exchange and store. They are plain data, because they are encoded for other threads and
 * for the disk. Names follow Ongaro's dissertation and etcd-io/raft.
 */
import type { Brand } from '../../base/brand.ts';

/**
 * Identifies a replica permanently. Ids are never reused, because a replica that has forgotten its vote could vote
 * twice.
 */
export type ReplicaId = Brand<number, 'ReplicaId'>;
export type Term = Brand<number, 'Term'>;
/** A position in the log. The first entry has index 1. */
export type LogIndex = Brand<number, 'LogIndex'>;

export const noReplica = 0 as ReplicaId;

/**
 * `command` has the bytes of the layer above, or no bytes for the first entry of a new leader. `membership` has an
 * encoded change.
 */
export type EntryType = 'command' | 'membership';

export interface Entry {
  readonly term: Term;
  readonly index: LogIndex;
  readonly type: EntryType;
  readonly data: Uint8Array;
}

/**
 * The state that must be durable before any message that depends on it is sent. The commit index can be outdated,
 * because the leader sends it again. But it is written whenever entries are written. A replica that restarts with the
 * entry of a membership change must know that the change before it is committed. Otherwise it could campaign with an
 * outdated membership and win.
 */
export interface HardState {
  readonly term: Term;
  readonly votedFor: ReplicaId;
  readonly commit: LogIndex;
}

/**
 * The members at one log position. It has the fields of etcd's ConfState. Members change one at a time, so those of a
 * joint configuration are never set: `votersOutgoing`, `learnersNext` and `autoLeave`.
 */
export interface Membership {
  readonly voters: readonly ReplicaId[];
  readonly votersOutgoing: readonly ReplicaId[];
  readonly learners: readonly ReplicaId[];
  readonly learnersNext: readonly ReplicaId[];
  readonly autoLeave: boolean;
}

export interface SnapshotMetadata {
  readonly index: LogIndex;
  readonly term: Term;
  readonly membership: Membership;
}

/**
 * A snapshot message has only metadata. The layer above transfers the state, and passes the message to `step` when the
 * state has arrived.
 */
interface Envelope {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  readonly term: Term;
}

export type Message = Envelope &
  (
    | {
        readonly type: 'preVote' | 'vote';
        readonly lastIndex: LogIndex;
        readonly lastTerm: Term;
        readonly transfer: boolean;
      }
    | {
        readonly type: 'preVoteReply' | 'voteReply';
        readonly granted: boolean;
        /** The commit index of the sender. It is valid in any term, and can be higher than the candidate's. */
        readonly commit: LogIndex;
        readonly commitTerm: Term;
      }
    | {
        readonly type: 'append';
        readonly previousIndex: LogIndex;
        readonly previousTerm: Term;
        readonly entries: readonly Entry[];
        readonly commit: LogIndex;
        /** The message only has a new commit index. The follower responds only if it refuses the append. */
        readonly isNotice?: true;
      }
    | { readonly type: 'appendReply'; readonly index: LogIndex; readonly rejection: AppendRejection | null }
    | { readonly type: 'heartbeat'; readonly commit: LogIndex; readonly readContext: number; readonly lateness: number }
    | { readonly type: 'heartbeatReply'; readonly readContext: number }
    | { readonly type: 'snapshot'; readonly snapshot: SnapshotMetadata }
    | { readonly type: 'timeoutNow' }
    | { readonly type: 'propose'; readonly entries: readonly ProposedEntry[] }
    | { readonly type: 'readIndex'; readonly contexts: readonly ReadContext[] }
    | { readonly type: 'readIndexReply'; readonly contexts: readonly ReadContext[]; readonly index: LogIndex }
    | { readonly type: 'transferLeader'; readonly target: ReplicaId }
  );

/** An entry without a place in the log yet. */
export interface ProposedEntry {
  readonly type: EntryType;
  readonly data: Uint8Array;
}

/**
 * The reason why an append was refused, and the last position at which the logs may be equal (fast back-off by term, as
 * in etcd-io/raft).
 */
export interface AppendRejection {
  readonly index: LogIndex;
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
}

/** Identifies a read-index request: the replica that asked, and its own number for the request. */
export interface ReadContext {
  readonly replica: ReplicaId;
  readonly id: number;
}
