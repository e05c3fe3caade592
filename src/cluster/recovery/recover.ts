/** Recovers a cluster that has lost its majority, while it runs or in its data directory. */
import { resolve } from 'node:path';
import { must } from '../../base/assert.ts';
import { fullMessage, mastersIn, persistentFolder } from '../../platform/data-directory/data-folder.ts';
import { replicaFilesIn } from '../../platform/data-directory/replica-files.ts';
import { isNoSpace } from '../../platform/io/disk/no-space.ts';
import type { RecoveryReport } from '../core/recovery-report.ts';
import type { RunningCluster } from '../lifecycle/running-cluster.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { MemberList } from '../topology/member-list.ts';
import { storePath } from '../topology/names.ts';
import type { ThreadDesign } from '../topology/topology.ts';
import { RecoveryError } from './recovery-error.ts';
import { replaceMasters } from './survivor.ts';

/**
 * Does the same as `cluster.recover` for a cluster that does not run. The survivors are the masters whose logs are
 * whole. Rejects with RecoveryError if they are a majority or if there is none, and with ClusterOptionsError if the
 * directory has no cluster or is in use.
 * @example console.log((await recoverDataDirectory('./data')).text);
 */
export async function recoverDataDirectory(dataDirectory: string): Promise<RecoveryReport> {
  if (typeof dataDirectory !== 'string' || (await mastersIn(dataDirectory)) === null) {
    throw new ClusterOptionsError(`expected the data directory of a cluster, but ${String(dataDirectory)} is none`);
  }
  const path = resolve(dataDirectory);
  const folder = await persistentFolder(path);
  try {
    const roster = new MemberList(must(folder.roster, 'a founded cluster has masters'), folder.saveRoster);
    const place = { clusterId: folder.clusterId, files: replicaFilesIn(path), dataDirectory: path };
    return await replaceMasters({ ...place, roster, candidates: roster.replicas() });
  } catch (error) {
    throw isNoSpace(error) ? new ClusterOptionsError(fullMessage(path)) : error;
  } finally {
    await folder.keepReserve();
    await folder.cleanUp();
  }
}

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
