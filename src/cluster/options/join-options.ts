/** The options of `Cluster.join`. */

import type { ClusterOptions } from './options.ts';

/** The options that the first machine sets for the whole cluster, so that a joining machine cannot have them. */
export const clusterWideOptions = [
  'name',
  'profile',
  'etcd',
  'adminToken',
  'port',
  'learners',
  'serveEtcd',
  'serveFaultPlans',
  'simulated',
  'cutDamagedLog',
] as const;

export interface JoinOptions extends Omit<ClusterOptions, (typeof clusterWideOptions)[number]> {
  /** The URL of the API at any machine of the cluster: `https://10.0.0.1:6443`. */
  readonly server: string;
  /** The token from `cluster.joinToken()` or `threemaster token` on any machine of the cluster. */
  readonly token: string;
  /** Default: the address from which this machine reaches `server`. */
  readonly bind?: string;
  /** Default: the runtime of the cluster. */
  readonly runtime?: NonNullable<ClusterOptions['runtime']>;
}
