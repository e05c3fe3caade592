/** Recovers a cluster that has lost its majority, while it runs. */

import type { ThreadDesign } from '../../runtime/fabric/topology.ts';
import type { RunningCluster } from '../lifecycle/running-cluster.ts';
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
  const { options, roster, fabric } = cluster.parts;
  if (options.etcd !== null)
    throw new ClusterOptionsError('the cluster uses an external etcd: recover it with the etcd tools');
  const report = await cluster.masters.inTurn(async () => {
    const former = roster.record.masters.map(({ name }) => name);
    const candidates = survivor === undefined ? await findSurvivors(cluster) : [survivor];
    // Any refusal comes before the first master is ended.
    const preview = await plan(cluster, candidates);
    if (dryRun) return reportRecovery(preview, true);
    const committed = reportRecovery(await endOldCluster(cluster, candidates), false);
    cluster.reports.log('masters', 'warn', committed.text, {});
    await startNewCluster(cluster, committed.master, former);
    for (const name of former) cluster.reports.emit({ type: 'masterRemoved', wallMs: fabric.wallMs(), name });
    cluster.reports.emit({ type: 'masterAdded', wallMs: fabric.wallMs(), name: committed.master });
    return committed;
  });
  if (dryRun) return report;
  await cluster.refusals.failIfUnstartable(() => cluster.status.withoutNodes().untilReady(() => {}));
  // The survivor can have missed that a node was added or removed.
  await cluster.nodes.save();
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

/** Ends the old masters, and replaces them in the roster. If that fails, starts those again that it has ended. */
async function endOldCluster(cluster: RunningCluster, candidates: readonly string[]): Promise<RecoveryPlan> {
  const { faults, parts } = cluster;
  const { roster, launcher, designMaster, identity } = parts;
  const storeless = roster.members().filter((name) => !roster.has(name, 'store'));
  const living = [...livingMasters(cluster), ...storeless.filter((name) => faults.downParts(name).length === 0)];
  const old = [...roster.replicas().filter((name) => launcher.holds(storePath(name))), ...storeless];
  let planned: readonly ThreadDesign[] = [];
  // A majority that came back now would acknowledge writes that the new cluster lacks.
  roster.setRetiring(old);
  try {
    for (const name of old) await faults.kill(name);
    const final = await plan(cluster, candidates);
    await replaceMasters(oldCluster(cluster), final, () => {
      if (identity !== null) inheritPorts(identity.ports, final);
      planned = Object.values(designMaster(final.facts.master)).flat();
      for (const design of planned) launcher.plan(design);
    });
    return final;
  } catch (error) {
    roster.setRetiring([]);
    await launcher.removeDesigns(planned);
    for (const name of living) await faults.restart(name);
    throw error;
  } finally {
    roster.setRetiring([]);
  }
}

async function startNewCluster({ parts, faults }: RunningCluster, master: string, former: readonly string[]) {
  const { launcher, designMaster, listeners } = parts;
  for (const name of former) {
    await launcher.removeDesigns(Object.values(designMaster(name)).flat());
    await listeners.close(name);
  }
  try {
    await faults.restart(master);
    await listeners.open(master);
  } finally {
    await launcher.reconfigure('replicas', 'masters');
  }
}
