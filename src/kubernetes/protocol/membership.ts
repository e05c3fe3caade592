/**
 * The messages to the main thread, which adds and removes masters. The server of etcd's API sends them for its clients.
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
