/**
 * Implements `cluster.recover`, the disaster recovery of a running cluster that has lost its quorum for good. It kills
 * the old masters, and starts a single new one from the newest surviving log (survivor.ts).
 */

import type { ThreadDesign } from '../../runtime/fabric/topology.ts';
import type { RunningCluster } from '../lifecycle/running-cluster.ts';
import { MembershipError } from '../membership/membership-error.ts';
import { ClusterOptionsError } from '../options/options.ts';
import type { RecoveryOptions, RecoveryReport } from '../reports/core/recovery-report.ts';
import { storePath } from '../topology/names.ts';
import { RecoveryError } from './recovery-error.ts';
import { readLogs } from './stored-logs.ts';
import {
  inheritPorts,
  type OldCluster,
  planRecovery,
  type RecoveryPlan,
  refuseIfStartable,
  replaceMasters,
  reportRecovery,
} from './survivor.ts';

/** See Cluster.recover. */
export async function recoverRunning(
  cluster: RunningCluster,
  { dryRun = false, survivor }: RecoveryOptions,
): Promise<RecoveryReport> {
  const { masters, queue, status } = cluster;
  if (cluster.parts.options.etcd !== null)
    throw new ClusterOptionsError('the cluster uses an external etcd: recover it with the etcd tools');
  const candidates = async (): Promise<readonly string[]> =>
    survivor === undefined ? findSurvivors(cluster) : [survivor];
  if (dryRun) return masters.change(async () => reportRecovery(await plan(cluster, await candidates()), true));
  const report = await masters.recover(async () => replaceCluster(cluster, await candidates()));
  await queue.run('recover', async () => {
    await cluster.refusals.failIfUnstartable(() => status.withoutNodes().untilReady(() => {}));
    // The survivor can have missed that a node was added or removed.
    await cluster.nodes.save();
  });
  return report;
}

async function replaceCluster(cluster: RunningCluster, candidates: readonly string[]): Promise<RecoveryReport> {
  const { roster, fabric } = cluster.parts;
  const former = roster.record.masters.map(({ name }) => name);
  // The recovery is planned once in advance, so that it is refused, if at all, before the first master is killed.
  await plan(cluster, candidates);
  const report = reportRecovery(await endOldCluster(cluster, candidates), false);
  cluster.reports.log('masters', 'warn', report.text, {});
  try {
    await startNewCluster(cluster, report.master, former);
  } finally {
    for (const name of former) cluster.reports.emit({ type: 'masterRemoved', wallMs: fabric.wallMs(), name });
    cluster.reports.emit({ type: 'masterAdded', wallMs: fabric.wallMs(), name: report.master });
  }
  return report;
}

function oldCluster({ parts: { roster, clusterId, replicaFiles, options, folder } }: RunningCluster): OldCluster {
  const hasDataDirectory = options.dataDirectory !== null;
  return { roster, clusterId, files: replicaFiles, hasDataDirectory, formerQuotaBytes: folder.formerQuotaBytes };
}

async function plan(cluster: RunningCluster, candidates: readonly string[]): Promise<RecoveryPlan> {
  const old = oldCluster(cluster);
  return planRecovery(old, await readLogs(old.files, old.clusterId, old.roster.replicas()), candidates);
}

/** Returns the masters whose replicas were started and not killed. They can be paused. */
function livingMasters({ parts: { roster, launcher }, faults }: RunningCluster): string[] {
  return roster
    .replicas()
    .filter((name) => launcher.holds(storePath(name)) && faults.downParts(storePath(name)).length === 0);
}

/** Resolves with the masters that run, and then those that are paused. If none runs: with all masters. */
async function findSurvivors(cluster: RunningCluster): Promise<readonly string[]> {
  const { status, parts } = cluster;
  const { names: survivors, areMajority } = await status.survivors(await status.storeStatuses());
  if (areMajority) {
    throw new RecoveryError(
      'hasQuorum',
      `there is nothing to recover: a majority of the masters is running (${survivors.join(', ')}). If they cannot reach each other, heal the network`,
    );
  }
  if (survivors.length > 0) return [...new Set([...survivors, ...livingMasters(cluster)])];
  refuseIfStartable(await readLogs(parts.replicaFiles, parts.clusterId, parts.roster.replicas()));
  return parts.roster.replicas();
}

/**
 * Ends the old masters, and replaces them in the roster. If that fails, starts those again that it has ended. The
 * actors that users have spawned on them keep running, as when a master is removed.
 */
async function endOldCluster(cluster: RunningCluster, candidates: readonly string[]): Promise<RecoveryPlan> {
  const { faults, parts, queue } = cluster;
  const { roster, launcher, designMaster, identity } = parts;
  const storeless = roster.members().filter((name) => !roster.has(name, 'store'));
  const living = [...livingMasters(cluster), ...storeless.filter((name) => faults.downParts(name).length === 0)];
  const old = [...roster.replicas().filter((name) => launcher.holds(storePath(name))), ...storeless];
  let planned: readonly ThreadDesign[] = [];
  // A majority that came back now would acknowledge writes that the new cluster lacks.
  roster.setRetiring(old);
  try {
    for (const name of old) await faults.kill(name, { sparesHostedActors: true });
    // `kill` does nothing in a cluster that is stopping, so the old masters could still be running.
    queue.assertOpen('recover');
    const final = await plan(cluster, candidates);
    await replaceMasters(oldCluster(cluster), final, () => {
      if (identity !== null) inheritPorts(identity.ports, final);
      planned = Object.values(designMaster(final.facts.master)).flat();
      for (const design of planned) launcher.addAsKilled(design);
    });
    return final;
  } catch (error) {
    roster.setRetiring([]);
    await launcher.removeDesigns(planned);
    for (const name of living) await faults.restart(name, { sparesHostedActors: true });
    throw error;
  } finally {
    roster.setRetiring([]);
  }
}

async function startNewCluster({ parts, faults, masters }: RunningCluster, master: string, former: readonly string[]) {
  const { launcher, designMaster, listeners } = parts;
  for (const name of former) {
    await masters.removeThreads(name, Object.values(designMaster(name)).flat());
    await listeners.close(name);
  }
  try {
    await faults.restart(master);
    await listeners.open(master).catch(({ message }: Error) => {
      throw new MembershipError('failed', `${master} has replaced the masters, but ${message}. Restart it`);
    });
  } finally {
    await launcher.reconfigure('replicas', 'masters');
  }
}
