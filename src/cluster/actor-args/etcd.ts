/**
 * The start arguments of the actor that serves etcd's API on a master (the option `serveEtcd`). ../topology/etcd-api.ts
 * builds them.
 */

import type { MembershipProtocol } from '../../kubernetes/protocol/membership.ts';
import type { ActorPath } from '../../runtime/actor/protocol.ts';
import type { EtcdMember } from '../../store/etcd/header.ts';
import type { StoreRef } from '../../store/protocol/store.ts';
import type { ReplicaId } from '../../store/raft/message.ts';

export interface EtcdArgs {
  readonly clusterId: string;
  readonly id: ReplicaId;
  /** The path of this master's replica of the store. It responds to all requests. */
  readonly store: StoreRef;
  /** The path of the actor that adds and removes masters. */
  readonly masters: ActorPath<MembershipProtocol>;
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
  /** Certificates and the key are in PEM format. */
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
  readonly members: readonly EtcdMember[];
}
