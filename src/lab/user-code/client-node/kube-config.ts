/**
 * Connects programs that use @kubernetes/client-node, 1.x or 2.x, to a simulated cluster. All requests of its API
 * classes, watches, informers and logs use the connection that the KubeConfig provides. This KubeConfig provides one
 * without a network.
 */

import type { Agent } from 'node:http';
import { callback, fields, object } from '../../../base/argument-checks.ts';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import { checkArguments } from '../../common/argument-checks.ts';
import { apiAgent } from './agent.ts';
import { type ApiDispatcher, apiDispatcher } from './dispatcher.ts';

/** The methods of client-node's class KubeConfig that are used here. */
export interface ClientNodeConfig {
  loadFromClusterAndUser(
    cluster: { readonly name: string; readonly server: string; readonly skipTLSVerify: boolean },
    user: { readonly name: string },
  ): void;
}

/** A request of client-node. 2.x takes a dispatcher, and 1.x takes an agent. */
interface RequestContext {
  readonly setDispatcher?: (dispatcher: ApiDispatcher) => void;
  readonly setAgent?: (agent: Agent) => void;
}

/**
 * Returns a KubeConfig for the administrator of a cluster, simulated or not. Pass the class KubeConfig that your
 * program imports, so that the versions match. `exec`, `attach`, `cp` and port-forwarding need a socket, and reject.
 * @example const config = clientNodeConfig(cluster, KubeConfig);
 */
export function clientNodeConfig<Config extends ClientNodeConfig>(
  target: { readonly api: ApiClient },
  KubeConfig: new () => Config,
): Config {
  checkArguments({ cluster: [target, fields({ api: object() }, 'a Cluster')], KubeConfig: [KubeConfig, callback] });
  const { api } = target;
  const config = new KubeConfig();
  // A name that no machine can have. Nothing connects to it.
  const cluster = { name: 'threemaster', server: 'http://threemaster.invalid', skipTLSVerify: true };
  config.loadFromClusterAndUser(cluster, { name: 'kubernetes-admin' });
  const agent = apiAgent(api);
  const dispatcher = apiDispatcher(api);
  return Object.assign(config, {
    applySecurityAuthentication: async (context: RequestContext): Promise<void> => {
      if (context.setDispatcher === undefined) context.setAgent?.(agent);
      else context.setDispatcher(dispatcher);
    },
    applyToFetchOptions: async () => ({ agent }),
    applyToHTTPSOptions: async (): Promise<void> => {
      throw new Error('exec, attach, cp and port-forwarding need a socket, which a simulated cluster does not have');
    },
  });
}
