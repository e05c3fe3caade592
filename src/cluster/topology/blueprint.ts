/**
 * The blueprint of a cluster: the options and state from which the files in this folder design its topology, which is
 * the list of its threads with their actors and the arguments of each actor.
 */

import { hasShortcut } from '../../base/shortcuts.ts';
import type { ResolverSettings } from '../../kubernetes/ports/resolver-settings.ts';
import type { PublishedPort } from '../../node/network/service-routes.ts';
import type { ActorDesign } from '../../runtime/fabric/topology.ts';
import type { OperatingSystem } from '../options/environment.ts';
import type { CheckedOptions } from '../options/options.ts';
import type { TimingProfile } from '../options/timing.ts';
import type { FormerHostPaths } from './data-folder.ts';
import type { ClusterIdentity, EtcdCertificates } from './identity.ts';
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
  /** See DataFolder. */
  readonly formerQuotaBytes?: number | undefined;
  readonly formerHostPaths?: FormerHostPaths | undefined;
  readonly ownThread: string;
  /** Null in simulation, which has no HTTP server. */
  readonly identity: ClusterIdentity | null;
  /** The name servers of this machine. Without it, names outside the cluster are not resolved. */
  readonly machineResolver?: ResolverSettings;
  /** Encrypts what masters of several machines send each other through the API (base64). */
  readonly machineSecret?: string;
  /** Absent in simulation, and unless the cluster serves etcd's API. */
  readonly etcdCertificates?: EtcdCertificates;
  readonly os: OperatingSystem | null;
  /** Ports of the machine that lead to Services. */
  readonly published?: { all(): readonly PublishedPort[] };
}

/** Returns a path in the folder of the cluster. */
export function dataPath({ dataFolder, os }: BlueprintOptions, ...parts: readonly string[]): string {
  return os?.joinPath(dataFolder, ...parts) ?? [dataFolder, ...parts].join('/');
}

export function networksOfCluster({ options, clusterId, os }: BlueprintOptions): Networks {
  const { serviceNetwork } = options.apiServer;
  const networks = networksOf(clusterId, options.simulatedSeed === null && os?.hasLoopbackNetwork === true);
  // The machine does not have the addresses of this network.
  return serviceNetwork === null ? networks : { ...networks, services: serviceNetwork, hasAddresses: false };
}

/**
 * Returns the settings with which an actor behaves like an operating system process: a start-up delay, the
 * backoff of its kubelet, and TCP connections. `share` is its start-up time as a fraction of that of an API server.
 */
export function processOf(timing: TimingProfile, share: number): NonNullable<ActorDesign['process']> {
  const startupMs = Math.round((timing.startupMs ?? 0) * share);
  const { restartBackoffMs = 0 } = timing;
  return {
    ...(startupMs > 0 && { startupMs }),
    ...(restartBackoffMs > 0 && { restartBackoffMs }),
    ...(!hasShortcut(timing, 'lostRequests') && { usesTcp: true }),
  };
}
