/** The settings and state from which the topology of a cluster is made. */

import type { ResolverSettings } from '../../node/names/resolver-file.ts';
import type { PublishedPort } from '../../node/network/service-routes.ts';
import type { ClusterIdentity } from '../../platform/data-directory/identity.ts';
import { system } from '../../platform/system/system.ts';
import type { CheckedOptions } from '../options/options.ts';
import type { MemberList } from './member-list.ts';
import { type Networks, networksOf } from './networks.ts';

export interface BlueprintOptions {
  readonly options: CheckedOptions;
  /** Read each time an actor is started or reconfigured. */
  readonly roster: MemberList;
  readonly clusterId: string;
  /** The folder with one subfolder for each replica. */
  readonly dataFolder: string;
  /** The replicas have logs from an earlier run. */
  readonly isExisting: boolean;
  readonly ownThread: string;
  /** Null in simulation, which has no HTTP server. */
  readonly identity: ClusterIdentity | null;
  /** The name servers of this machine. Without it, names outside the cluster are not resolved. */
  readonly machineResolver?: ResolverSettings;
  /** Ports of the machine that lead to Services. */
  readonly published?: { all(): readonly PublishedPort[] };
}

export function networksOfCluster({ options, clusterId }: BlueprintOptions): Networks {
  const { serviceNetwork } = options.apiServer;
  const networks = networksOf(clusterId, options.simulatedSeed === null && system.hasLoopbackNetwork);
  // The machine does not have the addresses of this network.
  return serviceNetwork === null ? networks : { ...networks, services: serviceNetwork, hasAddresses: false };
}
