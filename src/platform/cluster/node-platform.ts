/** The platform of Node.js, and `Cluster` with it as the default. Large features are loaded at their first use. */

import { registryOwner } from '../../cluster/access.ts';
import { Cluster } from '../../cluster/cluster.ts';
import type { Platform } from '../../cluster/lifecycle/platform.ts';
import { unscoped } from '../nodejs/scopes/scope.ts';
import { writeSimulationCache } from '../threads/code-cache.ts';
import { joinCluster, makeToken, rejoiningStart } from './machines/join.ts';
import { nodeEnvironment } from './node-system.ts';
import { objectsIn, prepareServer } from './own-server.ts';
import { restartApiServers } from './restart-api-servers.ts';
import { openThreadBackend } from './thread-backend.ts';

export const nodePlatform: Platform = {
  ...nodeEnvironment,
  loadRoles: async (bugs) => (await import('./load-simulated-roles.ts')).loadSimulatedRoles(bugs),
  loadPods: async () =>
    (await unscoped(() => import('../../simulated-pods/cluster/simulated-pods.ts'))).openSimulatedPods,
  onSimulationEnd: writeSimulationCache,
  services: {
    openThreadBackend,
    join: (options) => joinCluster(nodePlatform, options),
    rejoiningStart,
    joinToken: makeToken,
    async pushImage({ access }, name, content) {
      const { pushTo } = await import('./push-image.ts');
      return pushTo(access?.registry ?? null, name, content, access === null ? null : registryOwner(access));
    },
    async saveSnapshot(cluster, path) {
      const { saveSnapshot } = await import('../recovery/save-snapshot.ts');
      return saveSnapshot(cluster, cluster.parts.clusterId, path);
    },
    dashboard: async (cluster, options) =>
      (await import('../../dashboard/dashboard.ts')).openDashboard(cluster, options),
    restartApiServers,
    prepareServer,
    objectsIn,
  },
};

Cluster.setDefaultPlatform(nodePlatform);

export { Cluster };
