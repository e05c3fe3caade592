/**
 * Implements `threemaster recover`: disaster recovery for a stopped cluster that has lost its Raft majority. It reads
 * the surviving logs in the data directory, and replaces the old masters with a new one that continues from them.
 */

import { readdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { argumentProblem, numberFrom, options as optionsOf } from '../../base/argument-checks.ts';
import { replicaFolder } from '../../base/data-layout.ts';
import { recoveryChecks } from '../../cluster/cluster-calls.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { chooseFormerQuota } from '../../cluster/recovery/quota-choice.ts';
import { readLogs } from '../../cluster/recovery/stored-logs.ts';
import {
  inheritPorts,
  planRecovery,
  refuseIfStartable,
  replaceMasters,
  reportRecovery,
} from '../../cluster/recovery/survivor.ts';
import type { RecoveryOptions, RecoveryReport } from '../../cluster/reports/core/recovery-report.ts';
import { lacksKubernetes, MemberList, type MemberListRecord } from '../../cluster/topology/member-list.ts';
import { replicaIdOf } from '../../cluster/topology/names.ts';
import { withStoppedCluster } from '../data-directory/data-folder.ts';
import { explainFullDisk } from '../data-directory/full-disk.ts';
import { changePorts } from '../data-directory/identity.ts';
import { unlistedMasters } from '../data-directory/log-checks.ts';
import { replicaFilesIn } from '../data-directory/replica-files.ts';

const optionsCheck = optionsOf({ ...recoveryChecks, formerQuotaBytes: numberFrom(1) });

/**
 * Recovers the data directory of a stopped cluster, like `cluster.recover`. The survivors are the masters whose logs
 * can be read. This also works if `cluster.json` is lost. Rejects with RecoveryError if the survivors could start
 * without a recovery, or if there are none, and with ClusterOptionsError if the directory has no cluster or is in use.
 * `formerQuotaBytes` is the same as in the option `store`.
 * @example console.log((await recoverDataDirectory('./data')).text);
 */
export async function recoverDataDirectory(
  dataDirectory: string,
  options: RecoveryOptions & { readonly formerQuotaBytes?: number } = {},
): Promise<RecoveryReport> {
  const problem = argumentProblem('options', optionsCheck, options);
  if (problem !== null) throw new ClusterOptionsError(`recoverDataDirectory: ${problem}`);
  if (typeof dataDirectory !== 'string') {
    throw new ClusterOptionsError(`expected the path of a data directory, but got ${String(dataDirectory)}`);
  }
  const { dryRun = false, survivor } = options;
  const path = resolve(dataDirectory);
  const files = replicaFilesIn(path);
  return withStoppedCluster(path, async ({ clusterId, roster: record, formerQuotaBytes, saveRoster }) => {
    const unlisted = await unlistedMasters(path, clusterId, record);
    const masters = [...record.masters, ...unlisted.map((name) => ({ name, phase: 'member' as const }))];
    // Even a folder without a readable log is never overwritten.
    const folders = (await readdir(path)).filter((name) => replicaFolder.test(name));
    const next = Math.max(record.next, ...folders.map(replicaIdOf));
    const isTrusted = unlisted.length === 0 && record.masters.length > 0;
    // The roster is the list of masters. One that was guessed from folder names can mix masters from before and after
    // an earlier recovery, so a cluster must never start from it. It is saved only once the new master has replaced
    // them.
    const keep = async (changed: MemberListRecord): Promise<void> => {
      if (isTrusted || changed.replaced !== record.replaced) await saveRoster(changed);
    };
    const roster = new MemberList({ ...record, masters, next }, keep, !lacksKubernetes(record));
    const stored = await readLogs(files, clusterId, roster.replicas());
    if (survivor === undefined && isTrusted) refuseIfStartable(stored);
    const quota = chooseFormerQuota(formerQuotaBytes, options, [...stored.logs.values()]);
    const old = { roster, clusterId, files, hasDataDirectory: true, formerQuotaBytes: quota.bytes };
    const plan = planRecovery(old, stored, survivor === undefined ? roster.replicas() : [survivor]);
    if (!dryRun) await replaceMasters(old, plan, () => changePorts(path, (ports) => inheritPorts(ports, plan)));
    const report = reportRecovery(plan, dryRun);
    return quota.note === null ? report : { ...report, text: `${report.text}\n${quota.note}` };
  }).catch(explainFullDisk(path));
}
