/**
 * Makes a data directory from a snapshot of an etcd, so that the masters have the data in a store of their own. Objects
 * keep their uids and resourceVersions.
 */

import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { identityFileName, restoreCommand } from '../../base/data-layout.ts';
import { apiServerAddress } from '../../base/service-network.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { restoredKeys } from '../../cluster/recovery/restored-keys.ts';
import { firstMemberList } from '../../cluster/topology/member-list.ts';
import { replicaIdOf } from '../../cluster/topology/names.ts';
import { networksOf } from '../../cluster/topology/networks.ts';
import { defaultEtcdPrefix } from '../../store/etcd/client/key-space.ts';
import { readSnapshotFile, type SavedState } from '../../store/etcd/snapshot-reader.ts';
import { membershipOf } from '../../store/raft/membership.ts';
import type { Term } from '../../store/raft/message.ts';
import { type Backup } from '../../store/replica/backup.ts';
import { restoredLog } from '../../store/replica/bootstrap-log.ts';
import { writeLog } from '../data-directory/bootstrap.ts';
import { checkRestorable, persistentFolder } from '../data-directory/data-folder.ts';
import { loadIdentity } from '../data-directory/identity.ts';
import { markRestore, unmarkRestore } from '../data-directory/restore-marker.ts';
import { isNoSpace } from '../io/disk/no-space.ts';
import { unreadableText } from '../io/files/text-file.ts';
import { system } from '../system/system.ts';
import { typedWord } from '../system/user-shell.ts';

export interface RestoreOptions {
  readonly dataDirectory: string;
  /** The number of masters, 1 to 7. */
  readonly masters: number;
  /** The prefix of the cluster's keys in the etcd. Default: `/registry`. */
  readonly prefix?: string;
}

export interface RestoredSnapshot {
  readonly keys: number;
  readonly leases: number;
  /** The keys that are left out. */
  readonly ignored: readonly string[];
  /** Everything in which the data differ from the file, for people. */
  readonly warnings: readonly string[];
}

/** Throws ClusterOptionsError if the file is no snapshot, or if the data directory has a cluster or its remains. */
export async function restoreSnapshot(
  file: string,
  { dataDirectory, masters, prefix = defaultEtcdPrefix }: RestoreOptions,
): Promise<RestoredSnapshot> {
  await checkRestorable(dataDirectory);
  const saved = await read(file);
  const restored = restoredKeys(saved.keyValues, prefix);
  if (restored === null)
    throw new ClusterOptionsError(`${file} has no cluster under the prefix ${prefix}: use --etcd-prefix`);
  const { revision, leases, renumberedLeases, etcdUsers } = saved;
  const { keyValues, leftOut } = restored;
  const clusterId = restored.clusterId ?? saved.clusterId ?? undefined;
  const prefixFlag = prefix === defaultEtcdPrefix ? '' : ` --etcd-prefix ${typedWord(prefix)}`;
  const command = `${restoreCommand} ${typedWord(file)} --data-dir ${typedWord(dataDirectory)} --masters ${masters}${prefixFlag}`;
  try {
    const isCreated = !existsSync(dataDirectory);
    await markRestore(dataDirectory, command);
    await found({ dataDirectory, isCreated, masters, clusterId, revision, keyValues, leases });
  } catch (error) {
    if (!isNoSpace(error) && !isNoSpace((error as Error).cause)) throw error;
    throw new ClusterOptionsError(
      `the disk of ${dataDirectory} is full, so the restore is incomplete. Free some space and run it again: ${command}`,
    );
  }
  const warnings = [
    ...(etcdUsers.length === 0
      ? []
      : [`the users and roles of etcd are left out; add them again: ${etcdUsers.join(', ')}`]),
    ...(renumberedLeases === 0 ? [] : [`leases with an ID above 2^53 were given a new ID: ${renumberedLeases}`]),
    ...leftOut.map(({ key, reason }) => `${key} ${reason}, and is left out`),
  ];
  return { keys: keyValues.length, leases: leases.length, ignored: leftOut.map(({ key }) => key), warnings };
}

async function read(file: string): Promise<SavedState> {
  const bytes = await readFile(file).catch((error: NodeJS.ErrnoException) => {
    throw new ClusterOptionsError(unreadableText(file, error));
  });
  try {
    return readSnapshotFile(bytes);
  } catch (error) {
    throw new ClusterOptionsError(`${file} is not an etcd snapshot: ${(error as Error).message}`);
  }
}

interface Founding extends Backup {
  readonly dataDirectory: string;
  readonly isCreated: boolean;
  readonly masters: number;
  readonly clusterId: string | undefined;
}

/** Writes the logs of the masters, and then marks the directory as one of a cluster. */
async function found({ dataDirectory, isCreated, masters, clusterId, ...backup }: Founding): Promise<void> {
  const folder = await persistentFolder(dataDirectory, { newId: clusterId, isRestore: true, isCreated });
  try {
    // Another process has founded a cluster here since the check.
    if (folder.isExisting) throw new ClusterOptionsError(`${dataDirectory} has a cluster already: use another folder`);
    const roster = firstMemberList(masters);
    const replicas = roster.masters.map(({ name }) => replicaIdOf(name));
    const membership = membershipOf(replicas);
    const inherited = { ...backup, term: 0 as Term };
    for (const { name } of roster.masters) {
      const log = { clusterId: folder.clusterId, replica: replicaIdOf(name) };
      await writeLog(join(dataDirectory, name), restoredLog(log, membership, inherited));
    }
    const { services } = networksOf(folder.clusterId, system.hasLoopbackNetwork);
    // An interrupted restore of another snapshot may have left an identity with certificates for other addresses.
    await rm(join(dataDirectory, identityFileName), { force: true });
    await loadIdentity(dataDirectory, undefined, apiServerAddress(services));
    await folder.found(roster, membership);
    await unmarkRestore(dataDirectory);
  } finally {
    await folder.cleanUp();
  }
}
