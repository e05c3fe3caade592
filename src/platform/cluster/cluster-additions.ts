/** The features of `Cluster` on Node.js that additions implement. */
import { ExtensionPoint } from '../../base/extension-point.ts';
import type { MachineServices } from '../../cluster/lifecycle/platform.ts';
import type { OpenPods } from '../../cluster/lifecycle/running-platform.ts';

export interface ClusterAdditions extends Pick<MachineServices, 'pushImage' | 'dashboard'> {
  /** Loads the ports for `worker` pods in a simulation. */
  loadPods(): Promise<OpenPods>;
}

export const clusterAdditions = new ExtensionPoint<ClusterAdditions>();
