/**
 * Gives the API servers of a running cluster other settings, such as certificates, and another port. The API servers,
 * their gateways and the balancer start again. The stored data is not affected.
 */
import { dirname } from 'node:path';
import { must } from '../../base/assert.ts';
import type { RunningCluster } from '../../cluster/lifecycle/running-cluster.ts';
import type { Serving } from '../../cluster/lifecycle/running-platform.ts';
import { checkApiServerOptions } from '../../cluster/options/api-server-options.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { balancerPath, gatewayPath } from '../../cluster/topology/names.ts';
import { nodeSystem } from './node-system.ts';
import { openAccess } from './open-access.ts';

const roles: ReadonlySet<string> = new Set(['apiserver', 'gateway', 'balancer']);

/** Resolves when clients can connect at the new port. Rejects with ClusterOptionsError for invalid settings. */
export async function restartApiServers(cluster: RunningCluster, { port, apiServer }: Serving): Promise<void> {
  const { options, identity, launcher, listeners, roster, redesign } = cluster.parts;
  if (identity === null)
    throw new ClusterOptionsError(
      'a simulated cluster has no address or kubeconfig: use cluster.api, or start it without the option simulated',
    );
  const checked = checkApiServerOptions(apiServer, nodeSystem);
  if (typeof checked === 'string') throw new ClusterOptionsError(checked);
  const { kubeconfigPath, etcd } = must(cluster.access, 'a cluster that was started has an address');
  identity.ports[balancerPath] = port;
  // The former gateways may not have closed their ports yet.
  for (const name of roster.members()) identity.ports[gatewayPath(name)] = 0;
  await launcher.replaceActors(redesign(checked), ({ role }) => roles.has(role));
  await listeners.openAll(roster.members(), [balancerPath]);
  const changed = { ...options, apiServer: checked };
  cluster.access = { ...(await openAccess(changed, dirname(kubeconfigPath), identity, cluster.api)), etcd };
}
