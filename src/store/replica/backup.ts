/** Takes an online backup of the store: reads all leases, and all keys page by page at one revision. */
import { assert } from '../../base/assert.ts';
import type { KeyValue, Revision } from '../mvcc/key-value.ts';
import type { Lease } from '../mvcc/lease-table.ts';
import { rangeQuery } from '../mvcc/transaction.ts';
import type { StoreReply, StoreRequest } from './store-request.ts';

/** The data of a store at one revision, without history. */
export interface Backup {
  readonly revision: Revision;
  readonly keyValues: readonly KeyValue[];
  readonly leases: readonly Lease[];
}

/** Yields requests, and is resumed with their replies. The caller gives up if a request fails. */
export type BackupSteps = Generator<StoreRequest, Backup, StoreReply>;

/** Between two reads, the store can respond to other requests. */
const keysPerRead = 500;

/** With `serializable`, no leader is needed, and all requests must go to the same replica. */
export function* readBackup(serializable: boolean): BackupSteps {
  // An etcd lists its leases at any member, which may be behind.
  const current = serializable ? null : yield { type: 'readRevision' };
  const listed = yield { type: 'leaseList', serializable };
  assert(listed.type === 'leases', 'the reply to a list of leases', { type: listed.type });
  const revision = Math.max(listed.revision, current?.type === 'revision' ? current.revision : 0) as Revision;
  return { revision, leases: listed.leases ?? [], keyValues: yield* readKeys(revision, serializable) };
}

function* readKeys(
  revision: Revision,
  serializable: boolean,
): Generator<StoreRequest, readonly KeyValue[], StoreReply> {
  const keyValues: KeyValue[] = [];
  for (let start = ''; ;) {
    const query = rangeQuery({ start, end: null }, { revision, limit: keysPerRead });
    const page = yield { type: 'range', query, serializable, isPage: true };
    assert(page.type === 'range', 'the reply to a range', { type: page.type });
    keyValues.push(...page.keyValues);
    const last = page.keyValues.at(-1);
    if (!page.more || last === undefined) return keyValues;
    start = `${last.key}\0`;
  }
}
