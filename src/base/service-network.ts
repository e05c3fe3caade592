/**
 * The first two numbers of Service addresses, as in kubeadm: 10.96.0.0/16. Clusters with real programs on Linux use
 * another network, whose addresses the machine has. Addresses that were assigned by earlier versions or by a manifest
 * are not changed.
 */
export const defaultServiceNetwork = '10.96';

/**
 * The offset of the first load balancer address. Load balancers use the last 4,096 addresses of the network, and
 * Services the others.
 */
export const balancerOffsetMin = 240 * 256;

/** Returns an address in a network of 65,536 addresses. `network` contains its first two numbers. */
export function addressAt(network: string, offset: number): string {
  return `${network}.${offset >> 8}.${offset & 255}`;
}

/** Returns the address of the Service `kubernetes`, which leads to the API servers. */
export function apiServerAddress(network: string): string {
  return `${network}.0.1`;
}

/** Returns the address of the Service `kube-dns`, which leads to the name server. */
export function nameServerAddress(network: string): string {
  return `${network}.0.10`;
}

/** Returns the address that leads to the etcd API of the masters. */
export function etcdAddress(network: string): string {
  return `${network}.0.30`;
}

/** Returns the address of the cluster's own ingress. */
export function ingressAddress(network: string): string {
  return `${network}.0.20`;
}
