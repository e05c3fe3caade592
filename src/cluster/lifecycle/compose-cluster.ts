/**
 * Wires the parts of a cluster together into a `RunningCluster`, for a new cluster or for a fork. No master or node
 * runs yet at this point. The fabric runs threads and actors, the bridge is the actor that sends the requests of user
 * code, and the roster is the list of masters.
 */

import { must } from '../../base/assert.ts';
import type { Random } from '../../base/random.ts';
import { machineProxyPath } from '../../kubernetes/protocol/proxy.ts';
import { Launcher } from '../../runtime/fabric/launcher.ts';
import { ThreadSupervisor } from '../../runtime/fabric/thread-supervisor.ts';
import type { ThreadDesign } from '../../runtime/fabric/topology.ts';
import { PublishedPorts } from '../api/published-ports.ts';
import { Bridge } from '../fabric/bridge.ts';
import type { ClusterFabric } from '../fabric/cluster-fabric.ts';
import { SimulatedFabric } from '../fabric/simulated-fabric.ts';
import { MemberRequests } from '../membership/member-requests.ts';
import type { CheckedOptions } from '../options/options.ts';
import type { BlueprintOptions } from '../topology/blueprint.ts';
import { designCluster } from '../topology/cluster.ts';
import type { DataFolder } from '../topology/data-folder.ts';
import { areLinked } from '../topology/links.ts';
import { designMaster } from '../topology/masters.ts';
import type { MemberList } from '../topology/member-list.ts';
import { bridgePath, etcdPath, gatewayPath, ownThread } from '../topology/names.ts';
import { designNode } from '../topology/nodes.ts';
import type { MachineParts } from './backend.ts';
import { type ListenerRef, Listeners } from './listeners.ts';
import { RunningCluster } from './running-cluster.ts';
import type { RunningPlatform } from './running-platform.ts';

export interface ClusterFoundation {
  readonly platform: RunningPlatform<RunningCluster>;
  readonly options: CheckedOptions;
  readonly seed: number;
  /** For the requests of user code. */
  readonly random: Random;
  readonly fabric: ClusterFabric;
  readonly bridge: Bridge;
  readonly folder: DataFolder;
  readonly roster: MemberList;
  /** Null for a simulated cluster. */
  readonly machine: MachineParts | null;
}

export function composeCluster(foundation: ClusterFoundation): RunningCluster {
  const { platform, options, seed, random, fabric, bridge, folder, roster, machine } = foundation;
  const identity = machine?.identity ?? null;
  const published = new PublishedPorts(() => launcher.reconfigureAt([machineProxyPath]));
  const drafted = { options, dataFolder: folder.path, ...folder, roster, ownThread, identity, published };
  let blueprint: BlueprintOptions = { ...drafted, os: platform.os, ...machine?.blueprint };
  const topology = designCluster(blueprint);
  const launcher = new Launcher({ fabric, topology, areLinked, ownThread, ownPaths: [bridgePath] });
  const supervisor = new ThreadSupervisor(fabric, launcher, seed, (thread) =>
    cluster.reports.emit({ type: 'threadCrashed', wallMs: fabric.wallMs(), thread, reason: 'given up' }),
  );
  const listenersOf = (master: string): readonly ListenerRef[] => [
    ...(roster.has(master, 'apiserver') ? [gatewayPath(master)] : []),
    ...(options.serveEtcd && roster.has(master, 'store') ? [etcdPath(master)] : []),
  ];
  const listeners = new Listeners(
    bridge,
    identity,
    async () => machine?.saveIdentity(),
    (paths) => launcher.reconfigureAt(paths),
    listenersOf,
  );
  const cluster: RunningCluster = new RunningCluster({
    platform,
    options,
    fabric,
    bridge,
    launcher,
    supervisor,
    clusterId: folder.clusterId,
    folder,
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
    resources: {
      async open(name) {
        await listeners.open(name);
        // The faults that are in force must also reach the new port.
        if (options.serveEtcd) await cluster.faults.pods.inspect();
      },
      clear: (name) => Promise.all([listeners.close(name), folder.eraseReplica(name)]).then(() => {}),
    },
    replicaFiles:
      fabric instanceof SimulatedFabric ? fabric.replicaFiles : must(machine, 'threads run on a machine').replicaFiles,
    cleanUp: folder.cleanUp,
    published,
    identity,
  });
  const { queue, masters, status } = cluster;
  const requests = new MemberRequests({ roster, queue, launcher, masters, status });
  bridge.respond = ({ request }) => requests.respond(request);
  bridge.removeActor = (name) => cluster.spawnedActors.retire(name);
  return cluster;
}
