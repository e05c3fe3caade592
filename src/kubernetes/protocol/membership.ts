/**
 * The messages that ask the main thread to add or remove masters. The actor that serves etcd's API sends them when one
 * of its clients changes the members of the cluster.
 */
import type { Protocol } from '../../runtime/actor/protocol.ts';
import type { ReplicaId } from '../../store/raft/message.ts';
import type { MemberChange, MemberRefusal } from '../../store/replica/member-change.ts';

/** `replica` is the member that was added, updated, promoted or removed. */
export type MemberChangeReply = { readonly replica: ReplicaId } | MemberRefusal;

export interface MembershipProtocol extends Protocol {
  readonly tells: object;
  readonly asks: { readonly changeMember: { readonly request: MemberChange; readonly reply: MemberChangeReply } };
  readonly streams: object;
}
