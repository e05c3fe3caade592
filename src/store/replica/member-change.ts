/** A change of the members that a client of the store requests. The cluster plans its steps; see member-plan.ts. */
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
