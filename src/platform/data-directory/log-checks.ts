/**
 * Compares the Raft logs in a data directory before the masters start, to detect a replica folder that was replaced by
 * an older copy and so lacks acknowledged writes.
 * Normally each replica detects that itself with its watermark, a copy of its segment lengths that is stored outside
 * its folder. The logs are only read here if a watermark is missing or differs from its folder, or if the former quota
 * is still unknown. That is the store quota for replaying entries of earlier versions, which do not record one.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { WallMs } from '../../base/brand.ts';
import {
  clusterFileName,
  identityFileName,
  replicaFolder,
  upgradeCopyFolder,
  upgradeDraftFolder,
} from '../../base/data-layout.ts';
import { hasPart } from '../../cluster/options/core/control-plane.ts';
import type { CheckedOptions } from '../../cluster/options/options.ts';
import { ClusterOptionsError } from '../../cluster/options/options-error.ts';
import { chooseFormerQuota } from '../../cluster/recovery/quota-choice.ts';
import { readLogs } from '../../cluster/recovery/stored-logs.ts';
import type { MemberListRecord } from '../../cluster/topology/member-list.ts';
import { replicaIdOf } from '../../cluster/topology/names.ts';
import { segmentLengthsFile } from '../../store/replica/segment-lengths.ts';
import { forgetfulMajority } from '../../store/replica/surviving-log.ts';
import { wallClockMs } from '../../waiting/real-timers.ts';
import { writeDurably } from '../io/disk/durable-file.ts';
import { syncFolder } from '../io/disk/sync-folder.ts';
import { removeTree, replaceFile } from '../system/files.ts';
import { typedWord } from '../system/user-shell.ts';
import type { LogVerdict, StoredCluster } from './data-folder.ts';
import { replicaFilesIn, watermarkPath } from './replica-files.ts';

/** Throws ClusterOptionsError if a start could lose writes. */
export async function checkLogs(
  path: string,
  { clusterId, roster, formerQuotaBytes }: StoredCluster,
  options: CheckedOptions,
): Promise<LogVerdict> {
  const remedy = `Continue from the newest log: threemaster recover --data-dir ${typedWord(path)}`;
  const unlisted = await unlistedMasters(path, clusterId, roster);
  if (unlisted.length > 0) {
    throw new ClusterOptionsError(
      `cluster.json in ${path} is an older copy: it does not know ${unlisted.join(', ')}. ${remedy}`,
    );
  }
  const stores = roster.masters.filter((master) => hasPart(master, 'store'));
  const masters = stores.map(({ name }) => name);
  const areMarked = (await Promise.all(masters.map((name) => hasOwnWatermark(path, name)))).every(Boolean);
  const mustRead = formerQuotaBytes === undefined || !areMarked;
  const logs = [...(await readLogs(replicaFilesIn(path), clusterId, mustRead ? masters : [])).logs.values()];
  const forgetful = forgetfulMajority(logs);
  if (forgetful.length > 0) {
    const names = masters.filter((name) => forgetful.includes(replicaIdOf(name))).join(', ');
    throw new ClusterOptionsError(
      `${path} has an older copy of a folder: ${names} lack writes that a majority had acknowledged. ${remedy}`,
    );
  }
  const { bytes, note, isDoubtful } = chooseFormerQuota(formerQuotaBytes, options.store, logs);
  // The former quota is only recorded if a majority of the logs could be read. Without a majority the start fails
  // anyway, and `threemaster recover` chooses the quota.
  const voters = stores.filter(({ phase, isLearner }) => phase === 'member' && isLearner !== true);
  const isFinal = formerQuotaBytes === undefined && (logs.length * 2 > voters.length || options.cutDamagedLog);
  if (note === null || !isFinal) return { formerQuotaBytes: bytes, isFinal, notes: [] };
  const message = isDoubtful ? `${note} ${await keepCopy(path, masters)}` : note;
  if (isDoubtful) process.emitWarning(message);
  options.progress(message);
  options.log?.({ wallMs: wallClockMs() as WallMs, actor: 'main/masters', level: 'warn', message, fields: {} });
  return { formerQuotaBytes: bytes, isFinal, notes: [message] };
}

/**
 * Resolves with the masters that have a log of the cluster, although the saved list of masters has not assigned their
 * names yet.
 */
export async function unlistedMasters(
  path: string,
  clusterId: string,
  { next }: MemberListRecord,
): Promise<readonly string[]> {
  const later = (await readdir(path)).filter((name) => replicaFolder.test(name) && replicaIdOf(name) > next);
  return [...(await readLogs(replicaFilesIn(path), clusterId, later)).logs.keys()];
}

async function hasOwnWatermark(path: string, master: string): Promise<boolean> {
  const read = (file: string): Promise<string> => readFile(file, 'utf8').catch(() => '');
  const watermark = await read(watermarkPath(path, master));
  return watermark !== '' && watermark === (await read(join(path, master, segmentLengthsFile)));
}

/**
 * Backs up the logs into a data directory of their own, in case the former quota was guessed wrongly. The backup is
 * renamed into place when it is complete. An existing one is kept, because the user may have started a cluster on it.
 * Resolves with a sentence that tells the user about the backup.
 */
async function keepCopy(path: string, masters: readonly string[]): Promise<string> {
  const copy = join(path, upgradeCopyFolder);
  if (!existsSync(copy)) {
    const draft = join(path, upgradeDraftFolder);
    await removeTree(draft);
    await mkdir(draft, { mode: 0o700 });
    const wanted = new Set([clusterFileName, identityFileName, ...masters]);
    try {
      for (const name of await readdir(path)) {
        if (wanted.has(name)) await copyDurably(join(path, name), join(draft, name));
      }
    } catch (error) {
      await removeTree(draft);
      throw error;
    }
    await replaceFile(draft, copy);
    await syncFolder(path);
  }
  return `If the quota was another one, start the copy in ${copy} with store.formerQuotaBytes. Otherwise delete that copy.`;
}

async function copyDurably(source: string, target: string): Promise<void> {
  if (!(await stat(source)).isDirectory()) return writeDurably(target, await readFile(source));
  await mkdir(target, { mode: 0o700 });
  for (const name of await readdir(source)) await copyDurably(join(source, name), join(target, name));
  await syncFolder(dirname(target));
}
