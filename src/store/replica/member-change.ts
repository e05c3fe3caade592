/**
 * The types for a request to add, update, promote or remove a store member, such as from `etcdctl member add`, and for
 * its refusal. member-plan.ts plans the steps of such a change.
 */
import type { ReplicaId } from '../raft/message.ts';

export type MemberChange =
  | { readonly type: 'add'; readonly isLearner: boolean; readonly peerUrls: readonly string[] }
  | { readonly type: 'update'; readonly replica: ReplicaId; readonly peerUrls: readonly string[] }
  | { readonly type: 'promote' | 'remove'; readonly replica: ReplicaId };

/** Why the cluster has not made a change. `message` is a string for people. */
export interface MemberRefusal {
  readonly reason:
    | 'unknownMember'
    | 'peerUrlExists'
    | 'learnerBehind'
    | 'noQuorum'
    | 'lastMaster'
    | 'tooMany'
    | 'timeout'
    | 'failed';
  readonly message: string;
}
