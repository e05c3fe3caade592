/** Starts the cluster of `threemaster start`, or this machine's part of a cluster that it joins or has joined. */

import type { Start } from '../cluster/lifecycle/platform.ts';
import type { ClusterOptions } from '../cluster/options/options.ts';
import { joiningStart, rejoiningStart } from '../platform/cluster/machines/join.ts';
import { tokenOfFlags } from '../platform/cluster/machines/join-token.ts';
import { Cluster, nodePlatform } from '../platform/cluster/node-platform.ts';
import { openThreadBackend } from '../platform/cluster/thread-backend.ts';
import { cliAdditions } from './cli-additions.ts';
import { CommandError } from './command-error.ts';
import type { StartRequest } from './core/start-request.ts';
import type { Home } from './home.ts';
import type { SavedOptions } from './saved-options.ts';

interface NamedStart {
  readonly home: Home;
  readonly name: string;
  readonly request: StartRequest;
  readonly kept: SavedOptions;
}

const rootWarning =
  'warning: as root, pods of the runtime process can signal any process of this machine. A preStop hook such as `kill 1` reaches its init. Start the cluster as another user, or use --runtime containers';

/**
 * Without `--nodes`, the nodes that are recorded in the cluster's data are used, and the CLI's saved number only if
 * there are none.
 */
export async function startOrJoin(named: NamedStart, { nodes: _, ...others }: ClusterOptions): Promise<Cluster> {
  const { nodes } = named.request;
  const { options, variant } = await startOf(named, nodes === undefined ? others : { ...others, nodes });
  const blocker = options.runtime === 'containers' ? await cliAdditions.get('containers').blockerOfContainers() : null;
  if (blocker !== null) options.progress?.(`warning: the pods will not start: ${blocker}`);
  const runtimes = [options.runtime, ...(options.machines ?? []).map(({ runtime }) => runtime)];
  if (runtimes.includes('process') && process.getuid?.() === 0) options.progress?.(rootWarning);
  return Cluster.startOn(nodePlatform, options, { ...variant, defaultNodes: named.kept.nodes });
}

async function startOf({ home, name, request, kept }: NamedStart, options: ClusterOptions): Promise<Start> {
  const { join, adminToken = '' } = request;
  const identityFolder = home.identityFolder(name, kept.joined !== undefined);
  if (join !== undefined) {
    const token = tokenOfFlags({ ...join, token: join.token === '' ? adminToken : join.token });

    return joiningStart({ ...options, server: join.server, token }, identityFolder);
  }
  const again = await rejoiningStart(options, identityFolder);
  if (again !== null) return again;
  if (kept.joined !== undefined) {
    throw new CommandError(
      `this machine has joined the cluster at ${kept.joined}, but has no saved certificate: use \`threemaster join\` again, with a token of that cluster`,
    );
  }
  return { options, variant: { openThreadBackend: (checked) => openThreadBackend(checked, { identityFolder }) } };
}
