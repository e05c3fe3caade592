/**
 * Starts a cluster: opens its folder, chooses the fabric, starts the topology, and waits until the cluster is ready. If
 * that fails, everything that was started is stopped and removed.
 */
import { randomInt } from 'node:crypto';
import { must } from '../../base/assert.ts';
import { Random } from '../../base/random.ts';
import type { AcceptedInvitation } from '../../platform/cluster/machines/read-invitation.ts';
import { openAccess } from '../../platform/cluster/open-access.ts';
import { openIdentity } from '../../platform/cluster/open-identity.ts';
import { WorkerFabric } from '../../platform/cluster/worker-fabric.ts';
import {
  type DataFolder,
  fullMessage,
  persistentFolder,
  simulatedFolder,
  temporaryFolder,
} from '../../platform/data-directory/data-folder.ts';
import type { EtcdClaim } from '../../platform/data-directory/etcd-claim.ts';
import { openEtcdAccess } from '../../platform/data-directory/etcd-files.ts';
import type { EtcdHold } from '../../platform/data-directory/etcd-hold.ts';
import type { ClusterIdentity } from '../../platform/data-directory/identity.ts';
import { isNoSpace } from '../../platform/io/disk/no-space.ts';
import type { Inspector } from '../../runtime/host/inspector.ts';
import type { ModulesEvent } from '../../runtime/ports/modules-port.ts';
import { Bridge } from '../fabric/bridge.ts';
import type { Fabric, FabricEvents } from '../fabric/fabric.ts';
import { type CheckedOptions, type ClusterOptions, ClusterOptionsError, checkOptions } from '../options/options.ts';
import { foundersOf } from '../topology/masters.ts';
import { firstMemberList, MemberList, type MemberListRecord } from '../topology/member-list.ts';
import {
  bridgePath,
  etcdPath,
  firstOfMachine,
  listenHost,
  machineOf,
  ownThread,
  registryPath,
} from '../topology/names.ts';
import { composeCluster, simulatedFabric } from './compose-cluster.ts';
import type { Listeners } from './listeners.ts';
import type { RunningCluster } from './running-cluster.ts';

const seedsMax = 2 ** 47;
const cutDamagedLogError =
  'cutDamagedLog is for a cluster of one master; of several, the others have what one has lost, and a new master can take its place';

/**
 * Starts a cluster, or this machine's part of the cluster that has invited it. Resolves when it is ready. `inspector`
 * is for simulated clusters.
 */
export async function startCluster(
  options: ClusterOptions,
  invitation?: AcceptedInvitation,
  inspector?: Inspector,
): Promise<RunningCluster> {
  const checked = checkOptions(options);
  const importedModules = new Map([[checked.scheduler?.modules.join() ?? '', await pluginsOf(checked)]]);
  const bridge = new Bridge(bridgePath);
  let cluster: RunningCluster | undefined;
  const events: FabricEvents = {
    onEvent: (thread, event) => cluster?.onThreadEvent(thread, event),
    onCrash: (thread, reason) => cluster?.onThreadCrash(thread, reason),
  };
  const claim = await openClaim(checked);
  let hold: EtcdHold | null = null;
  const opened = await openDataFolder(checked, claim);
  const cleanUp = async (): Promise<void> => {
    await hold?.release();
    await opened.cleanUp();
  };
  const folder = { ...opened, cleanUp };
  const isNewMachine = invitation !== undefined && folder.roster === null;
  // Only machines that share an etcd have ranges of numbers. Otherwise high numbers come from replaced masters.
  const machine = claim === null ? 0 : isNewMachine ? await claim.addMachine() : machineOf(folder.roster);
  const asked = { ...checked, machine };
  const seed = seedOf(asked, folder);
  const fabric = await openFabric(asked, seed, bridge, events, importedModules, inspector);
  const startedMs = fabric.monotonicMs();
  for (const message of asked.stages.warnings) {
    asked.log?.({ wallMs: fabric.wallMs(), actor: 'main/stages', level: 'warn', message, fields: {} });
  }
  try {
    const roster = new MemberList(rosterOf(asked, options.masters, folder), folder.saveRoster);
    if (asked.cutDamagedLog && roster.replicas().length > 1) throw new ClusterOptionsError(cutDamagedLogError);
    const identity = await openIdentity(asked, folder, invitation);
    const random = new Random(seed, 'requests');
    const foundation = { options: asked, seed, random, fabric, bridge, folder, roster, identity, importedModules };
    hold = await openHold(asked, roster);
    if (!isNewMachine) await claim?.take(folder);
    claim?.close();
    if (!folder.isExisting) await folder.found(roster.record, foundersOf(asked, roster));
    const composed = composeCluster(foundation);
    cluster = composed.cluster;
    const { launcher } = cluster.parts;
    await fabric.startActors(ownThread, [{ path: bridgePath, role: 'bridge', args: null, incarnation: 1 }]);
    const serve = serveFrom(cluster, folder, identity, composed.listeners);
    await cluster.refusals.failIfUnstartable(async () => {
      await fabric.drive(launcher.start());
      await serve(asked);
    });
    for (const text of cluster.refusals.advice()) asked.progress(text);
    if (folder.isExisting) await cluster.masters.resume();
    if (asked.serveFaultPlans) await cluster.planObjects.start();
    // What the API serves is decided by the first machine.
    else if (folder.isExisting && invitation === undefined) await cluster.planObjects.withdraw();
    await folder.keepReserve();
    cluster.announceReady(fabric.monotonicMs() - startedMs);
    return cluster;
  } catch (error) {
    claim?.close();
    if (cluster === undefined) {
      await fabric.close();
      await folder.cleanUp();
    } else await cluster.stop();
    if (isNoSpace(error)) throw new ClusterOptionsError(fullMessage(folder.path));
    throw error;
  }
}

