/**
 * Decodes etcd's `MemberAdd`, `MemberUpdate`, `MemberPromote` and `MemberRemove` RPCs, and encodes their replies. An
 * etcd member is a master (a control plane node) here, so the cluster carries out the change. Unlike etcd, it also
 * starts the new member.
 */
import { type Membership, noReplica, type ReplicaId } from '../raft/message.ts';
import type { MemberChange, MemberRefusal } from '../replica/member-change.ts';
import type { StoreStatus } from '../replica/store-request.ts';
import { type EtcdFailure, failure, failures } from './failure.ts';
import { headerOf, type Identity } from './header.ts';
import {
  memberAddRequest,
  memberAddResponse,
  memberListResponse,
  memberPromoteRequest,
  memberRemoveRequest,
  memberUpdateRequest,
} from './maintenance-messages.ts';
import { describeMembers } from './member-calls.ts';

const peerUrl = /^(http|unix)s?:\/\/[^\s/]*:\d*$/i;
const badUrls = failure('invalidArgument', 'etcdserver: given member URLs are invalid');

const readers: Readonly<Record<string, (bytes: Uint8Array) => MemberChange | EtcdFailure>> = {
  '/etcdserverpb.Cluster/MemberAdd': (bytes) => {
    const { peerUrls, isLearner } = memberAddRequest.decode(bytes);
    const areValid = peerUrls.length > 0 && peerUrls.every((url) => peerUrl.test(url.trim()));
    return areValid ? { type: 'add', peerUrls, isLearner } : badUrls;
  },
  '/etcdserverpb.Cluster/MemberUpdate': (bytes) => {
    const { id, peerUrls } = memberUpdateRequest.decode(bytes);
    return { type: 'update', replica: id as ReplicaId, peerUrls };
  },
  '/etcdserverpb.Cluster/MemberPromote': (bytes) => ({
    type: 'promote',
    replica: memberPromoteRequest.decode(bytes).id as ReplicaId,
  }),
  '/etcdserverpb.Cluster/MemberRemove': (bytes) => ({
    type: 'remove',
    replica: memberRemoveRequest.decode(bytes).id as ReplicaId,
  }),
};

export const memberChangeMethods: readonly string[] = Object.keys(readers);

export function readMemberChange(method: string, bytes: Uint8Array): MemberChange | EtcdFailure {
  try {
    return readers[method]?.(bytes) ?? failure('unimplemented', `unknown method ${method}`);
  } catch {
    return failures.malformed;
  }
}

/** Returns the error of etcd for a change that the member with this status refuses; null if it passes the change on. */
export function changeProblem(change: MemberChange, { leader, membership }: StoreStatus): EtcdFailure | null {
  if (leader === noReplica) return failures.unhealthy;
  return change.type === 'promote' && membership.voters.includes(change.replica) ? failures.notLearner : null;
}

export function refusalFailure({ reason, message }: MemberRefusal): EtcdFailure {
  switch (reason) {
    case 'unknownMember':
      return failures.memberNotFound;
    case 'peerUrlExists':
    case 'learnerBehind':
      return failures[reason];
    case 'noQuorum':
      return failures.unhealthy;
    case 'lastMaster':
      return failures.notEnoughStarted;
    case 'timeout':
      return failures.timedOut;
    case 'tooMany':
    case 'failed':
      return failure('failedPrecondition', `threemaster: ${message}`);
  }
}

/**
 * Returns the reply to a change that was made. `replica` is the member that has changed, and `before` is the status of
 * this member's replica before the change.
 */
export function changeReply(
  change: MemberChange,
  replica: ReplicaId,
  before: StoreStatus,
  identity: Identity,
): Uint8Array {
  const header = headerOf(identity, before.revision);
  const members = describeMembers(membershipAfter(change, replica, before.membership), identity);
  if (change.type !== 'add') return memberListResponse.encode({ header, members });
  const added = members.find(({ id }) => id === replica) ?? null;
  return memberAddResponse.encode({ header, member: added, members });
}

type Kinds = Pick<Membership, 'voters' | 'learners'>;

function membershipAfter(change: MemberChange, replica: ReplicaId, { voters, learners }: Kinds): Kinds {
  if (change.type === 'update') return { voters, learners };
  const without = (members: readonly ReplicaId[]): readonly ReplicaId[] => members.filter((id) => id !== replica);
  const others = { voters: without(voters), learners: without(learners) };
  if (change.type === 'remove') return others;
  return change.type === 'add' && change.isLearner
    ? { ...others, learners: [...others.learners, replica] }
    : { ...others, voters: [...others.voters, replica] };
}
