/**
 * Saves messages during a stream of writes, because each message wakes a thread, and each append also costs a sync. A
 * follower gets the first appends of a tick at once, and the rest together at the next tick. Nothing is deferred that
 * somebody waits for: entries go at once to the followers that complete a quorum, and everything goes at once to a
 * follower that has forwarded requests. If a member of the quorum stalls, another follower overtakes it at the next
 * tick, and takes its place. Deviates from etcd-io/raft, which sends each entry and each commit to all followers.
 */
import { noReplica, type ReplicaId } from './message.ts';
import type { Progress } from './progress.ts';
import { quorumValue } from './quorum.ts';
import type { RaftState } from './state.ts';

/** An append and its commit, so that a single write is never deferred. */
const immediateAppends = 2;
/** For so many ticks after a follower has forwarded a request, nothing for it is deferred. */
const waitingTicks = 2;

/** Notes that `peer` has forwarded a request, and now waits for a commit. */
export function noteForwarded(state: RaftState, peer: ReplicaId): void {
  const progress = state.progress.get(peer);
  if (progress === undefined) return;
  progress.forwardedTick = state.tick;
  state.broadcastDue ||= state.hasDeferred;
}

/** Counts an append to a follower. */
export function noteSent({ tick }: RaftState, progress: Progress): void {
  progress.sentInTick = progress.sentTick === tick ? progress.sentInTick + 1 : 1;
  progress.sentTick = tick;
}

/** Returns whether messages to this follower can wait for the next tick, unless a quorum needs it. */
export function canDefer(state: RaftState, progress: Progress): boolean {
  if (state.timing.defersToTick !== true) return false;
  if (progress.sentTick !== state.tick || progress.sentInTick < immediateAppends) return false;
  return progress.state === 'replicate' && state.transferee === noReplica && !isWaiting(state, progress);
}

/**
 * Returns whether a quorum needs `peer`, because the leader and the followers that rank before it are too few. The
 * followers with the longest acknowledged log rank first, and the ID decides between equal ones.
 */
export function isNeeded(state: RaftState, peer: ReplicaId, own: Progress): boolean {
  const ranksBefore = (voter: ReplicaId): boolean => {
    const other = state.progress.get(voter);
    if (voter === state.id) return true;
    if (voter === peer || other?.state !== 'replicate') return false;
    return other.match === own.match ? isWaiting(state, other) || voter < peer : other.match > own.match;
  };
  return quorumValue(state.membership, (voter) => Number(ranksBefore(voter))) === 0;
}

function isWaiting({ tick }: RaftState, { forwardedTick }: Progress): boolean {
  return tick - forwardedTick < waitingTicks;
}
