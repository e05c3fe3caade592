/**
 * Opens, checks and removes the folder with the files of a cluster, which is its data directory or a temporary folder.
 * The roster in it is the list of the cluster's masters. See src/base/data-layout.ts.
 *
 * A cluster serves only after `cluster.json` says that it is founded (bootstrapped) and each master has a log
 * (bootstrap.ts). If the first start was interrupted before that, no write was acknowledged, and the next start begins
 * again. After the founding, a log must never be missing, because a replica without its log could vote twice.
 */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod, mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  clusterEntries,
  clusterFileName,
  clusterRemains,
  kubeconfigFileName,
  lockFiles,
  nodeFolders,
  ownFolders,
  registryFolder,
  replicaFile,
  replicaFolder,
  volumesFolder,
} from '../../base/data-layout.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import type { DataFolder } from '../../cluster/topology/data-folder.ts';
import { firstMemberList, type MemberListRecord } from '../../cluster/topology/member-list.ts';
import type { EtcdOwner } from '../../store/etcd/client/suitability.ts';
import { segmentBytesMax as segmentBytesDefault } from '../../store/replica/limits.ts';
import { dataFileProblem, isDataDirectory } from '../io/files/output-file.ts';
import { removeOwnEntries, removeOwnFolder } from '../io/files/own-entries.ts';
import { removeTree } from '../system/files.ts';
import { typedWord } from '../system/user-shell.ts';
import { servedMembership, writeBootstrapLogs } from './bootstrap.ts';
import { acceptLiveCopy } from './copied-directory.ts';
import { explainFullDisk } from './full-disk.ts';
import { readKept, writeKept } from './kept-file.ts';
import { KeptHostPaths } from './kept-host-paths.ts';
import { claimNetworks, type NetworkClaim } from './network-claim.ts';
import { hasKernelLockFile, lockFolder } from './process-lock.ts';
import { clusterIdsOfLogs, watermarkPath } from './replica-files.ts';
import { interruptedRestore, unmarkRestore } from './restore-marker.ts';
import { refuseTakenNames } from './taken-names.ts';
import { makeTemporaryFolder, removeTemporaryFolder } from './temporary-folders.ts';

interface ClusterFile {
  readonly clusterId: string;
  /** A number in files of earlier versions, in which masters could not join or leave. */
  readonly masters: number | MemberListRecord;
  readonly isFounded: boolean;
  /** Absent in files of earlier versions. */
  readonly starts?: number;
  /** Absent if the masters have a store of their own. */
  readonly store?: 'etcd';
  /** The inode of the data directory, by which a copy of it is recognized. Absent in files of earlier versions. */
  readonly inode?: number;
  /**
   * The store quota, in bytes, with which to replay log entries of earlier versions, which do not record the quota they
   * were written under. Null: the logs never had such entries. Absent: not chosen yet.
   */
  readonly formerQuotaBytes?: number | null | undefined;
  /** Each start creates `contentFolders`, so one that is missing was lost. Absent in files of earlier versions. */
  readonly hasContentFolders?: true;
  /** The directory itself did not exist before the cluster, so it is removed with it. */
  readonly ownsFolder?: boolean;
  /** Host paths that stay shared with the nodes because an earlier version used them. Absent in its files. */
  readonly formerHostPaths?: readonly string[] | undefined;
}

/** The folders with data that the store does not have, and the consequence of their loss. */
const contentFolders = [
  [volumesFolder, 'persistent volumes start empty'],
  [registryFolder, 'images must be pushed again'],
] as const;

/** A founded cluster, as `cluster.json` describes it. */
export interface StoredCluster extends Pick<ClusterFile, 'clusterId' | 'formerQuotaBytes'> {
  readonly roster: MemberListRecord;
}

export interface LogVerdict {
  readonly formerQuotaBytes: number;
  /** The quota was chosen now, and must be recorded. */
  readonly isFinal: boolean;
  readonly notes: readonly string[];
}

export interface FolderOptions {
  readonly etcd?: DataElsewhere | null;
  /** The id of the cluster if the folder has none. */
  readonly newId?: string | undefined;
  /** A restore opens the folder, and replaces what an interrupted one has left. See `checkRestorable`. */
  readonly isRestore?: boolean;
  /** The caller has just created the folder. */
  readonly isCreated?: boolean;
  /** The size at which the replicas begin a new segment. */
  readonly segmentBytesMax?: number | undefined;
  /** Is called for an existing cluster with a store of its own, before the start is recorded. */
  readonly checkLogs?: (cluster: StoredCluster) => Promise<LogVerdict>;
}

