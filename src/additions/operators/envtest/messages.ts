/**
 * The messages between our envtest stand-ins for `etcd` and `kube-apiserver` and the process that runs their cluster
 * (hosted-cluster.ts).
 */

import type { Channel } from '../../../cli/waiting/channel.ts';
import type { ServerRequest } from './core/server-request.ts';

export type ToCluster =
  /** The cluster ends with this connection. `ineffective` has the flags of etcd without effect. */
  | { readonly type: 'hold'; readonly ineffective: readonly string[] }
  /** Paths in the request are absolute. The API ends with this connection, the data do not. */
  | { readonly type: 'serve'; readonly request: ServerRequest }
  | { readonly type: 'end' };

export type FromCluster =
  | { readonly type: 'serving' }
  | { readonly type: 'failed'; readonly message: string }
  | { readonly type: 'log'; readonly text: string }
  /** The API has ended. */
  | { readonly type: 'ended' };

/** The two ends of a connection. */
export type ClusterChannel = Channel<FromCluster, ToCluster>;
export type ProgramChannel = Channel<ToCluster, FromCluster>;
