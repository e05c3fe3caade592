/**
 * The start arguments of a master's store actor in a cluster that keeps its data in an external etcd. The actor then
 * forwards requests to that etcd instead of running a Raft replica. ../topology/masters.ts builds them.
 */
import type { GrpcCredentials } from '../../runtime/ports/grpc-client-port.ts';
import type { ReplicaId } from '../../store/raft/message.ts';

export interface EtcdStoreArgs {
  readonly id: ReplicaId;
  /** The stores of all masters, including this one. */
  readonly peers: readonly { readonly id: ReplicaId; readonly path: string }[];
  /** URLs of the members of the etcd. This master prefers the first one. */
  readonly endpoints: readonly string[];
  readonly credentials: GrpcCredentials;
  /** All keys of the cluster begin with it. It begins with a slash and does not end with one. */
  readonly prefix: string;
  /** The minimum time for which the history is kept. */
  readonly retentionMs: number;
}
