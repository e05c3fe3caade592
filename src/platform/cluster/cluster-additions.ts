/** The features of `Cluster` on Node.js that additions implement. */
import { ExtensionPoint } from '../../base/extension-point.ts';
import type { MachineServices, OpenPods } from '../../cluster/lifecycle/platform.ts';

export interface ClusterAdditions extends Pick<MachineServices, 'pushImage' | 'dashboard'> {
  /** Loads the ports for `worker` pods in a simulation. */
  loadPods(): Promise<OpenPods>;
}

export const clusterAdditions = new ExtensionPoint<ClusterAdditions>();
