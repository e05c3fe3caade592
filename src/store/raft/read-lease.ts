/**
 * The follower's side of the read lease (dissertation §6.4.1): after a message of the leader, it helps no election for
 * an election timeout. The leader's side is `isLeaseValid` in reads.ts.
 *
 * Both sides measure by the host's clock. After a pause, the waiting messages come before the ticks of the pause. So
 * counted ticks would make a fresh heartbeat look old to a follower, and an old reply look fresh to a leader.
 */
import { noReplica, type ReplicaId } from './message.ts';
import type { RaftState } from './state.ts';
import { settingsOf } from './timing.ts';

/** No leader, and so no lease, comes before the election of this term. */
export const firstElectionTerm = 2;

/** Returns the current time in ticks, including those that are not counted yet. */
export function currentTick({ tick, clockTick }: RaftState): number {
  return Math.max(tick, clockTick);
}

export function grantLease(state: RaftState, leader: ReplicaId): void {
  state.leaseHolder = leader;
  state.leaseGrantedTick = currentTick(state);
}

/**
 * Returns whether a leader may still serve reads on the strength of a reply of this replica, also of one from before
 * its restart. It then takes part in no election.
 */
export function mayHaveGrantedLease(state: RaftState): boolean {
  if (settingsOf(state).readMode !== 'lease') return false;
  const { electionTicks } = state.timing;
  if (state.tick < electionTicks && state.term >= firstElectionTerm) return true;
  return state.leaseHolder !== noReplica && currentTick(state) - state.leaseGrantedTick < electionTicks;
}