/** The etcd that has the data of the cluster, and the cluster whose data it has. */
export interface DataElsewhere {
  /** Describes the etcd and its key prefix in error messages. */
  readonly place: string;
  readonly owner: EtcdOwner | null;
}

const reserveName = 'reserve';
const reserveBytes = 256 * 1024;

/** Makes a folder that is removed when the cluster stops. */
export async function temporaryFolder(name: string, etcd: DataElsewhere | null = null): Promise<DataFolder> {
  const path = await makeTemporaryFolder(name);
  const { clusterId, release } = await claimNetworks(etcd?.owner?.clusterId);
  return {
    path,
    clusterId,
    roster: null,
    isExisting: false,
    starts: (etcd?.owner?.starts ?? 0) + 1,
    found: async () => {},
    keepReserve: async () => {},
    saveRoster: async () => {},
    eraseReplica: (master) => removeTree(join(path, master)),
    // Another process may be removing the files of a killed node at the same time.
    cleanUp: () => removeTemporaryFolder(path).finally(release),
  };
}

/**
 * Opens a data directory. Throws ClusterOptionsError if another process uses it, if it has only a part of a cluster, or
 * if a new cluster would take over files of the user.
 */
export async function persistentFolder(path: string, options: FolderOptions = {}): Promise<DataFolder> {
  const { etcd = null, newId, checkLogs, segmentBytesMax = segmentBytesDefault } = options;
  await refuseUnsuitable(path);
  const isCreated = options.isCreated ?? !existsSync(path);
  // A copy has the lock file if it was made while the cluster ran.
  const wasRunning = existsSync(join(path, 'lock'));
  const lock = await mkdir(path, { recursive: true, mode: 0o700 })
    .then(() => mustLock(path))
    .catch(explainFullDisk(path));
  let networks: NetworkClaim | undefined;
  const cleanUp = (): Promise<void> => lock.release().finally(networks?.release);
  try {
    await rm(join(path, reserveName), { force: true });
    const replicas = (await readdir(path)).filter((name) => replicaFolder.test(name));
    const known = await examine(path, replicas, options);
    const isExisting = known?.isFounded === true;
    const { ino: inode } = await stat(path);
    const isCopy = isExisting && known.inode !== undefined && known.inode !== inode;
    if (isCopy && wasRunning) await acceptLiveCopy(path, rosterOf(known), segmentBytesMax);
    if (isExisting) checkStore(path, known, etcd);
    const verdict = isExisting && etcd === null ? await checkLogs?.({ ...known, roster: rosterOf(known) }) : undefined;
    const formerQuotaBytes = verdict?.isFinal ? verdict.formerQuotaBytes : isExisting ? known.formerQuotaBytes : null;
    for (const name of [...ownFolders, ...replicas]) await closeToOthers(join(path, name));
    await removeOwnEntries(path, [nodeFolders]);
    if (!isExisting)
      for (const name of await readdir(path)) if (replicaFile.test(name)) await removeTree(join(path, name));
    networks = await claimNetworks((isExisting ? null : etcd?.owner?.clusterId) ?? known?.clusterId ?? newId);
    const { clusterId } = networks;
    const store = etcd === null ? {} : ({ store: 'etcd' } as const);
    const starts = isExisting ? (known.starts ?? 1) + 1 : 1;
    const warnings = known?.hasContentFolders === true ? lostFolders(path) : [];
    const ownsFolder = known?.ownsFolder ?? isCreated;
    const facts = { starts, ...store, inode, formerQuotaBytes, hasContentFolders: true, ownsFolder } as const;
    let savedMasters = known?.masters ?? 0;
    const hostPaths = new KeptHostPaths(isExisting ? known.formerHostPaths : [], () =>
      save(savedMasters).catch(explainFullDisk(path)),
    );
    const save = async (masters: ClusterFile['masters']): Promise<void> => {
      savedMasters = masters;
      for (const [name] of contentFolders) await mkdir(join(path, name), { recursive: true, mode: 0o700 });
      await writeCluster(path, { clusterId, masters, isFounded: true, ...facts, formerHostPaths: hostPaths.saved });
    };
    if (known === null) await writeCluster(path, { clusterId, masters: 0, isFounded: false, ownsFolder });
    else if (isExisting) await save(known.masters);
    return {
      path,
      clusterId,
      roster: isExisting ? rosterOf(known) : null,
      isExisting,
      hasKubeconfig: existsSync(join(path, kubeconfigFileName)),
      starts,
      found: async (masters, membership) => {
        if (etcd === null) await writeBootstrapLogs(path, clusterId, membership);
        await save(masters);
      },
      keepReserve: () => writeReserve(join(path, reserveName)),
      formerQuotaBytes: verdict?.formerQuotaBytes,
      formerHostPaths: hostPaths,
      notes: verdict?.notes ?? [],
      warnings,
      saveRoster: (masters) => save(masters).catch(explainFullDisk(path)),
      eraseReplica: async (master) => {
        for (const file of [join(path, master), watermarkPath(path, master)]) await removeTree(file);
      },
      cleanUp,
    };
  } catch (error) {
    await cleanUp();
    return explainFullDisk(path)(error);
  }
}

