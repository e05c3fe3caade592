/**
 * Starts the nodes of a cluster that saves its list of nodes in the store, which is one with a data directory or an
 * external etcd. `startCluster` calls it once the masters have been started, because only then can the list be read.
 */
import { Deadline } from '../../waiting/deadline.ts';
import type { StarvationClock } from '../../waiting/starvation-clock.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import { nodesMax } from '../options/core/table.ts';
import type { CheckedOptions } from '../options/options.ts';
import { ungroupedCount } from '../topology/core/node-list.ts';
import type { DataFolder } from '../topology/data-folder.ts';
import { keepFormerHostPaths } from './former-host-paths.ts';
import { laterNodes } from './node-waves.ts';
import type { RunningCluster } from './running-cluster.ts';

export interface Sizing {
  /** The option `nodes`, or undefined if it was left out. */
  readonly count: number | undefined;
  /** Returns the options with the defaults for a number of nodes. */
  readonly sized: (nodes: number) => CheckedOptions;
}

/** The masters were started with the timings for another number of nodes, so the start has to begin again. */
export class NodeCountMismatch extends Error {
  readonly nodes: number;

  constructor(nodes: number) {
    super(`the cluster has ${nodes} nodes`);
    this.nodes = nodes;
  }
}

const storeTimeoutMs = 30_000;

/** Starts the saved nodes, except those that node-waves.ts starts later. Rejects with NodeCountMismatch. */
export async function restoreNodes(
  cluster: RunningCluster,
  folder: DataFolder,
  sizing: Sizing,
  clock: StarvationClock,
): Promise<void> {
  const { count, sized } = sizing;
  const { nodes } = cluster;
  const status = cluster.status.forStart(clock);
  const { options, launcher, roster } = cluster.parts;
  await status.untilLeader();
  const hasData = folder.isExisting || options.etcd !== null;
  const timeoutMs = storeTimeoutMs + (await status.maxWaitMs());
  const isServing = async (): Promise<boolean> =>
    (await Promise.all(roster.withPart('apiserver').map((master) => status.isServing(master)))).includes(true);
  const untilServing = (): Promise<unknown> => waitUntil(new Deadline(clock, timeoutMs), isServing);
  const list = await nodes.restore({ count, hasData, timeoutMs: Math.round(timeoutMs * clock.slowdown), untilServing });
  const size = Math.min(ungroupedCount(list), nodesMax);
  if (count === undefined && sized(size).timing.heartbeatFactor !== options.timing.heartbeatFactor) {
    throw new NodeCountMismatch(size);
  }
  if (count !== undefined && count !== ungroupedCount(list)) {
    options.progress(`keeping ${size} nodes instead of ${count}, because nodes were added or removed since`);
  }
  await keepFormerHostPaths(cluster, folder, untilServing);
  nodes.addToTopology(sized(Math.min(list.nodes.length, nodesMax)).nodesPerThread);
  const names = nodes.names();
  await launcher.startMembers(names.slice(0, names.length - laterNodes(names).length));
}
