/**
 * Forks a simulated cluster. Closures and generators cannot be copied, so the fork repeats the simulation: it starts
 * with the same seed, and receives all outside calls that the original received, at the same virtual times. When it has
 * reached the current state of the original, it continues independently.
 */

import type { FabricEvents } from '../../runtime/fabric/fabric.ts';
import type { Inspector } from '../../runtime/host/inspector.ts';
import { Bridge } from '../fabric/bridge.ts';
import { SimulatedFabric } from '../fabric/simulated-fabric.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { simulatedFolder } from '../topology/data-folder.ts';
import { MemberList } from '../topology/member-list.ts';
import { bridgePath } from '../topology/names.ts';
import { composeCluster } from './compose-cluster.ts';
import { ForkError } from './fork-error.ts';
import type { RunningCluster } from './running-cluster.ts';

export interface ForkOptions {
  /**
   * The seed for all random numbers after the fork. Default: that of the original. The fork then behaves exactly like
   * the original, as long as both receive the same calls.
   */
  readonly seed?: number;
}

/**
 * Resolves with a new cluster in the current state of `original`. Rejects with ForkError or ClusterOptionsError. If an
 * inspector has changed messages of the original, `inspector` must change them in the same way.
 */
export async function forkCluster(
  original: RunningCluster,
  { seed }: ForkOptions,
  inspector?: Inspector,
): Promise<RunningCluster> {
  const { fabric, options } = original.parts;
  if (seed !== undefined && !(Number.isSafeInteger(seed) && seed >= 0)) {
    throw new ClusterOptionsError(`seed must be an integer from 0 to ${Number.MAX_SAFE_INTEGER}, not ${seed}`);
  }
  if (!(fabric instanceof SimulatedFabric) || options.simulatedSeed === null) {
    throw new ForkError('notSimulated', 'only a simulated cluster can be forked: start it with the option simulated');
  }
  const { simulatedSeed } = options;
  return fabric.whileStill(() => {
    checkIsIdle(original);
    return copy(original, fabric, simulatedSeed, seed ?? fabric.universe.seed, inspector);
  });
}

function checkIsIdle({ queue, masters, nodes, faults, faultPlans }: RunningCluster): void {
  if (queue.isClosed) throw new ForkError('stopped', 'the cluster has been stopped: fork it before you call stop');
  const activities = [
    [masters.isChanging, 'a master is joining or leaving'],
    [nodes.isChanging, 'a node is being added or removed'],
    [faults.isShuttingDown, 'a member is shutting down for a restart'],
    [faultPlans.isChanging, 'a fault plan is injecting or healing a fault'],
  ] as const;
  const busy = activities.find(([isActive]) => isActive)?.[1];
  if (busy === undefined) return;
  throw new ForkError('busy', `the cluster cannot be forked while ${busy}: retry a moment later`);
}

async function copy(
  original: RunningCluster,
  from: SimulatedFabric,
  firstSeed: number,
  seed: number,
  inspector?: Inspector,
): Promise<RunningCluster> {
  const { platform, options, roster } = original.parts;
  const history = from.history();
  if (history === null) {
    throw new ForkError('tooLong', 'the history of this cluster is too long to replay: fork it earlier');
  }
  let cluster: RunningCluster | undefined;
  const events: FabricEvents = {
    onEvent: (thread, event) => cluster?.onThreadEvent(thread, event),
    onCrash: (thread, reason) => cluster?.onThreadCrash(thread, reason),
  };
  const { podsFor, simulatedFabric } = await import('./simulated-backend.ts');
  const bridge = new Bridge(bridgePath);
  const fabric = simulatedFabric(
    platform,
    from.simulatedRoles,
    firstSeed,
    bridge,
    events,
    inspector,
    await podsFor(platform, options),
  );
  if (!(await fabric.follow(history, (task) => cluster?.run(task)))) {
    throw new ForkError(
      'diverged',
      'replaying the same seed and calls led to a different state, so something in the cluster is not deterministic: check your actors for real I/O, and your scheduler plugins for Math.random and Date.now',
    );
  }
  // Subscribers of messages observe the original, not the fork.
  void fabric.observeMessages(false);
  const folder = simulatedFolder(firstSeed);
  const ownRoster = new MemberList(roster.record, folder.saveRoster, options.kubernetes);
  cluster = composeCluster({
    platform,
    options,
    seed,
    random: original.parts.random.copy(),
    fabric,
    bridge,
    folder,
    roster: ownRoster,
    machine: null,
  });
  cluster.restoreFrom(original);
  if (seed !== from.universe.seed) {
    fabric.reseed(seed);
    cluster.parts.supervisor.reseed(seed);
    cluster.parts.random.reseed(seed);
  }
  return cluster;
}
