/**
 * Designs the actors that serve etcd's API on each master (the option `serveEtcd`), and computes the addresses and
 * credentials with which pods and other clients reach them.
 */
import { etcdPort } from '../../base/etcd-service.ts';
import { addressAt, etcdAddress } from '../../base/service-network.ts';
import type { SocketAddress } from '../../kubernetes/ports/routes.ts';
import type { EtcdRoute } from '../../node/network/etcd-routes.ts';
import type { ThreadDesign } from '../../runtime/fabric/topology.ts';
import type { EtcdArgs } from '../actor-args/etcd.ts';
import { type BlueprintOptions, networksOfCluster } from './blueprint.ts';
import type { EtcdCertificates } from './identity.ts';
import { bridgePath, etcdPath, listenHost, replicaIdOf, storePath } from './names.ts';
import { simulatedCertificates } from './simulated-certificates.ts';

type Listening = Pick<BlueprintOptions, 'roster' | 'identity'>;

/** The first two numbers of the addresses of masters in a simulation. */
const simulatedNetwork = '10.3';

/**
 * Returns the thread that serves etcd's API for a master. If the master's API shares a thread with its replica, this
 * one joins them (masters.ts).
 */
export function etcdThread(blueprint: BlueprintOptions, master: string): ThreadDesign[] {
  const { options, roster, clusterId } = blueprint;
  if (!options.serveEtcd) return [];
  const { authority, server } = certificatesOf(blueprint);
  const args = (): EtcdArgs => ({
    clusterId,
    id: replicaIdOf(master),
    store: storePath(master),
    masters: bridgePath,
    ...addressOf(blueprint, master),
    ...server,
    authority,
    members: roster.withPart('store').map((name) => {
      const address = addressOf(blueprint, name);
      const clientUrls = address.port === 0 ? [] : [urlOf(address)];
      return { id: replicaIdOf(name), name, clientUrls, peerUrls: roster.peerUrls(name) };
    }),
  });
  const actor = { path: etcdPath(master), role: 'etcd', args, follows: 'masters' } as const;
  return [{ name: etcdPath(master), entry: 'etcd', actors: [actor] }];
}

/** Returns the URL of each master that listens. */
export function etcdUrls(cluster: Listening): readonly string[] {
  return endpointsOf(cluster, cluster.roster.withPart('store')).map(urlOf);
}

/**
 * Returns the route for proxies, or undefined if the cluster does not serve the API. A learner refuses most calls, and
 * a pod has no other address to try, so the route leads only to voters.
 */
export function etcdRoute(blueprint: BlueprintOptions): EtcdRoute | undefined {
  if (!blueprint.options.serveEtcd) return undefined;
  const endpoints = endpointsOf(blueprint, blueprint.roster.voters());
  return { address: etcdAddress(networksOfCluster(blueprint).services), endpoints };
}

/** Returns the credentials of pods by their paths in the volume of the token. */
export function etcdPodFiles(blueprint: BlueprintOptions): Readonly<Record<string, string>> {
  const { authority, pods } = certificatesOf(blueprint);
  return { 'etcd/ca.crt': authority, 'etcd/client.crt': pods.certificate, 'etcd/client.key': pods.key };
}

/** Returns the path of the replica behind each port. It is empty in a simulation, whose network knows them. */
export function etcdServers({
  roster,
  identity,
  options,
}: Listening & Pick<BlueprintOptions, 'options'>): Readonly<Record<number, string>> {
  const masters = options.serveEtcd && identity !== null ? roster.present() : [];
  const ports = masters.map((name) => [addressOf({ identity }, name).port, storePath(name)] as const);
  return Object.fromEntries(ports.filter(([port]) => port !== 0));
}

function endpointsOf(cluster: Listening, masters: readonly string[]): readonly SocketAddress[] {
  const addresses = masters.map((name) => addressOf(cluster, name));
  return addresses.filter(({ port }) => port !== 0);
}

/** On threads, the port is 0 until the master has chosen one. */
function addressOf({ identity }: Pick<Listening, 'identity'>, master: string): SocketAddress {
  if (identity === null) return { host: addressAt(simulatedNetwork, replicaIdOf(master)), port: etcdPort };
  return { host: listenHost, port: identity.ports[etcdPath(master)] ?? 0 };
}

function urlOf({ host, port }: SocketAddress): string {
  return `https://${host}:${port}`;
}

function certificatesOf({ etcdCertificates }: BlueprintOptions): EtcdCertificates {
  return etcdCertificates ?? simulatedCertificates;
}