function lostFolders(path: string): readonly string[] {
  return contentFolders
    .filter(([name]) => !existsSync(join(path, name)))
    .map(
      ([name, effect]) =>
        `${join(path, name)} is missing, so ${effect}. If you have a copy, stop the cluster and put it back`,
    );
}

/** Reads `cluster.json`. Throws ClusterOptionsError if the folder has only a part of a cluster. */
async function examine(path: string, replicas: readonly string[], options: FolderOptions): Promise<ClusterFile | null> {
  const written = await readCluster(path);
  if (written?.isFounded === true) {
    await unmarkRestore(path);
    return written;
  }
  if (options.isRestore === true) return null;
  await refuseInterruptedRestore(path, written);
  if (written !== null) return foundedLate(path, written, replicas);
  // With an etcd, the folder has no data to lose, and the etcd knows the id of the cluster.
  const remains = options.etcd ? replicas : clusterRemains(await readdir(path));
  if (remains.length === 0) return null;
  const remedy =
    replicas.length > 0
      ? `Put it back from a copy, or ${recoveryAdvice(path)}`
      : 'Put the missing files back from a copy, or restore a backup into another folder with `threemaster snapshot restore`. For a new cluster, use an empty folder';
  throw new ClusterOptionsError(
    `${path} has ${remains.join(', ')} but no ${clusterFileName}. Nothing was changed. ${remedy}`,
  );
}

async function refuseInterruptedRestore(path: string, written: ClusterFile | null): Promise<void> {
  const command = await interruptedRestore(path, written !== null);
  if (command === null) return;
  throw new ClusterOptionsError(
    `the restore of a snapshot into ${path} was interrupted, so its data is incomplete. Run it again: ${command}`,
  );
}

function recoveryAdvice(path: string): string {
  return `rebuild the cluster from the logs: threemaster recover --data-dir ${typedWord(path)}`;
}

/** Throws ClusterOptionsError if the folder is a part of another data directory, or has files that we would replace. */
async function refuseUnsuitable(path: string): Promise<void> {
  const problem = dataFileProblem(path);
  if (problem !== null) throw new ClusterOptionsError(problem);
  await refuseTakenNames(path);
}

/** Throws ClusterOptionsError unless a restore can use the folder without destroying anything. */
export async function checkRestorable(path: string): Promise<void> {
  await refuseUnsuitable(path);
  const written = await readCluster(path);
  if (written?.isFounded !== true && (await interruptedRestore(path, written !== null)) !== null) return;
  const remains = clusterRemains(await readdir(path).catch(() => []));
  if (written?.isFounded !== true && remains.length === 0) return;
  const found = [...(written === null ? [] : [clusterFileName]), ...remains].join(', ');
  throw new ClusterOptionsError(`${path} already contains a cluster (${found}): use another folder`);
}

/**
 * Locks the data directory of a founded cluster during `use`. Changes nothing itself. If `cluster.json` is missing, the
 * roster is empty, and the id comes from the logs.
 */
export async function withStoppedCluster<Result>(
  path: string,
  use: (cluster: StoredCluster & Pick<DataFolder, 'saveRoster'>) => Promise<Result>,
): Promise<Result> {
  // Locking creates files, which must not happen in an unrelated folder.
  await foundedCluster(path);
  const lock = await mustLock(path);
  try {
    const known = await foundedCluster(path);
    checkStore(path, known, null);
    return await use({
      ...known,
      roster: rosterOf(known),
      saveRoster: (masters) => writeCluster(path, { ...known, masters }),
    });
  } finally {
    await lock.release();
  }
}

async function foundedCluster(path: string): Promise<ClusterFile> {
  const written = await readCluster(path);
  if (written?.isFounded === true) return written;
  await refuseInterruptedRestore(path, written);
  const [clusterId, ...others] = written === null ? await clusterIdsOfLogs(path) : [];
  if (clusterId === undefined) {
    throw new ClusterOptionsError(`expected the data directory of a cluster, but ${path} has no cluster`);
  }
  if (others.length === 0) return { clusterId, masters: 0, isFounded: true, formerHostPaths: [] };
  throw new ClusterOptionsError(
    `${path} has no ${clusterFileName}, and its logs belong to different clusters (${[clusterId, ...others].join(', ')}). Move the folders of the other clusters' masters away`,
  );
}

