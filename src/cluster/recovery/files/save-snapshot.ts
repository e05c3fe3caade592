/**
 * Saves the data of a cluster as a file from which a real etcd starts. Objects keep their uids and resourceVersions,
 * and get the keys of kube-apiserver.
 */

import { createHash } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { kubernetesKeys } from '../../../control-plane/apiserver/objects/storage/kubernetes-keys.ts';
import { prepareOutputFile } from '../../../platform/io/output-file.ts';
import { replaceFile } from '../../../platform/system/files.ts';
import { defaultEtcdPrefix, KeySpace } from '../../../store/etcd/client/key-space.ts';
import { ownerBytes, ownerKey } from '../../../store/etcd/client/suitability.ts';
import { snapshotFile } from '../../../store/etcd/snapshot-file.ts';
import { type KeyValue, type LeaseId, noLease, type Revision } from '../../../store/mvcc/key-value.ts';
import { rangeQuery } from '../../../store/mvcc/transaction.ts';
import { furthestAmong } from '../../../store/replica/member-plan.ts';
import type { StoreStatus } from '../../../store/replica/store-request.ts';
import type { StoreClient } from '../../api/store-client.ts';
import { ClusterOptionsError } from '../../options/options.ts';
import { storePath } from '../../topology/names.ts';

export interface SavedSnapshot {
  /** The revision of the store that the file has. */
  readonly revision: number;
  readonly keys: number;
  /**
   * Present if no majority of the masters answered: the master whose data were saved. The last writes can be missing,
   * and so are the keys with a lease.
   */
  readonly survivor?: string;
}

interface SnapshotSources {
  readonly store: StoreClient;
  readonly status: { storeStatuses(): Promise<readonly (StoreStatus & { readonly name: string })[]> };
}

const keysPerRead = 500;

/** Writes the file. Resolves when it is complete. An existing file is replaced only then. */
export async function saveSnapshot(sources: SnapshotSources, clusterId: string, path: string): Promise<SavedSnapshot> {
  const { store } = sources;
  const origin = await originOf(sources);
  const { revision, survivor } = origin;
  // Only a leader can tell how long a lease lasts.
  const keyValues = (await readAll(store, origin)).filter(({ lease }) => survivor === undefined || lease === noLease);
  const leases = new Map<LeaseId, number>();
  for (const id of new Set(keyValues.map(({ lease }) => lease))) {
    if (id === noLease) continue;
    const request = { type: 'leaseTimeToLive', id, withKeys: false } as const;
    // The lease may have ended since that revision.
    const found = await store.request(request, 'leaseTimeToLive').catch(() => null);
    if (found !== null) leases.set(id, found.grantedTtlSeconds);
  }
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
  const pages = snapshotFile({ revision, keyValues: [...moved, owner], leases });
  const digest = createHash('sha256');
  for (const page of pages) digest.update(page);
  const draft = `${path}.draft`;
  try {
    prepareOutputFile(path);
    await writeFile(draft, Buffer.concat([...pages, digest.digest()]), { mode: 0o600 });
    await replaceFile(draft, path);
  } catch (error) {
    await rm(draft, { force: true }).catch(() => {});
    throw new ClusterOptionsError(`${path} cannot be written: ${(error as Error).message}`);
  }
  return { ...origin, keys: moved.length };
}

type Origin = Pick<SavedSnapshot, 'survivor'> & { readonly revision: Revision };

/** Resolves with the current revision. Without a majority, takes that of the replica that has applied the most. */
async function originOf({ store, status }: SnapshotSources): Promise<Origin> {
  try {
    return { revision: await store.revision() };
  } catch (error) {
    const furthest = furthestAmong(await status.storeStatuses());
    if (furthest === undefined) throw error;
    return { revision: furthest.revision, survivor: furthest.name };
  }
}

async function readAll(store: StoreClient, { revision, survivor }: Origin): Promise<readonly KeyValue[]> {
  const options = survivor === undefined ? {} : { replica: storePath(survivor) };
  const keyValues: KeyValue[] = [];
  for (let start = ''; ; ) {
    const query = rangeQuery({ start, end: null }, { revision, limit: keysPerRead });
    const page = await store.request({ type: 'range', query, serializable: survivor !== undefined }, 'range', options);
    keyValues.push(...page.keyValues);
    const last = page.keyValues.at(-1);
    if (!page.more || last === undefined) return keyValues;
    start = `${last.key}\0`;
  }
}
