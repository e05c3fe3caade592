/**
 * Loads or creates the identity of a cluster that is not simulated: its certificates and tokens, and the ports on which
 * it listens. The ports are saved under the path of the actor that listens, such as that of the load balancer.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { etcdFolder } from '../../base/data-layout.ts';
import { apiServerAddress } from '../../base/service-network.ts';
import type { CheckedOptions } from '../../cluster/options/options.ts';
import type { DataFolder } from '../../cluster/topology/data-folder.ts';
import type { ClusterIdentity } from '../../cluster/topology/identity.ts';
import { nameServerOf } from '../../cluster/topology/machine.ts';
import { balancerPath, gatewayPath, listenHost, nameServerPath, tunnelPath } from '../../cluster/topology/names.ts';
import { networksOf } from '../../cluster/topology/networks.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import { identityWithSavedCertificates, loadIdentity, makeIdentity } from '../data-directory/identity.ts';
import { reportLostIdentity } from '../data-directory/lost-identity.ts';
import { freeNamesPort, freePortFrom } from '../io/names/free-port.ts';
import { system } from '../system/system.ts';
import { commonOptions } from './machines/join-configuration.ts';
import type { AcceptedJoinConfiguration } from './machines/read-join-configuration.ts';
import { nodeSystem } from './node-system.ts';

/**
 * The first ports to try for the API, and for the tunnel that carries the traffic of pods between machines. All
 * machines of a cluster use the same two ports.
 */
const apiPort = 6_443;
const tunnelPort = 10_249;

export interface IdentitySource {
  /** The folder in which the identity is saved, or null if it is not saved. */
  readonly savedInFolder: string | null;
  /** Absent on the machine that has started the cluster. */
  readonly joinConfiguration?: AcceptedJoinConfiguration | undefined;
  /** The index of this machine in its cluster. The machine that started the cluster has 0. */
  readonly machine: number;
  /** Other machines have joined, and expect the saved ports. */
  readonly hasOthers: boolean;
}

/** Loads or makes the identity. */
export async function openIdentity(
  options: CheckedOptions,
  folder: DataFolder,
  source: IdentitySource,
): Promise<ClusterIdentity> {
  const { joinConfiguration, machine } = source;
  const networks = networksOf(folder.clusterId, system.hasLoopbackNetwork);
  const address = apiServerAddress(networks.services);
  const identity = await (joinConfiguration === undefined
    ? ownIdentity(options, folder, source, address)
    : joinedIdentity(options, joinConfiguration, machine, address));
  const nameServer = nameServerOf(networks, identity);
  const ports = {
    ...(await withoutTakenGatewayPorts(identity.ports)),
    ...(options.port === null ? {} : { [balancerPath]: options.port }),
    [nameServerPath]: await freeNamesPort(nameServer.address, nameServer.port),
  };
  return { ...identity, ports, adminToken: options.adminToken ?? identity.adminToken };
}

/**
 * Resets the saved port of each gateway (the HTTPS server of one API server) to 0 if another program has taken it. Any
 * port will do, because clients connect to the load balancer, and only that connects to the gateways.
 */
async function withoutTakenGatewayPorts(saved: ClusterIdentity['ports']): Promise<ClusterIdentity['ports']> {
  const ports = { ...saved };
  for (const [path, port] of Object.entries(saved)) {
    if (path === gatewayPath(memberOf(path)))
      ports[path] = await nodeSystem.listenablePort(listenHost, port).catch(() => 0);
  }
  return ports;
}

async function ownIdentity(
  options: CheckedOptions,
  folder: DataFolder,
  { savedInFolder, hasOthers }: IdentitySource,
  address: string,
): Promise<ClusterIdentity> {
  const { bind, port, progress } = options;
  const onMissing = (path: string): void => {
    // Without Kubernetes, a cluster gets its identity when it first serves etcd's API.
    const hadIdentity = options.kubernetes || existsSync(join(folder.path, etcdFolder));
    if (folder.isExisting && hadIdentity) reportLostIdentity(path, progress);
  };
  const { certificateFolder } = options.apiServer;
  const made = (): Promise<ClusterIdentity> =>
    certificateFolder === null ? makeIdentity(address) : identityWithSavedCertificates(certificateFolder, address);
  const identity = await (savedInFolder === null ? made() : loadIdentity(savedInFolder, onMissing, address));
  if (bind === null) return identity;
  const { certificatesAt } = await import('../data-directory/certificates.ts');
  const reachable = await certificatesAt(identity.certificates, [bind, address]);
  const isFixed = hasOthers && identity.ports[tunnelPath] !== undefined;
  const common = isFixed ? {} : await commonPorts(bind, port, identity);
  return { ...identity, ...reachable, ports: { ...identity.ports, ...common } };
}

/**
 * Returns the identity of a joining machine: what all machines share, with a certificate for the addresses of this one.
 */
async function joinedIdentity(
  options: CheckedOptions,
  { identity, certify, runtime }: AcceptedJoinConfiguration,
  number: number,
  serviceAddress: string,
): Promise<ClusterIdentity> {
  const ownAddress = options.bind ?? '';
  const own = await certify([ownAddress, serviceAddress]);
  const { authority } = identity.certificates;
  const certificates = { authority, authorityKey: '', server: own.certificate, serverKey: own.key };
  const joined = { ...commonOptions(options), runtime, machine: number, ownAddress };
  return { ...identity, certificates, machine: own, joined };
}

/** Returns the ports that are the same on all machines of a cluster. */
async function commonPorts(
  bind: string,
  port: number | null,
  { ports }: ClusterIdentity,
): Promise<ClusterIdentity['ports']> {
  return {
    [balancerPath]: port ?? (await freePortFrom(bind, ports[balancerPath] ?? apiPort)),
    [tunnelPath]: await freePortFrom(bind, ports[tunnelPath] ?? tunnelPort),
  };
}