async function mustLock(path: string): Promise<{ release(): Promise<void> }> {
  const outcome = await lockFolder(path);
  if (outcome.type !== 'taken') return outcome.lock;
  throw new ClusterOptionsError(`the data directory ${path} is in use by ${outcome.holder}; ${outcome.remedy}`);
}

/** Throws ClusterOptionsError if the data of the cluster in this folder are not where the options say. */
function checkStore(path: string, { store, clusterId }: ClusterFile, etcd: DataElsewhere | null): void {
  if (etcd === null && store === 'etcd') {
    throw new ClusterOptionsError(
      `${path} belongs to a cluster that uses an external etcd: specify the endpoints of that etcd`,
    );
  }
  // A cluster that has moved to the etcd with a snapshot keeps its certificates, tokens and ports.
  if (etcd === null || etcd.owner?.clusterId === clusterId) return;
  if (store !== 'etcd') {
    throw new ClusterOptionsError(
      `${path} has the data of a cluster with a store of its own: use another data directory, or leave out the etcd`,
    );
  }
  const found = etcd.owner === null ? 'no data' : 'data of another cluster';
  throw new ClusterOptionsError(`${path} belongs to another etcd or prefix: ${etcd.place} has ${found}`);
}

/**
 * Writes the reserve, a file that the next start deletes so that it finds space on a full disk. If the disk has too
 * little space, writes nothing and leaves the space to other files.
 */
async function writeReserve(path: string): Promise<void> {
  await writeFile(path, randomBytes(reserveBytes), { mode: 0o600 }).catch(() => rm(path, { force: true }));
}

/**
 * Returns the content of a folder that is not marked as founded. Earlier versions served before they marked it. If
 * anything was written to the logs, the cluster continues, and masters without a log get their first one now.
 */
async function foundedLate(path: string, found: ClusterFile, replicas: readonly string[]): Promise<ClusterFile> {
  const membership = await servedMembership(path, found.clusterId, replicas);
  if (membership === null) return found;
  await writeBootstrapLogs(path, found.clusterId, membership);
  const { voters, learners } = membership;
  const masters = firstMemberList(voters.length + learners.length, 0, learners.length);
  const founded = { ...found, masters, isFounded: true };
  await writeCluster(path, founded);
  return founded;
}

/**
 * Removes the files of a cluster from its data directory, and the directory too if the cluster has created it and it is
 * then empty. Does nothing in any other folder. Throws ClusterOptionsError if a process uses the directory.
 */
export async function removeDataFolder(path: string): Promise<void> {
  if (!isDataDirectory(path) && !hasKernelLockFile(path)) return;
  const lock = await mustLock(path);
  const known = await readCluster(path).catch(() => null);
  await removeOwnEntries(path, clusterEntries).finally(() => lock.release());
  await (known?.ownsFolder === true ? removeOwnFolder : removeOwnEntries)(path, [lockFiles]);
}

/** Returns how many masters the cluster in this folder has, or null if a new cluster can start there. */
export async function mastersIn(path: string): Promise<number | null> {
  await refuseTakenNames(path);
  const known = await readCluster(path);
  if (known?.isFounded !== true) return null;
  return rosterOf(known).masters.filter(({ phase }) => phase === 'member').length;
}

function rosterOf({ masters }: ClusterFile): MemberListRecord {
  return typeof masters === 'number' ? firstMemberList(masters) : masters;
}

/**
 * Makes a folder accessible only to its owner, if it exists, because it contains all Secrets. The user may have created
 * the data directory with read access for others, and earlier versions created these folders in the same way.
 */
async function closeToOthers(path: string): Promise<void> {
  await chmod(path, 0o700).catch((error: NodeJS.ErrnoException) => {
    // Only the owner of a folder can change its mode, and some file systems have no modes.
    if (!['ENOENT', 'EPERM', 'ENOTSUP'].includes(error.code ?? '')) throw error;
  });
}

function readCluster(path: string): Promise<ClusterFile | null> {
  return readKept({
    path: join(path, clusterFileName),
    fields: ['clusterId', 'masters', 'isFounded'],
    remedy: `Put it back from a copy of the data directory, or remove it and ${recoveryAdvice(path)}`,
  });
}

function writeCluster(path: string, content: ClusterFile): Promise<void> {
  return writeKept(join(path, clusterFileName), content);
}
