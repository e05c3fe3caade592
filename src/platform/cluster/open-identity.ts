/** Opens the identity of a cluster for a start: certificates, tokens, and the ports of this machine. */

import { apiServerAddress } from '../../base/service-network.ts';
import type { CheckedOptions } from '../../cluster/options/options.ts';
import type { DataFolder } from '../../cluster/topology/data-folder.ts';
import type { ClusterIdentity } from '../../cluster/topology/identity.ts';
import { nameServerPlace } from '../../cluster/topology/machine.ts';
import { balancerPath, nameServerPath, tunnelPath } from '../../cluster/topology/names.ts';
import { networksOf } from '../../cluster/topology/networks.ts';
import { identityWithKept, loadIdentity, makeIdentity } from '../data-directory/identity.ts';
import { reportLostIdentity } from '../data-directory/lost-identity.ts';
import { freeNamesPort, freePortFrom } from '../io/names/free-port.ts';
import { system } from '../system/system.ts';
import type { AcceptedInvitation } from './machines/read-invitation.ts';

/** The first ports to try for a cluster of several machines. */
const apiPort = 6_443;
const passagePort = 10_249;

/** Loads or makes the identity. */
export async function openIdentity(
  options: CheckedOptions,
  folder: DataFolder,
  invitation?: AcceptedInvitation,
): Promise<ClusterIdentity> {
  const networks = networksOf(folder.clusterId, system.hasLoopbackNetwork);
  const address = apiServerAddress(networks.services);
  const identity = await (invitation === undefined
    ? ownIdentity(options, folder, address)
    : joinedIdentity(invitation, [options.bind ?? '', address]));
  const nameServer = nameServerPlace(networks, identity);
  const ports = {
    ...identity.ports,
    ...(options.port === null ? {} : { [balancerPath]: options.port }),
    [nameServerPath]: await freeNamesPort(nameServer.address, nameServer.port),
  };
  return { ...identity, ports, adminToken: options.adminToken ?? identity.adminToken };
}

async function ownIdentity(options: CheckedOptions, folder: DataFolder, address: string): Promise<ClusterIdentity> {
  const { bind, dataDirectory, progress } = options;
  const tellMade = (path: string): void => {
    if (folder.isExisting) reportLostIdentity(path, progress);
  };
  const { certificateFolder } = options.apiServer;
  const made = (): Promise<ClusterIdentity> =>
    certificateFolder === null ? makeIdentity(address) : identityWithKept(certificateFolder, address);
  const identity = await (dataDirectory === null ? made() : loadIdentity(folder.path, tellMade, address));
  if (bind === null) return identity;
  const { certificatesAt } = await import('../data-directory/certificates.ts');
  const reachable = await certificatesAt(identity.certificates, [bind, address]);
  return { ...identity, ...reachable, ports: { ...identity.ports, ...(await commonPorts(bind, options, identity)) } };
}

/** Returns what all machines share, with a certificate for the addresses of this one. */
async function joinedIdentity(
  { identity, certify }: AcceptedInvitation,
  addresses: readonly string[],
): Promise<ClusterIdentity> {
  const machine = await certify(addresses);
  const { authority } = identity.certificates;
  const certificates = { authority, authorityKey: '', server: machine.certificate, serverKey: machine.key };
  return { ...identity, certificates, machine };
}

/** Returns the ports that are the same on all machines of a cluster. */
async function commonPorts(
  bind: string,
  { port }: CheckedOptions,
  { ports }: ClusterIdentity,
): Promise<ClusterIdentity['ports']> {
  return {
    [balancerPath]: port ?? (await freePortFrom(bind, ports[balancerPath] ?? apiPort)),
    [tunnelPath]: await freePortFrom(bind, ports[tunnelPath] ?? passagePort),
  };
}
