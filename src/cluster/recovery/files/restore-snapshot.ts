/**
 * Makes a data directory from a snapshot of an etcd, so that the masters have the data in a store of their own. Objects
 * keep their uids and resourceVersions.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { apiServerAddress } from '../../../base/service-network.ts';
import { ownKeys } from '../../../control-plane/apiserver/objects/storage/kubernetes-keys.ts';
import { registryPrefix } from '../../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import { readStoredValue } from '../../../kubernetes/kinds/decoding/foreign-value.ts';
import { builtInSchemas } from '../../../kubernetes/kinds/decoding/schema.ts';
import { writeLog } from '../../../platform/data-directory/bootstrap.ts';
import { persistentFolder } from '../../../platform/data-directory/data-folder.ts';
import { loadIdentity } from '../../../platform/data-directory/identity.ts';
import { unreadableText } from '../../../platform/io/text-file.ts';
import { system } from '../../../platform/system/system.ts';
import { defaultEtcdPrefix, KeySpace } from '../../../store/etcd/client/key-space.ts';
import { ownerKey, readOwner } from '../../../store/etcd/client/suitability.ts';
import { readSnapshotFile, type SavedState } from '../../../store/etcd/snapshot-reader.ts';
import { type KeyValue, noLease } from '../../../store/mvcc/key-value.ts';
import { membershipOf } from '../../../store/raft/membership.ts';
import type { Term } from '../../../store/raft/message.ts';
import { restoredLog } from '../../../store/replica/bootstrap-log.ts';
import { ClusterOptionsError } from '../../options/options.ts';
import { firstMemberList } from '../../topology/member-list.ts';
import { replicaIdOf } from '../../topology/names.ts';
import { networksOf } from '../../topology/networks.ts';

export interface RestoreOptions {
  readonly dataDirectory: string;
  /** The number of masters, 1 to 7. */
  readonly masters: number;
  /** The prefix of the cluster's keys in the etcd. Default: `/registry`. */
  readonly prefix?: string;
}

export interface RestoredSnapshot {
  readonly keys: number;
  /** Objects that cannot be read: they are encrypted, or of unknown kinds. */
  readonly ignored: readonly string[];
}

/** Throws ClusterOptionsError if the file is no snapshot, or if the data directory has a cluster. */
export async function restoreSnapshot(
  file: string,
  { dataDirectory, masters, prefix = defaultEtcdPrefix }: RestoreOptions,
): Promise<RestoredSnapshot> {
  const { revision, keyValues } = await read(file);
  const space = new KeySpace(prefix);
  const toOwn = ownKeys();
  const ignored: string[] = [];
  const kept: KeyValue[] = [];
  for (const keyValue of keyValues) {
    const inside = space.inside(keyValue.key);
    // Keys with a lease are events, locks and elections of processes that do not run any more.
    if (inside === null || inside === ownerKey || keyValue.lease !== noLease) continue;
    const isObject = inside.startsWith(registryPrefix);
    const value = isObject ? readStoredValue(keyValue.value, builtInSchemas) : keyValue.value;
    if (value === null) ignored.push(keyValue.key);
    else kept.push({ ...keyValue, key: isObject ? toOwn(inside) : inside, value });
  }
  if (kept.length === 0) throw new ClusterOptionsError(`${file} has no cluster under the prefix ${prefix}`);
  const owner = keyValues.find(({ key }) => key === space.outside(ownerKey));
  const clusterId = owner === undefined ? undefined : readOwner(owner.value)?.clusterId;
  await found({ dataDirectory, masters, clusterId, revision, keyValues: kept });
  return { keys: kept.length, ignored };
}

async function read(file: string): Promise<SavedState> {
  const bytes = await readFile(file).catch((error: NodeJS.ErrnoException) => {
    throw new ClusterOptionsError(unreadableText(file, error));
  });
  try {
    return readSnapshotFile(bytes);
  } catch (error) {
    throw new ClusterOptionsError(`${file} is no snapshot of an etcd: ${(error as Error).message}`);
  }
}

interface Founding extends SavedState {
  readonly dataDirectory: string;
  readonly masters: number;
  readonly clusterId: string | undefined;
}

/** Writes the logs of the masters, and then marks the directory as one of a cluster. */
async function found({ dataDirectory, masters, clusterId, revision, keyValues }: Founding): Promise<void> {
  const folder = await persistentFolder(dataDirectory, null, clusterId);
  try {
    if (folder.isExisting) throw new ClusterOptionsError(`${dataDirectory} has a cluster already: use another folder`);
    const roster = firstMemberList(masters);
    const replicas = roster.masters.map(({ name }) => replicaIdOf(name));
    const membership = membershipOf(replicas);
    const inherited = { revision, keyValues, leases: [], term: 0 as Term };
    for (const { name } of roster.masters) {
      const log = { clusterId: folder.clusterId, replica: replicaIdOf(name) };
      await writeLog(join(dataDirectory, name), restoredLog(log, membership, inherited));
    }
    const { services } = networksOf(folder.clusterId, system.hasLoopbackNetwork);
    await loadIdentity(dataDirectory, undefined, apiServerAddress(services));
    await folder.found(roster, membership);
  } finally {
    await folder.cleanUp();
  }
}
