/**
 * The folder with the files of a cluster: its data directory, or a temporary folder.
 *
 *   cluster.json    the cluster's id, its masters (member-list.ts), and whether its first start was finished
 *   identity.json   certificate authority, token, ports (identity.ts)
 *   kubeconfig      for kubectl
 *   lock            names the process that uses the folder; lock.held is locked by it (process-lock.ts)
 *   reserve         space for the files above, so that a cluster can start on a full disk
 *   master-N/       the log of a replica; removed when that master leaves, but kept when a recovery replaces it
 *   watermark.ID    how far the log of a replica has come, to notice an older copy of its folder
 *   before-upgrade/ a copy from before the first start of this version, if its quota was in doubt (log-checks.ts)
 *   nodes/          the files of real programs in pods; removed at the next start
 *   volumes/        persistent volumes of real programs
 *   registry/       images that were pushed to the cluster's own registry
 *   etcd/           certificates for clients of etcd
 *   webhooks/       certificate and key for the user's webhook server (webhooks.ts)
 *   extensions/     certificate and key for the user's extension API server (extensions.ts)
 *
 * A cluster serves only after `cluster.json` says that it is founded and each master has a log (bootstrap.ts). If the
 * first start was interrupted before that, no write was acknowledged, and the next start begins again. After the
 * founding, a log must never be missing, because a replica without its log could vote twice.
 */
import { randomBytes } from 'node:crypto';
import { chmod, mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { must } from '../../base/assert.ts';
import { hasPart } from '../../cluster/core/options/control-plane.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import {
  type DataFolder,
  etcdFolder,
  extensionsFolder,
  nodesFolder,
  registryFolder,
  volumesFolder,
  webhooksFolder,
} from '../../cluster/topology/data-folder.ts';
import { firstMemberList, type MemberListRecord } from '../../cluster/topology/member-list.ts';
import type { EtcdOwner } from '../../store/etcd/client/suitability.ts';
import { segmentLengthsFile } from '../../store/replica/segment-lengths.ts';
import { isNoSpace } from '../io/disk/no-space.ts';
import { removeTree } from '../system/files.ts';
import { servedMembership, writeBootstrapLogs } from './bootstrap.ts';
import { readKept, writeKept } from './kept-file.ts';
import { claimNetworks, type NetworkClaim } from './network-claim.ts';
import { lockFolder } from './process-lock.ts';
import { watermarkPath } from './replica-files.ts';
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
  /** The quota for entries that record none. Null: the logs never had such entries. Absent: not chosen yet. */
  readonly formerQuotaBytes?: number | null | undefined;
}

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
  /** Is called for an existing cluster with a store of its own, before the start is recorded. */
  readonly checkLogs?: (cluster: StoredCluster) => Promise<LogVerdict>;
}

/** The etcd that has the data of the cluster, and the cluster whose data it has. */
export interface DataElsewhere {
  /** For messages. */
  readonly place: string;
  readonly owner: EtcdOwner | null;
}

const clusterFileName = 'cluster.json';
const reserveName = 'reserve';
const reserveBytes = 256 * 1024;
export const upgradeCopyFolder = 'before-upgrade';
export const replicaFolder = /^master-\d+$/;
const replicaFile = /^(master-|watermark\.)\d+$/;
/** Files of this module, and temporary files that a killed process may have left. */
const ownFile = /^(cluster\.json|identity\.json|kubeconfig|lock|reserve|watermark)(\..*)?$/;

const ownFolders: ReadonlySet<string> = new Set([
  upgradeCopyFolder,
  nodesFolder,
  volumesFolder,
  registryFolder,
  etcdFolder,
  webhooksFolder,
  extensionsFolder,
]);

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
 * Opens a data directory. Throws ClusterOptionsError if another process uses it, or if it has logs but no cluster.json.
 */
