/**
 * Plans how a replica becomes a voter, or stops being a member. Each function returns the next step for the current
 * status of the replicas. The caller carries out the step, reads the status again, and asks for the next step. A step
 * can be lost or carried out twice.
 *
 * A leader that removes itself applies its removal first. With two voters, the other one cannot win an election before
 * it has applied the removal, too, so a removed replica keeps running until `forgetPlan` is done.
 */
import { hasShortcut, type ShortcutSettings } from '../../base/shortcuts.ts';
import { membersOf } from '../raft/membership.ts';
import type { LogIndex, ReplicaId } from '../raft/message.ts';
import { type MemberChange, type MemberRefusal } from './member-change.ts';
import type { MemberRequest, StoreRequest, StoreStatus } from './store-request.ts';

type TransferRequest = Extract<StoreRequest, { readonly type: 'transferLeadership' }>;

export type MemberStep =
  | { readonly type: 'done' }
  /** Nothing can be done now. `reason` is a string for people. */
  | { readonly type: 'wait'; readonly reason: string }
  | { readonly type: 'request'; readonly request: MemberRequest | TransferRequest };

/**
 * A replica counts as caught up if it is at most this many entries behind the leader's commit index. Under load, no
 * replica ever has all entries, and a voter can receive the rest later.
 */
const entriesBehindMax = 100;
const noLeader: MemberStep = { type: 'wait', reason: 'the store has no leader' };
const done: MemberStep = { type: 'done' };

/** Returns the status of the leader. If two replicas claim to lead, returns the one with the higher term. */
export function leaderAmong<Status extends StoreStatus>(statuses: readonly Status[]): Status | undefined {
  const leading = statuses.filter(({ role }) => role === 'leader');
  return leading.toSorted((left, right) => right.term - left.term)[0];
}

/** Returns the status of the replica that has applied the most entries. */
export function furthestAmong<Status extends StoreStatus>(statuses: readonly Status[]): Status | undefined {
  return statuses.toSorted((left, right) => right.applied - left.applied || right.term - left.term)[0];
}

/** Returns whether `replicas` can elect a leader. */
export function areMajority<Id>(replicas: readonly Id[], { voters }: { readonly voters: readonly Id[] }): boolean {
  return voters.filter((id) => replicas.includes(id)).length * 2 > voters.length;
}

/** Returns whether a replica has applied all entries that its leader has committed, or almost all. */
export function hasCaughtUp({ applied }: StoreStatus, { commit }: StoreStatus): boolean {
  return applied + entriesBehindMax >= commit;
}

/** Returns the next step for `replica` to become a learner, catch up and become a voter. */
export function joinStep(replica: ReplicaId, statuses: readonly StoreStatus[]): MemberStep {
  const leader = leaderAmong(statuses);
  if (leader === undefined) return noLeader;
  const { voters, learners } = leader.membership;
  if (voters.includes(replica)) return done;
  if (!learners.includes(replica)) return request({ type: 'memberAdd', replica, learner: true });
  const own = statuses.find(({ id }) => id === replica);
  // If a replica does not know yet that it is a member, it has no log of this cluster.
  const isCaughtUp = own?.membership.learners.includes(replica) && hasCaughtUp(own, leader);
  return isCaughtUp === true ? request({ type: 'memberPromote', replica }) : wait('it has not caught up');
}

/** Does the same as `joinStep`, but stops before the replica would get a vote. */
export function learnerStep(replica: ReplicaId, statuses: readonly StoreStatus[]): MemberStep {
  const step = joinStep(replica, statuses);
  return step.type === 'request' && step.request.type === 'memberPromote' ? done : step;
}

/**
 * Returns the next step for `replica` to stop being a member. Never returns `done`, because the status of a leader may
 * be outdated. Only the reply to the removal proves that the replica is no longer a member.
 */
export function leaveStep(
  replica: ReplicaId,
  statuses: readonly StoreStatus[],
  settings: ShortcutSettings = {},
): MemberStep {
  const leader = leaderAmong(statuses);
  if (leader === undefined) return noLeader;
  const handsOver = leader.id === replica && hasShortcut(settings, 'plannedRemoval');
  return handsOver ? handOverStep(replica, statuses) : request({ type: 'memberRemove', replica });
}

