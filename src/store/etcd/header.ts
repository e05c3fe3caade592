/**
 * Builds the `ResponseHeader` of every reply of the etcd-compatible API: cluster ID, member ID, revision and Raft term.
 */
import type { Revision } from '../mvcc/key-value.ts';
import type { ReplicaId } from '../raft/message.ts';
import type { ResponseHeader } from './messages.ts';

/** The data for the headers of a member in one term. */
export interface Identity extends Omit<ResponseHeader, 'revision'> {
  /** All masters that this one knows. */
  readonly members: readonly EtcdMember[];
}

export interface EtcdMember {
  readonly id: ReplicaId;
  readonly name: string;
  /**
   * The URLs that a client gave in `MemberAdd` or `MemberUpdate`. They are only reported, and nothing listens there.
   */
  readonly peerUrls: readonly string[];
  /** Empty while the address is not known yet. */
  readonly clientUrls: readonly string[];
}

export function headerOf({ clusterId, memberId, raftTerm }: Identity, revision: Revision): ResponseHeader {
  return { clusterId, memberId, revision, raftTerm };
}