export async function persistentFolder(path: string, options: FolderOptions = {}): Promise<DataFolder> {
  const { etcd = null, newId, checkLogs } = options;
  await mkdir(path, { recursive: true, mode: 0o700 });
  const lock = await mustLock(path);
  let networks: NetworkClaim | undefined;
  const cleanUp = (): Promise<void> => lock.release().finally(networks?.release);
  try {
    await rm(join(path, reserveName), { force: true });
    const written = await readCluster(path);
    const replicas = (await readdir(path)).filter((name) => replicaFolder.test(name));
    if (written === null && replicas.length > 0) {
      const found = replicas.join(', ');
      throw new ClusterOptionsError(
        `${path} holds ${found} but no ${clusterFileName}: it cannot be told which cluster's`,
      );
    }
    const known = written?.isFounded === false ? await foundedLate(path, written, replicas) : written;
    const isExisting = known?.isFounded === true;
    const { ino: inode } = await stat(path);
    if (isExisting && known.inode !== undefined && known.inode !== inode) await acceptCopy(path, rosterOf(known));
    if (isExisting) checkStore(path, known, etcd);
    const verdict = isExisting && etcd === null ? await checkLogs?.({ ...known, roster: rosterOf(known) }) : undefined;
    const formerQuotaBytes = verdict?.isFinal ? verdict.formerQuotaBytes : isExisting ? known.formerQuotaBytes : null;
    for (const name of [...ownFolders, ...replicas]) await closeToOthers(join(path, name));
    await removeTree(join(path, nodesFolder));
    if (!isExisting)
      for (const name of await readdir(path)) if (replicaFile.test(name)) await removeTree(join(path, name));
    networks = await claimNetworks((isExisting ? null : etcd?.owner?.clusterId) ?? known?.clusterId ?? newId);
    const { clusterId } = networks;
    const store = etcd === null ? {} : ({ store: 'etcd' } as const);
    const starts = isExisting ? (known.starts ?? 1) + 1 : 1;
    const save = (masters: ClusterFile['masters']): Promise<void> =>
      writeCluster(path, { clusterId, masters, isFounded: true, starts, ...store, inode, formerQuotaBytes });
    if (known === null) await writeCluster(path, { clusterId, masters: 0, isFounded: false });
    else if (isExisting) await save(known.masters);
    return {
      path,
      clusterId,
      roster: isExisting ? rosterOf(known) : null,
      isExisting,
      starts,
      found: async (masters, membership) => {
        if (etcd === null) await writeBootstrapLogs(path, clusterId, membership);
        await save(masters);
      },
      keepReserve: () => writeReserve(join(path, reserveName)),
      formerQuotaBytes: verdict?.formerQuotaBytes,
      notes: verdict?.notes ?? [],
      saveRoster: save,
      eraseReplica: async (master) => {
        for (const file of [join(path, master), watermarkPath(path, master)]) await removeTree(file);
      },
      cleanUp,
    };
  } catch (error) {
    await cleanUp();
    if (isNoSpace(error)) throw new ClusterOptionsError(fullMessage(path));
    throw error;
  }
}

/** Locks the data directory of a founded cluster during `use`. Changes nothing itself. */
export async function withStoppedCluster<Result>(
  path: string,
  use: (cluster: StoredCluster & Pick<DataFolder, 'saveRoster'>) => Promise<Result>,
): Promise<Result> {
  const lock = await mustLock(path);
  try {
    const known = must(await readCluster(path), 'the folder has a cluster');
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

async function mustLock(path: string): Promise<{ release(): Promise<void> }> {
  const outcome = await lockFolder(path);
  if (outcome.type !== 'taken') return outcome.lock;
  throw new ClusterOptionsError(`the data directory ${path} is in use by ${outcome.holder}; ${outcome.remedy}`);
}

/**
 * Lets a cluster start from a copy of its data directory that was made while it ran. The log of a single master is
 * whole up to the time at which it was copied, but the lengths of its segments were copied later. Several masters need
 * their lengths: their logs were copied one after another, and together might have forgotten an acknowledged write.
 */
async function acceptCopy(path: string, { masters }: MemberListRecord): Promise<void> {
  const [only, ...others] = masters.filter((master) => hasPart(master, 'store')).map(({ name }) => name);
  if (only === undefined || others.length > 0) return;
  for (const file of [join(path, only, segmentLengthsFile), watermarkPath(path, only)]) await rm(file, { force: true });
}

/** Throws ClusterOptionsError if the data of the cluster in this folder are not where the options say. */
function checkStore(path: string, { store, clusterId }: ClusterFile, etcd: DataElsewhere | null): void {
  if (etcd === null && store === 'etcd') {
    throw new ClusterOptionsError(
      `${path} belongs to a cluster whose data are in an etcd: name the servers of that etcd`,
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

/** Writes the reserve. If the disk has too little space, writes nothing and leaves the space to other files. */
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

export function fullMessage(path: string): string {
  return `the disk of ${path} is full. The data are whole; free some space and start again`;
}

/**
 * Removes the files of a cluster from its data directory. Then removes the directory if it is empty. No process may use
 * it.
 */
export async function removeDataFolder(path: string): Promise<void> {
  const names = await readdir(path).catch(() => []);
  for (const name of names) {
    const isOwnFolder = replicaFolder.test(name) || ownFolders.has(name);
    if (ownFile.test(name) || isOwnFolder) await removeTree(join(path, name));
  }
  if ((await readdir(path).catch(() => ['?'])).length === 0) await rm(path, { recursive: true });
}

/** Returns how many masters the cluster in this folder has, or null if there is no cluster. */
export async function mastersIn(path: string): Promise<number | null> {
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
    remedy: 'Put it back from a copy of the data directory: it tells whose logs these are',
  });
}

function writeCluster(path: string, content: ClusterFile): Promise<void> {
  return writeKept(join(path, clusterFileName), content);
}
