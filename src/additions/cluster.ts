/** Joins the additions to `Cluster`. Each is loaded at its first use. */
import { registryOwner } from '../cluster/access.ts';
import { clusterAdditions } from '../platform/cluster/cluster-additions.ts';
import { unscoped } from '../platform/nodejs/scopes/scope.ts';

clusterAdditions.provide({
  loadPods: async () => (await unscoped(() => import('./node-pods/simulation/simulated-pods.ts'))).openSimulatedPods,
  async pushImage({ access }, name, content) {
    const { pushTo } = await import('./containers/push-image.ts');
    return pushTo(access?.registry ?? null, name, content, access === null ? null : registryOwner(access));
  },
  dashboard: async (cluster, options) =>
    (await import('./pages/dashboard/dashboard.ts')).openDashboard(cluster, options),
});
