/**
 * The first two numbers of the first addresses of pods. Clusters with real programs on Linux use another network, whose
 * addresses the machine has.
 */
export const defaultPodNetwork = '10.244';

/** Each network has the ranges of 256 nodes. */
const networkCount = 20;
/** Data directories have ranges in this number of networks from the first one upwards. */
const upperNetworks = 4;
/** In 127.0.0.0/8, lower networks have the addresses of nodes. */
const lowestNetwork = 64;

/** Returns all networks of a cluster's pods in the order of their use: for `10.244`, up to 247 and then from 228. */
export function podNetworksOf(network: string): readonly string[] {
  const [first = 0, second = 0] = network.split('.').map(Number);
  const lowest = Math.min(second, Math.max(lowestNetwork, second + upperNetworks - networkCount));
  return Array.from(
    { length: networkCount },
    (_, index) => `${first}.${lowest + ((second - lowest + index) % networkCount)}`,
  );
}

const defaultNetworks: ReadonlySet<string> = new Set(podNetworksOf(defaultPodNetwork));

export function isInDefaultPodNetwork(address: string): boolean {
  return defaultNetworks.has(/^(\d+\.\d+)\.\d+\.\d+$/.exec(address)?.[1] ?? '');
}

/** Returns whether an address can be that of a pod, a node or a Service. 127.0.0.0/16 is left to the machine. */
export function isClusterAddress(address: string): boolean {
  return address.startsWith('127.') ? !address.startsWith('127.0.') : isInDefaultPodNetwork(address);
}
