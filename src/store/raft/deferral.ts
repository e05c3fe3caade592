/**
 * Saves messages during a stream of writes, because each message wakes a thread. A follower hears of the first commit
 * of a tick at once. It hears of later ones with the next entry, or else at the next tick, so its watches can be that
 * much behind. A follower that has forwarded requests hears of each commit at once, and entries are never deferred.
 * Deviates from etcd-io/raft, which announces each commit to all followers.
 */
import type { ReplicaId } from './message.ts';
import type { Progress } from './progress.ts';
import type { RaftState } from './state.ts';

/** For so many ticks after a follower has forwarded a request, no commit is deferred for it. */
const waitingTicks = 2;

/** Notes that `peer` has forwarded a request, and now waits for a commit. */
export function noteForwarded(state: RaftState, peer: ReplicaId): void {
  const progress = state.progress.get(peer);
  if (progress === undefined) return;
  progress.forwardedTick = state.tick;
  state.broadcastDue ||= state.hasDeferred;
}

/** Returns whether this follower can hear of a commit later. */
export function canDeferCommit({ timing, tick }: RaftState, { commitTick, forwardedTick }: Progress): boolean {
  return timing.defersToTick === true && commitTick === tick && tick - forwardedTick >= waitingTicks;
}