/**
 * Returns the plan that waits, after the removal of `replica`, until the others can elect a leader without it. Until
 * then they need its vote if the leader fails, so it must go on running.
 *
 * A voter that is out of reach may never learn of the removal, and then still asks for the old majority. That does no
 * harm as long as it votes for one that knows. So the voters that know must have every entry that it could have
 * received before the removal. Otherwise it would refuse them its vote.
 */
export function forgetPlan(replica: ReplicaId): (statuses: readonly StoreStatus[]) => MemberStep {
  let knownAt: LogIndex | null = null;
  return (statuses) => {
    const leader = leaderAmong(statuses);
    if (leader === undefined) return noLeader;
    const knows = ({ membership }: StoreStatus): boolean => !membership.voters.includes(replica);
    if (knows(leader)) knownAt ??= leader.lastIndex;
    const others = [leader, ...followersOf(leader, statuses)];
    const areAll = others.length === leader.membership.voters.length;
    const isSafe = (status: StoreStatus): boolean => knows(status) && (areAll || status.lastIndex >= (knownAt ?? 0));
    const isForgotten = others.every(isSafe) && lossProblem(replica, statuses) === null;
    return isForgotten ? done : wait('the others still count on its vote, so its replica keeps running for now');
  };
}

/** Returns the next step for another replica to lead in place of `replica`. */
export function handOverStep(replica: ReplicaId, statuses: readonly StoreStatus[]): MemberStep {
  const leader = leaderAmong(statuses);
  if (leader === undefined) return noLeader;
  if (leader.id !== replica) return done;
  const successor = followersOf(leader, statuses).toSorted((left, right) => right.applied - left.applied)[0];
  return successor === undefined
    ? wait('no other replica can lead in its place')
    : request({ type: 'transferLeadership', to: successor.id });
}

/**
 * Returns the next step to remove members that are not in `known`. They were added late, or their addition was given
 * up.
 */
export function strayStep(known: readonly ReplicaId[], statuses: readonly StoreStatus[]): MemberStep {
  const leader = leaderAmong(statuses);
  if (leader === undefined) return noLeader;
  const stray = membersOf(leader.membership).find((replica) => !known.includes(replica));
  return stray === undefined ? done : leaveStep(stray, statuses);
}

/** Returns the reason why the store needs `replica`, or null if the other running voters are a quorum. */
export function lossProblem(replica: ReplicaId, statuses: readonly StoreStatus[]): string | null {
  const leader = leaderAmong(statuses);
  if (leader === undefined) return 'the store has no leader: no majority of the masters runs';
  const voters = leader.membership.voters.filter((voter) => voter !== replica);
  const running = [leader, ...followersOf(leader, statuses)].filter(({ id }) => voters.includes(id));
  if (running.length * 2 > voters.length) return null;
  return `only ${running.length} of the ${voters.length} other voters run, which is not a majority`;
}

/** Returns why the replicas that respond are too few or too far behind for a change, or null. */
export function healthRefusal(change: MemberChange, statuses: readonly StoreStatus[]): MemberRefusal | null {
  const leader = leaderAmong(statuses);
  if (leader === undefined) return { reason: 'noQuorum', message: 'the store has no leader' };
  if (change.type === 'promote') {
    const learner = statuses.find(({ id }) => id === change.replica);
    const isInSync = learner?.leader === leader.id && hasCaughtUp(learner, leader);
    return isInSync ? null : { reason: 'learnerBehind', message: 'the learner has not caught up' };
  }
  const message = change.type === 'remove' ? lossProblem(change.replica, statuses) : null;
  if (message === null) return null;
  return { reason: leader.membership.voters.length === 1 ? 'lastMaster' : 'noQuorum', message };
}

/**
 * Returns the voters that follow the leader as far as they know. A voter that is cut off stops following after an
 * election timeout.
 */
function followersOf(leader: StoreStatus, statuses: readonly StoreStatus[]): StoreStatus[] {
  return statuses.filter(
    (status) =>
      status.id !== leader.id &&
      status.leader === leader.id &&
      status.term === leader.term &&
      leader.membership.voters.includes(status.id),
  );
}

function request(wanted: Extract<MemberStep, { readonly type: 'request' }>['request']): MemberStep {
  return { type: 'request', request: wanted };
}

function wait(reason: string): MemberStep {
  return { type: 'wait', reason };
}
