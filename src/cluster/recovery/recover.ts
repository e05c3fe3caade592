/** Recovers a cluster that has lost its majority, while it runs. */
import type { RecoveryReport } from '../core/recovery-report.ts';
import type { RunningCluster } from '../lifecycle/running-cluster.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { storePath } from '../topology/names.ts';
import type { ThreadDesign } from '../topology/topology.ts';
import { RecoveryError } from './recovery-error.ts';
import { replaceMasters } from './survivor.ts';

/** See Cluster.recover. */
export async function recoverRunning(cluster: RunningCluster): Promise<RecoveryReport> {
  const { options, roster, fabric } = cluster.parts;
  if (options.etcd !== null) throw new ClusterOptionsError('the data are in an etcd: recover that with its own tools');
  const report = await cluster.masters.inTurn(async () => {
    const former = roster.record.masters.map(({ name }) => name);
    const committed = await endOldCluster(cluster);
    await startNewCluster(cluster, committed.master, former);
    for (const name of former) cluster.reports.emit({ type: 'masterRemoved', wallMs: fabric.wallMs(), name });
    cluster.reports.emit({ type: 'masterAdded', wallMs: fabric.wallMs(), name: committed.master });
    return committed;
  });
  await cluster.status.withoutNodes().untilReady(() => {});
  return report;
}

/** Ends the old masters, and replaces them in the roster. If that fails, starts the survivors again. */
async function endOldCluster({ parts, status, faults, reports }: RunningCluster): Promise<RecoveryReport> {
  const { options, roster, launcher, clusterId, replicaFiles: files, designMaster } = parts;
  const { names: survivors, areMajority } = await status.survivors(await status.storeStatuses());
  if (areMajority) {
    throw new RecoveryError(
      'hasQuorum',
      `there is nothing to recover: a majority of the masters runs (${survivors.join(', ')}). If they cannot reach each other, heal the network`,
    );
  }
  const old = roster.replicas().filter((name) => launcher.holds(storePath(name)));
  let planned: readonly ThreadDesign[] = [];
  // A majority that came back now would acknowledge writes that the new cluster lacks.
  for (const name of old) faults.retiring.add(name);
  try {
    for (const name of old) await faults.kill(name);
    const report = await replaceMasters({
      roster,
      clusterId,
      files,
      candidates: survivors.length > 0 ? survivors : old,
      dataDirectory: options.dataDirectory,
      quotaBytes: options.store.quotaBytes,
      beforeCommit: (master) => {
        planned = Object.values(designMaster(master)).flat();
        for (const design of planned) launcher.plan(design);
      },
    });
    reports.log('masters', 'warn', report.text, {});
    return report;
  } catch (error) {
    faults.retiring.clear();
    await launcher.removeDesigns(planned);
    for (const name of survivors) await faults.restart(name);
    throw error;
  } finally {
    faults.retiring.clear();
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
