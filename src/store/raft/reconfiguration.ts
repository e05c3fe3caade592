/**
 * Membership changes on a running node (dissertation §4). As in etcd-io/raft, a change takes effect when it is applied.
 * In the paper, it takes effect when it is appended. So there must be at most one change in progress, and no replica
 * may campaign while a committed change is not applied. This is safe only if the commit index is written whenever
 * entries are; see `HardState` and README.md.
 */
import { assert, must } from '../../base/assert.ts';
import { hasShortcut } from '../../base/shortcuts.ts';
import { changeMembership, isVoter, membersOf } from './membership.ts';
import type { MembershipChange } from './membership-change.ts';
import { decodeMembershipChange } from './membership-change.ts';
import type { Entry, Membership, ReplicaId } from './message.ts';
import { noReplica } from './message.ts';
import { confirmReads } from './reads.ts';
import { maybeCommit, sendAll, sendTimeoutNow } from './replication.ts';
import { addProgress, becomeFollower } from './roles.ts';
import type { RaftState } from './state.ts';

/**
 * Returns whether a leader may append `change` now. No other change may be in progress, and the new membership must be
 * valid.
 */
export function isChangeAllowed(state: RaftState, change: MembershipChange): boolean {
  if (state.pendingMembershipIndex > state.log.applied) return false;
  return changeMembership(state.membership, change).type === 'changed';
}

/**
 * Changes to the membership that results from the committed `entry`, and returns it. An impossible change has no
 * effect.
 */
export function applyMembershipEntry(state: RaftState, entry: Entry): Membership {
  assert(entry.type === 'membership', 'type of a membership entry', { type: entry.type, index: entry.index });
  assert(entry.index > state.log.applied && entry.index <= state.log.applying, 'membership applied out of turn', {
    index: entry.index,
    applied: state.log.applied,
    applying: state.log.applying,
  });
  const outcome = changeMembership(state.membership, decodeMembershipChange(entry.data));
  if (outcome.type === 'changed') switchMembership(state, outcome.membership);
  return state.membership;
}

/**
 * Makes `membership` the current one. A leader updates the progress of its followers, and steps down if it has lost its
 * vote.
 */
export function switchMembership(state: RaftState, membership: Membership): void {
  state.membership = membership;
  if (state.role !== 'leader') return;
  const members = membersOf(membership);
  for (const peer of state.progress.keys()) if (!members.includes(peer)) state.progress.delete(peer);
  // A new member counts as active, so that its addition does not make the leader step down. The leader probes it at
  // once with the last entry.
  for (const member of members) {
    if (!state.progress.has(member)) addProgress(state, member, state.log.lastIndex, true);
  }
  if (!isVoter(membership, state.id)) return retire(state);
  maybeCommit(state);
  confirmReads(state);
  for (const [peer, progress] of state.progress) if (peer !== state.id) sendAll(state, peer, progress);
  if (!isVoter(membership, state.transferee)) state.transferee = noReplica;
}

/** Steps down as a leader that was removed or demoted. In etcd, its followers then wait for their election timeouts. */
function retire(state: RaftState): void {
  if (hasShortcut(state.timing, 'plannedRemoval')) sendTimeoutNow(state, successorOf(state));
  becomeFollower(state, state.term, noReplica);
}

/** Returns the most up-to-date voter. */
function successorOf(state: RaftState): ReplicaId {
  let successor: ReplicaId = noReplica;
  let matchMax = -1;
  for (const voter of state.membership.voters) {
    const { match } = must(state.progress.get(voter), 'progress of a voter');
    if (match > matchMax) [successor, matchMax] = [voter, match];
  }
  assert(successor !== noReplica && successor !== state.id, 'successor of a removed leader', { successor });
  return successor;
}
