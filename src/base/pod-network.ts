/**
 * The first two numbers of the addresses of pods: 10.244.0.0/14. Clusters with real programs on Linux use another
 * network, whose addresses the machine has.
 */
export const defaultPodNetwork = '10.244';

export function isInDefaultPodNetwork(address: string): boolean {
  return /^10\.24[4-7]\.\d+\.\d+$/.test(address);
}
