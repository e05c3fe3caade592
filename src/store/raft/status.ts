/** The status of a node, for people, metrics and tests. It is plain data, and does not change with the node. */
import type { LogIndex, Membership, ReplicaId, Term } from './message.ts';
import type { ProgressState } from './progress.ts';
import type { Role } from './ready.ts';
import type { RaftState } from './state.ts';
import { electionWait } from './tick.ts';

interface PeerStatus {
  readonly replica: ReplicaId;
  readonly match: LogIndex;
  readonly next: LogIndex;
  readonly state: ProgressState;
  readonly recentActive: boolean;
  readonly paused: boolean;
  readonly inflightMessages: number;
}

export interface RaftStatus {
  readonly id: ReplicaId;
  readonly role: Role;
  readonly term: Term;
  readonly votedFor: ReplicaId;
  readonly leader: ReplicaId;
  readonly commit: LogIndex;
  readonly applied: LogIndex;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** The last durable index on this replica. */
  readonly stableIndex: LogIndex;
  readonly membership: Membership;
  /** The voter to which the leadership is being transferred, or none. */
  readonly transferee: ReplicaId;
  /** All members including this replica, in ascending order. Empty on replicas that do not lead. */
  readonly progress: readonly PeerStatus[];
}

export function statusOf(state: RaftState): RaftStatus {
  const { log } = state;
  const progress: PeerStatus[] = [];
  for (const [replica, peer] of state.progress) {
    const { match, next, recentActive } = peer;
    const inflightMessages = peer.inflights.count;
    progress.push({ replica, match, next, state: peer.state, recentActive, paused: peer.isPaused(), inflightMessages });
  }
  return {
    id: state.id,
    role: state.role,
    term: state.term,
    votedFor: state.votedFor,
    leader: state.leader,
    commit: log.committed,
    applied: log.applied,
    firstIndex: log.firstIndex,
    lastIndex: log.lastIndex,
    stableIndex: log.marks.stable,
    membership: state.membership,
    transferee: state.transferee,
    progress: progress.sort((left, right) => left.replica - right.replica),
  };
}

/** What a visualization needs besides the status. `termAt` reads the live log. */
export interface RaftInspection extends RaftStatus {
  /** The votes or pre-votes that the current campaign has won. */
  readonly votes: number;
  /** The length of the election timeout, and the tick at which it ends. */
  readonly timeoutTicks: number;
  readonly dueTick: number;
  termAt(index: number): Term | null;
}

export function inspectionOf(state: RaftState): RaftInspection {
  const timeoutTicks = electionWait(state);
  return {
    votes: [...state.votes.values()].filter(Boolean).length,
    timeoutTicks,
    dueTick: state.tick - state.electionElapsed + timeoutTicks,
    termAt: (index) => state.log.termAt(index as LogIndex),
    ...statusOf(state),
  };
}
