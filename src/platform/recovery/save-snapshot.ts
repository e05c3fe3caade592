/**
 * Saves the data of a cluster as a file from which a real etcd starts. Objects keep their uids and resourceVersions,
 * and get the keys of kube-apiserver.
 */

import { createHash } from 'node:crypto';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import type { SavedSnapshot } from '../../cluster/reports/core/recovery-report.ts';
import { storePath } from '../../cluster/topology/names.ts';
import { kubernetesKeys } from '../../control-plane/apiserver/objects/storage/kubernetes-keys.ts';
import type { StoreClient } from '../../store/client/store-client.ts';
import type { StoreRequestError } from '../../store/client/store-request-error.ts';
import { defaultEtcdPrefix, KeySpace } from '../../store/etcd/client/key-space.ts';
import { ownerBytes, ownerKey } from '../../store/etcd/client/suitability.ts';
import { snapshotFile } from '../../store/etcd/snapshot-file.ts';
import { type KeyValue, noLease } from '../../store/mvcc/key-value.ts';
import { type Lease } from '../../store/mvcc/lease-table.ts';
import { type Backup, readBackup } from '../../store/replica/backup.ts';
import { leaseTtlSecondsMin } from '../../store/replica/limits.ts';
import { furthestAmong } from '../../store/replica/member-plan.ts';
import type { StoreReply, StoreStatus } from '../../store/replica/store-request.ts';
import { writeDurably } from '../io/disk/durable-file.ts';
import { isNoSpace } from '../io/disk/no-space.ts';
import { prepareOutputFile } from '../io/files/output-file.ts';
import { draftPath } from '../io/files/spare-paths.ts';

interface SnapshotSources {
  readonly store: StoreClient;
  readonly status: { storeStatuses(): Promise<readonly (StoreStatus & { readonly name: string })[]> };
}

/** Writes the file. Resolves when it is complete. An existing file is replaced only then. */
export async function saveSnapshot(sources: SnapshotSources, clusterId: string, path: string): Promise<SavedSnapshot> {
  const { store } = sources;
  const survivor = await findSurvivor(sources);
  const backup = await read(store, survivor);
  const { revision, keyValues } = backup;
  const leases = [...backup.leases, ...(await unlistedLeases(store, backup))];
  const space = new KeySpace(defaultEtcdPrefix);
  const toKubernetes = kubernetesKeys();
  const moved = keyValues.map((keyValue) => ({ ...keyValue, key: space.outside(toKubernetes(keyValue.key)) }));
  const owner: KeyValue = {
    key: space.outside(ownerKey),
    value: ownerBytes({ clusterId, starts: 1 }),
    createRevision: revision,
    modRevision: revision,
    version: 1,
    lease: noLease,
  };
  const pages = snapshotFile({ revision, keyValues: [...moved, owner], leases, clusterId });
  const digest = createHash('sha256');
  for (const page of pages) digest.update(page);
  try {
    prepareOutputFile(path);
    await writeDurably(path, Buffer.concat([...pages, digest.digest()]), draftPath(path));
  } catch (error) {
    const reason = isNoSpace(error) ? 'the disk is full. Free some space, or name a file on another disk' : null;
    throw new ClusterOptionsError(`the snapshot cannot be saved as ${path}: ${reason ?? (error as Error).message}`);
  }
  return { revision, keys: moved.length, ...(survivor === null ? {} : { survivor }) };
}

/** Resolves with null if a majority responds, and otherwise with the master that has applied the most. */
async function findSurvivor({ store, status }: SnapshotSources): Promise<string | null> {
  try {
    await store.revision();
    return null;
  } catch (error) {
    const furthest = furthestAmong(await status.storeStatuses());
    if (furthest === undefined) throw error;
    return furthest.name;
  }
}

async function read(store: StoreClient, survivor: string | null): Promise<Backup> {
  const options = survivor === null ? {} : { replica: storePath(survivor) };
  const steps = readBackup(survivor !== null);
  let step = steps.next();
  while (step.done !== true) step = steps.next(await store.request<StoreReply['type']>(step.value, 'range', options));
  return step.value;
}

/**
 * Returns the leases that keys refer to but that the backup lacks, as with an external etcd, which lists only lease
 * ids. A lease that has expired since the backup's revision is saved with the minimum TTL.
 */
async function unlistedLeases(store: StoreClient, { keyValues, leases }: Backup): Promise<readonly Lease[]> {
  const listed = new Set([noLease, ...leases.map(({ id }) => id)]);
  const found: Lease[] = [];
  for (const id of new Set(keyValues.map(({ lease }) => lease))) {
    if (listed.has(id)) continue;
    const ttlSeconds = await store.request({ type: 'leaseTimeToLive', id, withKeys: false }, 'leaseTimeToLive').then(
      ({ grantedTtlSeconds }) => grantedTtlSeconds,
      (error: StoreRequestError) => (error.code === 'leaseNotFound' ? leaseTtlSecondsMin : Promise.reject(error)),
    );
    found.push({ id, ttlSeconds, remainingTtlSeconds: 0 });
  }
  return found;
}
