/**
 * Implements `Cluster.start`: opens the cluster's folder, chooses the fabric (worker threads or simulation), starts the
 * actors of all masters and nodes, and waits until the cluster is ready. If that fails, everything that was started is
 * stopped and removed.
 */

import { Random } from '../../base/random.ts';
import type { FabricEvents } from '../../runtime/fabric/fabric.ts';
import { reloadingActorFile } from '../../runtime/spawned/definitions.ts';
import { StarvationClock } from '../../waiting/starvation-clock.ts';
import { hasCondition } from '../api/waits.ts';
import { Bridge } from '../fabric/bridge.ts';
import { checkOptions, checkStartOptions } from '../options/check-options.ts';
import { hasPart, type MasterOptions, masterParts } from '../options/core/control-plane.ts';
import { needed } from '../options/environment.ts';
import { learnersProblem } from '../options/master-options.ts';
import {
  type CheckedOptions,
  type ClusterOptions,
  ClusterOptionsError,
  type StartOptions,
} from '../options/options.ts';
import type { DataFolder } from '../topology/data-folder.ts';
import { foundersOf } from '../topology/masters.ts';
import { firstMemberList, lacksKubernetes, MemberList, type MemberListRecord } from '../topology/member-list.ts';
import { bridgePath, firstOfMachine, ownThread } from '../topology/names.ts';
import { areNodesSaved } from '../topology/nodes.ts';
import type { Backend } from './backend.ts';
import { composeCluster } from './compose-cluster.ts';
import { laterNodes, startLaterNodes } from './node-waves.ts';
import type { Platform, StartVariant } from './platform.ts';
import { NodeCountMismatch, restoreNodes, type Sizing } from './restore-nodes.ts';
import type { RunningCluster } from './running-cluster.ts';
import { applyStartManifests, readStartManifests } from './start-manifests.ts';

export type { StartVariant };

const cutDamagedLogError =
  'cutDamagedLog only applies to a single-master cluster; with several masters the others still have the data, so replace the damaged master';

/** Starts a cluster, or this machine's part of one. Resolves when it is ready. */
export async function startCluster(
  platform: Platform,
  given: StartOptions,
  variant: StartVariant = {},
): Promise<RunningCluster> {
  refuseInActorFile();
  const options = await withConfigFile(platform, given);
  const sized = (nodes: number | undefined): CheckedOptions =>
    checkOptions(nodes === undefined ? options : { ...options, nodes }, platform.os);
  const count = options.nodes;
  const checked = await withPlugins(sized(count ?? variant.defaultNodes), platform);
  if (checked.dataDirectory !== null && variant.openThreadBackend === undefined) {
    const again = await platform.services?.rejoiningStart(options);
    if (again) return startCluster(platform, again.options, { ...variant, ...again.variant });
  }
  const manifests = await readStartManifests(checked.apply, platform);
  const bridge = new Bridge(bridgePath);
  let cluster: RunningCluster | undefined;
  const events: FabricEvents = {
    onEvent: (thread, event) => cluster?.onThreadEvent(thread, event),
    onCrash: (thread, reason) => cluster?.onThreadCrash(thread, reason),
  };
  const backend = await openBackend(platform, checked, variant);
  const { folder, seed } = backend;
  const asked = { ...checked, machine: backend.machine };
  const fabric = await backend.openFabric(bridge, events);
  const startedMs = fabric.monotonicMs();
  for (const message of asked.stages.warnings) {
    asked.log?.({ wallMs: fabric.wallMs(), actor: 'main/stages', level: 'warn', message, fields: {} });
  }
  try {
    const roster = new MemberList(rosterOf(asked, options.masters, folder), folder.saveRoster, asked.kubernetes);
    if (folder.isExisting) await adoptKubernetes(asked, roster, folder);
    if (folder.isExisting && options.controlPlane) await adoptControlPlane(asked.controlPlane, roster, folder);
    if (asked.cutDamagedLog && roster.replicas().length > 1) throw new ClusterOptionsError(cutDamagedLogError);
    const machine = (await backend.claim?.(roster)) ?? null;
    const random = new Random(seed, 'requests');
    if (!folder.isExisting) await folder.found(roster.record, foundersOf(asked, roster));
    cluster = composeCluster({
      platform,
      options: asked,
      seed,
      random,
      fabric,
      bridge,
      folder,
      roster,
      machine,
    });
    await launch(cluster, backend, { count, sized });
    for (const { service, ...address } of asked.publish) await cluster.publish(service, address);
    await applyStartManifests(manifests, cluster.api, asked.progress);
    cluster.announceReady(fabric.monotonicMs() - startedMs);
    return cluster;
  } catch (error) {
    const explained = backend.onFailure?.(error) ?? error;
    if (cluster === undefined) {
      await fabric.close();
      await folder.cleanUp();
    } else await cluster.stop();
    if (error instanceof NodeCountMismatch)
      return startCluster(platform, options, { ...variant, defaultNodes: error.nodes });
    throw explained;
  }
}

/** Resolves with the options that include those of their config file. */
async function withConfigFile(platform: Platform, given: StartOptions): Promise<ClusterOptions> {
  const { config, others } = checkStartOptions(given);
  if (config === undefined) return others;
  const { readConfig } = await import('../options/config-file.ts');
  const complete = (written: ClusterOptions): ClusterOptions => ({ ...written, ...others });
  return complete(await readConfig(config, platform, complete));
}

