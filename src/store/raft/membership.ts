/**
 * The rules for changes of the membership (dissertation §4.1). A change concerns one replica, so that any majority
 * before it overlaps with any majority after it.
 *
 * Voters and learners are disjoint, and a change leaves at least one voter. Lists are ascending without duplicates, so
 * that equal memberships are equal values.
 */
import { assert } from '../../base/assert.ts';
import type { MembershipStep } from './membership-change.ts';
import type { Membership, ReplicaId } from './message.ts';
import { noReplica } from './message.ts';

/** `invalid` means that nothing has changed. `reason` is a string for people. */
export type MembershipOutcome =
  { readonly type: 'changed'; readonly membership: Membership } | { readonly type: 'invalid'; readonly reason: string };

/** Returns the membership with these voters and learners. */
export function membershipOf(voters: readonly ReplicaId[], learners: readonly ReplicaId[] = []): Membership {
  const membership: Membership = {
    voters: ascending(voters),
    votersOutgoing: [],
    learners: ascending(learners),
    learnersNext: [],
    autoLeave: false,
  };
  checkMembership(membership);
  return membership;
}

export function isVoter(membership: Membership, replica: ReplicaId): boolean {
  return membership.voters.includes(replica);
}

/** Returns whether `replica` is a member of any kind, and so receives the log. */
export function isMember(membership: Membership, replica: ReplicaId): boolean {
  return isVoter(membership, replica) || membership.learners.includes(replica);
}

/** Returns all replicas that receive the log in ascending order. */
export function membersOf(membership: Membership): readonly ReplicaId[] {
  return ascending([...membership.voters, ...membership.learners]);
}

/** Returns the membership after `step`, without modifying `membership`. Repeating a completed step has no effect. */
export function changeMembership(membership: Membership, step: MembershipStep): MembershipOutcome {
  const changed = isVoid(membership, step) ? membership : applyStep(membership, step);
  if (changed.voters.length === 0) return { type: 'invalid', reason: 'no voter would remain' };
  return { type: 'changed', membership: changed };
}

/** Throws InvariantError if `membership` violates the invariants of this file. */
export function checkMembership({ voters, learners, votersOutgoing }: Membership): void {
  assert(!learners.some((learner) => voters.includes(learner)), 'a learner votes', { voters, learners });
  assert(votersOutgoing.length === 0, 'a joint configuration', { votersOutgoing });
}

function isVoid(membership: Membership, { type, replica }: MembershipStep): boolean {
  if (replica === noReplica) return true;
  if (type === 'introduceLearner') return isMember(membership, replica);
  return type === 'promoteLearner' && !membership.learners.includes(replica);
}

function applyStep(membership: Membership, { type, replica }: MembershipStep): Membership {
  const voters = membership.voters.filter((voter) => voter !== replica);
  const learners = membership.learners.filter((learner) => learner !== replica);
  if (type === 'addVoter' || type === 'promoteLearner') voters.push(replica);
  if (type === 'addLearner' || type === 'introduceLearner') learners.push(replica);
  return membershipOf(voters, learners);
}

function ascending(replicas: readonly ReplicaId[]): readonly ReplicaId[] {
  return [...new Set(replicas)].sort((left, right) => left - right);
}
