/** Recovers a cluster that has lost its majority, in its data directory. */

import { resolve } from 'node:path';
import { must } from '../../../base/assert.ts';
import { fullMessage, mastersIn, persistentFolder } from '../../../platform/data-directory/data-folder.ts';
import { replicaFilesIn } from '../../../platform/data-directory/replica-files.ts';
import { isNoSpace } from '../../../platform/io/disk/no-space.ts';
import type { RecoveryReport } from '../../core/recovery-report.ts';
import { ClusterOptionsError } from '../../options/options.ts';
import { MemberList } from '../../topology/member-list.ts';
import { replaceMasters } from '../survivor.ts';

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
