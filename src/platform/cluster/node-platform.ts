/**
 * Implements `Platform`, the interface through which a cluster uses its JavaScript runtime, for Node.js, and exports
 * `Cluster` with this platform as the default. Large features are loaded at their first use.
 */

import { Cluster } from '../../cluster/cluster.ts';
import type { Platform } from '../../cluster/lifecycle/platform.ts';
import { writeSimulationCache } from '../threads/code-cache.ts';
import { clusterAdditions } from './cluster-additions.ts';
import { joinCluster, makeToken, rejoiningStart } from './machines/join.ts';
import { nodeEnvironment } from './node-system.ts';
import { objectsIn, prepareServer } from './own-server.ts';
import { restartApiServers } from './restart-api-servers.ts';
import { openThreadBackend } from './thread-backend.ts';

export const nodePlatform: Platform = {
  ...nodeEnvironment,
  loadRoles: async (bugs) => (await import('./load-simulated-roles.ts')).loadSimulatedRoles(bugs),
  loadPods: async () => clusterAdditions.get('a network in simulation').loadPods(),
  onSimulationEnd: writeSimulationCache,
  services: {
    openThreadBackend,
    join: (options) => joinCluster(nodePlatform, options),
    rejoiningStart,
    joinToken: makeToken,
    pushImage: async (...call) => clusterAdditions.get('pushImage').pushImage(...call),
    async saveSnapshot(cluster, path) {
      const { saveSnapshot } = await import('../recovery/save-snapshot.ts');
      return saveSnapshot(cluster, cluster.parts.clusterId, path);
    },
    dashboard: async (...call) => clusterAdditions.get('dashboard').dashboard(...call),
    restartApiServers,
    prepareServer,
    objectsIn,
  },
};

Cluster.setDefaultPlatform(nodePlatform);

export { Cluster };