/**
 * Returns the seed for random names and uids. It differs for each start of the same cluster, so that no name or uid is
 * used twice.
 */
export function seedOf({ simulatedSeed, seed }: CheckedOptions, { starts }: DataFolder): number {
  if (simulatedSeed !== null) return simulatedSeed;
  if (seed === null) return randomInt(seedsMax);
  return starts === 1 ? seed : new Random(seed, 'start', starts).integer(0, seedsMax - 1);
}

/** Returns a function that waits for the listeners, writes the kubeconfig, and waits until the cluster is ready. */
function serveFrom(
  cluster: RunningCluster,
  folder: DataFolder,
  identity: ClusterIdentity | null,
  listeners: Listeners,
) {
  return async (options: CheckedOptions): Promise<void> => {
    if (identity !== null) {
      await cluster.status.untilLeader();
      const others = options.registry === null ? [] : [registryPath];
      await listeners.openAll(cluster.parts.roster.members(), others, await cluster.status.patienceMs());
      const { roster } = cluster.parts;
      const endpoints = (): string[] =>
        roster.members().map((name) => `https://${listenHost}:${identity.ports[etcdPath(name)]}`);
      const etcd = options.serveEtcd ? await openEtcdAccess(folder.path, identity, endpoints) : null;
      cluster.access = { ...(await openAccess(options, folder.path, identity, cluster.api)), etcd };
    }
    await cluster.status.untilReady(options.progress);
  };
}

/** Before anything starts, imports the user's scheduler plugins and checks the configuration of the scheduler. */
async function pluginsOf({ scheduler }: CheckedOptions): Promise<ModulesEvent> {
  const isUsual = scheduler?.modules.length === 0 && Object.keys(scheduler.configuration).length === 0;
  if (scheduler === null || isUsual) return { type: 'imported', modules: [] };
  const { checkScheduler } = await import('../options/check-scheduler.ts');
  return checkScheduler(scheduler);
}

async function openFabric(
  options: CheckedOptions,
  seed: number,
  bridge: Bridge,
  events: FabricEvents,
  modules: ReadonlyMap<string, ModulesEvent>,
  inspector?: Inspector,
): Promise<Fabric> {
  if (options.simulatedSeed !== null) {
    // The code of all actors. Otherwise only worker threads need it.
    const { loadSimulatedRoles } = await import('../../platform/cluster/load-simulated-roles.ts');
    return simulatedFabric(loadSimulatedRoles(options.bugs), seed, bridge, events, modules, inspector);
  }
  return new WorkerFabric({ clusterSeed: seed, bugs: options.bugs, ownThread, ownRoles: [bridge.role()], ...events });
}

/** Connects with the etcd that has the data of the cluster, if there is one. The library for this is large. */
async function openClaim({ etcd }: CheckedOptions): Promise<EtcdClaim | null> {
  if (etcd === null) return null;
  const { EtcdClaim: Claim } = await import('../../platform/data-directory/etcd-claim.ts');
  return new Claim(etcd);
}

/** Makes sure that no other process runs these masters on the same etcd. */
async function openHold({ etcd, progress }: CheckedOptions, roster: MemberList): Promise<EtcdHold | null> {
  if (etcd === null) return null;
  const { EtcdHold: Hold } = await import('../../platform/data-directory/etcd-hold.ts');
  const hold = new Hold(etcd, must(roster.replicas()[0], 'a cluster has a master'));
  try {
    await hold.take(progress);
  } catch (error) {
    await hold.release();
    throw error;
  }
  return hold;
}

/** Opens the data directory or a temporary folder. A simulated cluster has none. */
async function openDataFolder(options: CheckedOptions, claim: EtcdClaim | null): Promise<DataFolder> {
  const { simulatedSeed, dataDirectory, name, etcd } = options;
  if (simulatedSeed !== null) return simulatedFolder(simulatedSeed);
  try {
    const place = `the prefix ${etcd?.prefix} of the etcd at ${etcd?.endpoints.join(', ')}`;
    const elsewhere = claim === null ? null : { place, owner: await claim.examine() };
    return await (dataDirectory === null
      ? temporaryFolder(name, elsewhere)
      : persistentFolder(dataDirectory, elsewhere));
  } catch (error) {
    claim?.close();
    throw error;
  }
}

/**
 * Returns the masters of the existing cluster, or new ones. Throws ClusterOptionsError if the options ask for a
 * different number of masters than the existing cluster has.
 */
function rosterOf(
  { masters, learners, machine }: CheckedOptions,
  asked: number | undefined,
  { path, roster }: DataFolder,
): MemberListRecord {
  if (roster === null) return firstMemberList(masters, firstOfMachine(machine).master, learners);
  const held = roster.masters.filter(({ phase }) => phase === 'member').length;
  if (asked === undefined || asked === held) return roster;
  throw new ClusterOptionsError(
    `${path} holds a cluster of ${held} masters, not ${asked}; leave masters out, or say ${held}`,
  );
}
