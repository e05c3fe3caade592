/**
 * The features of `Cluster` on Node.js that the optional parts in src/additions implement, such as pushing images and
 * the dashboard. The core reaches them through this extension point, so that it does not import them.
 */
import { ExtensionPoint } from '../../base/extension-point.ts';
import type { MachineServices } from '../../cluster/lifecycle/platform.ts';
import type { OpenPods } from '../../cluster/lifecycle/running-platform.ts';

export interface ClusterAdditions extends Pick<MachineServices, 'pushImage' | 'dashboard'> {
  /** Loads the ports for `worker` pods in a simulation. */
  loadPods(): Promise<OpenPods>;
}

export const clusterAdditions = new ExtensionPoint<ClusterAdditions>();
