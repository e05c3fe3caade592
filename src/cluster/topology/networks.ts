/**
 * The addresses of a cluster. On Linux, a machine has all addresses in 127.0.0.0/8, and other machines cannot reach
 * them. Real programs can listen there, so pods, nodes and Services of a real cluster have addresses in this network.
 * The id of the cluster selects the ranges, and a new cluster gets an id whose ranges no running one has.
 *
 *   127.1 to 127.62       nodes
 *   127.64 to 127.194     pods; a cluster with many nodes also uses the networks around its own
 *   127.196 to 127.251    Services, the last 4,096 addresses of each for load balancers
 *
 * On other systems, and in simulation, the addresses are those of an ordinary Kubernetes cluster, and the machine does
 * not have them.
 */

import { podNetworksOf } from '../../base/pod-network.ts';
import { defaultServiceNetwork } from '../../base/service-network.ts';

/** The first two numbers of the addresses of nodes, pods and Services. */
export interface Networks {
  readonly nodes: string;
  /** Without it, the controllers choose the network. */
  readonly pods?: string;
  readonly services: string;
  /** True if the machine has these addresses, so that programs can listen there. */
  readonly hasAddresses: boolean;
}

const nodeNetworks = { min: 1, count: 62 };
const podNetworks = { min: 64, count: 128 };
const serviceNetworks = { min: 196, count: 56 };

/** Chooses the networks of a cluster. `hasLoopback`: the machine has all of 127.0.0.0/8, and programs are real. */
export function networksOf(clusterId: string, hasLoopback: boolean): Networks {
  if (!hasLoopback) return { nodes: '10.0', services: defaultServiceNetwork, hasAddresses: false };
  const share = Number.parseInt(clusterId.slice(0, 8), 16);
  const chosen = ({ min, count }: { readonly min: number; readonly count: number }): string =>
    `127.${min + (share % count)}`;
  return {
    nodes: chosen(nodeNetworks),
    pods: chosen(podNetworks),
    services: chosen(serviceNetworks),
    hasAddresses: true,
  };
}

/** Returns the address of a node. */
export function nodeAddress({ nodes }: Networks, index: number): string {
  return `${nodes}.${Math.floor(index / 250)}.${(index % 250) + 1}`;
}

/** Returns the beginnings of the addresses at which other machines reach nodes and pods, such as `127.70.`. */
export function distantNetworks({ nodes, pods }: Networks): readonly string[] {
  return [nodes, ...(pods === undefined ? [] : podNetworksOf(pods))].map((network) => `${network}.`);
}