async function openBackend(platform: Platform, options: CheckedOptions, variant: StartVariant): Promise<Backend> {
  const { simulatedSeed } = options;
  if (simulatedSeed !== null) {
    const { simulatedBackend } = await import('./simulated-backend.ts');
    return simulatedBackend(platform, simulatedSeed, options, variant.inspector);
  }
  const services = needed(platform.services, 'a cluster without the option simulated');
  return variant.openThreadBackend?.(options) ?? services.openThreadBackend(options);
}

/** Starts the actors, waits until they serve, and continues what an earlier run has left unfinished. */
async function launch(cluster: RunningCluster, backend: Backend, sizing: Sizing): Promise<void> {
  const { options, fabric, launcher } = cluster.parts;
  const { folder } = backend;
  const clock = new StarvationClock(fabric);
  for (const warning of folder.warnings ?? []) {
    options.progress(`warning: ${warning}`);
    fabric.environment.warn(warning, 'DataDirectoryWarning');
  }
  await fabric.startActors(ownThread, [{ path: bridgePath, role: 'bridge', args: null, incarnation: 1 }]);
  await cluster.refusals.failIfUnstartable(async () => {
    await fabric.drive(launcher.start(laterNodes(cluster.nodes.names())));
    if (areNodesSaved(options)) await restoreNodes(cluster, folder, sizing, clock);
    await backend.serve?.(cluster, clock);
    await startLaterNodes(cluster.nodes.names(), {
      clock,
      isReady: (name) =>
        cluster.api.get(`node/${name}`).then(
          (node) => hasCondition(node, 'Ready'),
          () => false,
        ),
      start: (wave) => fabric.drive(launcher.startMembers(wave)),
      progress: options.progress,
    });
    await cluster.status.forStart(clock).untilReady(options.progress);
  });
  if (folder.isExisting) await cluster.masters.resume();
  for (const text of cluster.refusals.advice()) options.progress(text);
  if (options.serveFaultPlans) await cluster.planObjects.start();
  // What the API serves is decided by the first machine.
  else if (options.kubernetes && folder.isExisting && !backend.isJoining) await cluster.planObjects.withdraw();
  await folder.keepReserve();
  backend.onReady?.();
}

/** Before anything starts, compiles the user's scheduler plugins and checks the configuration of the scheduler. */
async function withPlugins(options: CheckedOptions, platform: Platform): Promise<CheckedOptions> {
  const { scheduler } = options;
  const isUsual = scheduler?.modules.length === 0 && Object.keys(scheduler.configuration).length === 0;
  if (scheduler === null || isUsual) return options;
  const { checkScheduler } = await import('../options/check-scheduler.ts');
  return { ...options, scheduler: await checkScheduler(scheduler, platform) };
}

/**
 * Returns the masters of the existing cluster, or new ones. Throws ClusterOptionsError if the options ask for a
 * different number of masters than the existing cluster has.
 */
function rosterOf(options: CheckedOptions, asked: number | undefined, { path, roster }: DataFolder): MemberListRecord {
  if (roster === null) {
    // The learners of an existing cluster may have been promoted.
    const problem = learnersProblem(options);
    if (problem !== null) throw new ClusterOptionsError(problem);
    return firstMemberList(options.controlPlane, firstOfMachine(options.machine).master, options.learners);
  }
  const held = roster.masters.filter(({ phase }) => phase === 'member').length;
  if (asked === undefined || asked === held) return roster;
  throw new ClusterOptionsError(
    `${path} holds a cluster of ${held} masters, not ${asked}; omit masters, or set it to ${held}`,
  );
}

/**
 * A cluster cannot gain or lose Kubernetes once it has served. Snapshots and logs do not say which kind it was, so the
 * first start of a directory that was made from them decides.
 */
async function adoptKubernetes({ kubernetes }: CheckedOptions, roster: MemberList, folder: DataFolder): Promise<void> {
  if (kubernetes !== lacksKubernetes(roster.record)) return;
  const areReplicas = roster.present().every((name) => roster.has(name, 'store'));
  if (!kubernetes && folder.hasKubeconfig === false && areReplicas) return roster.adoptUsualParts();
  const advice = kubernetes ? 'without Kubernetes: start it with' : 'with Kubernetes: omit';
  throw new ClusterOptionsError(
    `${folder.path} holds a cluster ${advice} kubernetes: false (--no-kubernetes), or use another directory`,
  );
}

/** Gives the masters of an existing cluster the versions of the option. Throws if their parts differ from it. */
async function adoptControlPlane(
  asked: readonly MasterOptions[],
  roster: MemberList,
  { path }: DataFolder,
): Promise<void> {
  const describe = (master: MasterOptions): string =>
    `[${masterParts.filter((part) => hasPart(master, part)).join(', ')}${master.replicas === 'own' ? '; own replica' : ''}]`;
  const held = roster
    .members()
    .map((name) => describe(roster.optionsOf(name)))
    .join(' ');
  if (held !== asked.map(describe).join(' '))
    throw new ClusterOptionsError(`${path} holds masters that do not match controlPlane: ${held}; omit controlPlane`);
  for (const [index, name] of roster.members().entries()) {
    const version = asked[index]?.emulatedVersion;
    if (version !== undefined) await roster.setVersion(name, version);
  }
}

/**
 * Throws if a file that defines actors uses a cluster while an actor is loading it. Otherwise each of its actors would
 * start another cluster and spawn itself there, without end.
 */
export function refuseInActorFile(): void {
  const url = reloadingActorFile();
  if (url === undefined) return;
  throw new ClusterOptionsError(
    `${url} defines actors and also uses a cluster, but each actor loads its file again: move the actors to a file of their own`,
  );
}
