/**
 * Serves `MemberList` of etcd's Cluster service from the store's status. The RPCs that change members are in
 * member-changes.ts.
 */
import type { Membership } from '../raft/message.ts';
import type { Draft, MessageOf } from './codec.ts';
import { headerOf, type Identity } from './header.ts';
import { memberListResponse } from './maintenance-messages.ts';
import { type CallReader, storeCall } from './store-call.ts';

type Members = Draft<MessageOf<typeof memberListResponse>['members']>;

export const memberCalls: Readonly<Record<string, CallReader>> = {
  '/etcdserverpb.Cluster/MemberList': () =>
    storeCall({ type: 'status' }, 'status', memberListResponse, ({ status }, identity) => ({
      header: headerOf(identity, status.revision),
      members: describeMembers(status.membership, identity),
    })),
};

export function describeMembers(
  { voters, learners }: Pick<Membership, 'voters' | 'learners'>,
  { members }: Identity,
): Members {
  return [...voters, ...learners].map((id) => {
    const { name = '', peerUrls = [], clientUrls = [] } = members.find((member) => member.id === id) ?? {};
    return { id, name, peerUrls, clientUrls, isLearner: learners.includes(id) };
  });
}
