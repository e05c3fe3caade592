/**
 * Rare heartbeats for an idle group. A lost leader harms nobody until somebody waits for it. So a leader whose
 * followers have everything sends few heartbeats, and its followers extend their election timeout in proportion. A
 * follower with unanswered requests waits only as long as in a busy group, counted from the first of them. A leader
 * returns to usual heartbeats if requests are not completed within the time of one, or if its last heartbeat was not
 * answered. Then it also notices in the usual time that it has lost its quorum.
 */
import { noReplica } from './message.ts';
import { isLatestRoundConfirmed } from './reads.ts';
import type { RaftState } from './state.ts';
import type { RaftTiming } from './timing.ts';

/** Returns how many times longer an idle group waits than a busy one. */
export function idleFactor({ heartbeatTicks, idleHeartbeatTicks = heartbeatTicks }: RaftTiming): number {
  return idleHeartbeatTicks / heartbeatTicks;
}

/** Returns whether requests have waited for this leader for so long that it must send usual heartbeats. */
export function isPressed({ timing, awaitedTicks }: RaftState): boolean {
  return idleFactor(timing) === 1 || awaitedTicks >= timing.heartbeatTicks;
}

/** Counts ticks of a leader during which somebody waits for it. */
export function countAwaited(state: RaftState, ticks: number): void {
  state.awaitedTicks = isAwaited(state) ? state.awaitedTicks + ticks : 0;
}

/** Makes this leader send usual heartbeats if nobody has replied to the last one, until somebody does. */
export function pressIfUnanswered(state: RaftState): void {
  if (!isLatestRoundConfirmed(state)) state.awaitedTicks = Math.max(state.awaitedTicks, state.timing.heartbeatTicks);
}

/** Returns the number of ticks until this leader may become pressed because of requests. */
export function ticksToPressure(state: RaftState): number {
  return isPressed(state) || !isAwaited(state) ? Infinity : state.timing.heartbeatTicks - state.awaitedTicks;
}

/** Notes whether this replica has unanswered requests that only a leader can complete. */
export function awaitLeader(state: RaftState, isWaiting: boolean): void {
  if (isWaiting) state.askedTick ??= state.tick;
  else state.askedTick = null;
}

/**
 * Returns after how many ticks of silence a follower campaigns. `usual`: in a busy group. Nobody has to wait longer
 * than that for a new leader.
 */
export function followerTimeout({ timing, tick, askedTick, electionElapsed }: RaftState, usual: number): number {
  const longest = usual * idleFactor(timing);
  if (askedTick === null) return longest;
  // The leader of a busy group would have sent its last heartbeat up to this time before the first request.
  const silentBefore = electionElapsed - (tick - askedTick) - timing.heartbeatTicks;
  return Math.min(longest, Math.max(0, silentBefore) + usual);
}

function isAwaited(state: RaftState): boolean {
  const { id, log, rounds, progress, transferee } = state;
  if (isPressed(state) && !isLatestRoundConfirmed(state)) return true;
  if (log.committed < log.lastIndex || rounds.waitingCount > 0 || transferee !== noReplica) return true;
  for (const [peer, { state: phase, match }] of progress) {
    if (peer !== id && phase === 'replicate' && match < log.lastIndex) return true;
  }
  return false;
}
