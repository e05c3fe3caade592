/** Recovers a cluster that has lost its majority, in its data directory. */

import { resolve } from 'node:path';
import { complaint, numberFrom, options as optionsOf } from '../../../base/argument-checks.ts';
import { fullMessage, mastersIn, withStoppedCluster } from '../../../platform/data-directory/data-folder.ts';
import { changePorts } from '../../../platform/data-directory/identity.ts';
import { unlistedMasters } from '../../../platform/data-directory/log-checks.ts';
import { replicaFilesIn } from '../../../platform/data-directory/replica-files.ts';
import { isNoSpace } from '../../../platform/io/disk/no-space.ts';
import { recoveryChecks } from '../../cluster-calls.ts';
import type { RecoveryOptions, RecoveryReport } from '../../core/recovery-report.ts';
import { ClusterOptionsError } from '../../options/options.ts';
import { MemberList } from '../../topology/member-list.ts';
import { replicaIdOf } from '../../topology/names.ts';
import { chooseFormerQuota } from '../quota-choice.ts';
import { readLogs } from '../stored-logs.ts';
import { inheritPorts, planRecovery, refuseIfStartable, replaceMasters, reportRecovery } from '../survivor.ts';

const optionsCheck = optionsOf({ ...recoveryChecks, formerQuotaBytes: numberFrom(1) });

/**
 * Does the same as `cluster.recover` for a cluster that does not run. The survivors are the masters whose logs can be
 * read. Rejects with RecoveryError if they could start or if there is none, and with ClusterOptionsError if the
 * directory has no cluster or is in use. `formerQuotaBytes` is the same as in the option `store`.
 * @example console.log((await recoverDataDirectory('./data')).text);
 */
export async function recoverDataDirectory(
  dataDirectory: string,
  options: RecoveryOptions & { readonly formerQuotaBytes?: number } = {},
): Promise<RecoveryReport> {
  const problem = complaint('options', optionsCheck, options);
  if (problem !== null) throw new ClusterOptionsError(`recoverDataDirectory: ${problem}`);
  if (typeof dataDirectory !== 'string' || (await mastersIn(dataDirectory)) === null) {
    throw new ClusterOptionsError(`expected the data directory of a cluster, but ${String(dataDirectory)} is none`);
  }
  const { dryRun = false, survivor } = options;
  const path = resolve(dataDirectory);
  const files = replicaFilesIn(path);
  return withStoppedCluster(path, async ({ clusterId, roster: record, formerQuotaBytes, saveRoster }) => {
    const unlisted = await unlistedMasters(path, clusterId, record);
    const masters = [...record.masters, ...unlisted.map((name) => ({ name, phase: 'member' as const }))];
    const next = Math.max(record.next, ...unlisted.map(replicaIdOf));
    const roster = new MemberList({ ...record, masters, next }, saveRoster);
    const stored = await readLogs(files, clusterId, roster.replicas());
    if (survivor === undefined && unlisted.length === 0) refuseIfStartable(stored);
    const quota = chooseFormerQuota(formerQuotaBytes, options, [...stored.logs.values()]);
    const old = { roster, clusterId, files, hasDataDirectory: true, formerQuotaBytes: quota.bytes };
    const plan = planRecovery(old, stored, survivor === undefined ? roster.replicas() : [survivor]);
    if (!dryRun) await replaceMasters(old, plan, () => changePorts(path, (ports) => inheritPorts(ports, plan)));
    const report = reportRecovery(plan, dryRun);
    return quota.note === null ? report : { ...report, text: `${report.text}\n${quota.note}` };
  }).catch((error: unknown) => {
    throw isNoSpace(error) ? new ClusterOptionsError(fullMessage(path)) : error;
  });
}
