/**
 * Puts the parts of a cluster together, for a new cluster or for a fork. At this point, only the fabric's own thread is
 * running.
 */

import type { Random } from '../../base/random.ts';
import { machineProxyPath } from '../../kubernetes/protocol/proxy.ts';
import type { DataFolder } from '../../platform/data-directory/data-folder.ts';
import type { ClusterIdentity } from '../../platform/data-directory/identity.ts';
import { replicaFilesIn } from '../../platform/data-directory/replica-files.ts';
import { machineResolver } from '../../platform/io/names/machine-resolver.ts';
import type { Inspector } from '../../runtime/host/inspector.ts';
import type { ModulesEvent } from '../../runtime/ports/modules-port.ts';
import type { SimulatedRoles } from '../../runtime/sim/simulated-roles.ts';
import { Universe } from '../../runtime/sim/universe.ts';
import { PublishedPorts } from '../api/published-ports.ts';
import { Bridge } from '../fabric/bridge.ts';
import type { Fabric, FabricEvents } from '../fabric/fabric.ts';
import { Launcher } from '../fabric/launcher.ts';
import { SimulatedFabric } from '../fabric/simulated-fabric.ts';
import { emptyServersWorld } from '../fabric/simulated-servers.ts';
import { ThreadSupervisor } from '../fabric/thread-supervisor.ts';
import { answerMemberChange } from '../membership/member-requests.ts';
import type { CheckedOptions } from '../options/options.ts';
import type { BlueprintOptions } from '../topology/blueprint.ts';
import { designCluster } from '../topology/cluster.ts';
import { designMaster } from '../topology/masters.ts';
import type { MemberList } from '../topology/member-list.ts';
import { bridgePath, etcdPath, gatewayPath, ownThread } from '../topology/names.ts';
import { designNode } from '../topology/nodes.ts';
import type { ThreadDesign } from '../topology/topology.ts';
import { type ListenerRef, Listeners } from './listeners.ts';
import { RunningCluster } from './running-cluster.ts';

export interface ClusterFoundation {
  readonly options: CheckedOptions;
  readonly seed: number;
  /** For the requests of user code. */
  readonly random: Random;
  readonly fabric: Fabric;
  readonly bridge: Bridge;
  readonly folder: DataFolder;
  readonly roster: MemberList;
  readonly identity: ClusterIdentity | null;
  readonly importedModules: Map<string, ModulesEvent>;
}

export interface ComposedCluster {
  readonly cluster: RunningCluster;
  readonly listeners: Listeners;
}

export function composeCluster(foundation: ClusterFoundation): ComposedCluster {
  const { options, seed, random, fabric, bridge, folder, roster, identity, importedModules } = foundation;
  const published = new PublishedPorts(() => launcher.reconfigureAt([machineProxyPath]));
  const drafted = { options, dataFolder: folder.path, ...folder, roster, ownThread, identity, published };
  let blueprint: BlueprintOptions = identity === null ? drafted : { ...drafted, machineResolver: machineResolver() };
  const topology = designCluster(blueprint);
  const launcher = new Launcher({ fabric, topology, ownThread, ownPaths: [bridgePath] });
  const supervisor = new ThreadSupervisor(fabric, launcher, seed, (thread) =>
    cluster.onThreadCrash(thread, 'given up'),
  );
  const listenersOf = (master: string): readonly ListenerRef[] =>
    options.serveEtcd ? [gatewayPath(master), etcdPath(master)] : [gatewayPath(master)];
  const listeners = new Listeners(
    bridge,
    identity,
    options.dataDirectory,
    (paths) => launcher.reconfigureAt(paths),
    listenersOf,
  );
  const cluster: RunningCluster = new RunningCluster({
    options,
    fabric,
    bridge,
    launcher,
    supervisor,
    clusterId: folder.clusterId,
    random,
    roster,
    designMaster: (name) => {
      const { store, api, control, others } = designMaster(blueprint, name);
      const located = (part: ThreadDesign): ThreadDesign => launcher.located(part);
      return { store: located(store), api: located(api), control: located(control), others };
    },
    redesign: (apiServer) => {
      blueprint = { ...blueprint, options: { ...options, apiServer } };
      return designCluster(blueprint);
    },
    listeners,
    designNode: (index, group) => designNode(blueprint, index, group),
    places: {
      open: (name) => listeners.open(name),
      clear: (name) => Promise.all([listeners.close(name), folder.eraseReplica(name)]).then(() => {}),
    },
    replicaFiles: fabric instanceof SimulatedFabric ? fabric.replicaFiles : replicaFilesIn(folder.path),
    cleanUp: folder.cleanUp,
    importedModules,
    published,
    identity,
  });
  bridge.answer = ({ request }) => answerMemberChange(request, cluster.masters, roster);
  return { cluster, listeners };
}

/** Returns the fabric of a simulated cluster, with its own thread. */
export function simulatedFabric(
  simulatedRoles: SimulatedRoles,
  seed: number,
  bridge: Bridge,
  events: FabricEvents,
  modules: ReadonlyMap<string, ModulesEvent>,
  inspector?: Inspector,
): SimulatedFabric {
  const universe = new Universe({ seed, ...(inspector === undefined ? {} : { inspector }) });
  const servers = emptyServersWorld();
  return new SimulatedFabric({
    universe,
    bridge,
    servers,
    simulatedRoles,
    rolesOf: (entry) => simulatedRoles(entry, universe, { modules, ...servers }),
    ownThread,
    ownRoles: [bridge.role()],
    ...events,
  });
}
