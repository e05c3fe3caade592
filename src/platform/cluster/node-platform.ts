/**
 * Implements `Platform`, the interface through which a cluster uses its JavaScript runtime, for Node.js, and exports
 * `Cluster` with this platform as the default. Large features are loaded at their first use.
 */

import { Cluster } from '../../cluster/cluster.ts';
import type { Platform } from '../../cluster/lifecycle/platform.ts';
import { unscoped } from '../nodejs/scopes/scope.ts';
import { writeSimulationCache } from '../threads/code-cache.ts';
import { clusterAdditions } from './cluster-additions.ts';
import { nodeEnvironment } from './node-system.ts';
import { objectsIn, prepareServer } from './own-server.ts';
import { restartApiServers } from './restart-api-servers.ts';

// These read the real clock when they are loaded, so they must not be loaded within the scope of a simulated test.
const loadThreads = (): Promise<typeof import('./thread-backend.ts')> => unscoped(() => import('./thread-backend.ts'));
const loadJoin = (): Promise<typeof import('./machines/join.ts')> => unscoped(() => import('./machines/join.ts'));

export const nodePlatform: Platform = {
  ...nodeEnvironment,
  loadRoles: async (bugs) => (await import('./load-simulated-roles.ts')).loadSimulatedRoles(bugs),
  loadPods: async () => clusterAdditions.get('a network in simulation').loadPods(),
  onSimulationEnd: writeSimulationCache,
  services: {
    openThreadBackend: async (options) => (await loadThreads()).openThreadBackend(options),
    join: async (options) => (await loadJoin()).joinCluster(nodePlatform, options),
    rejoiningStart: async (options) => (await loadJoin()).rejoiningStart(options),
    joinToken: async (cluster) => (await cluster.parts.fabric.whileStill(loadJoin)).makeToken(cluster),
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
