/**
 * Writes the store's state at one revision as an etcd snapshot, a bbolt file that `etcdctl snapshot restore` accepts.
 * It contains only the newest version of each key, and older revisions count as compacted. The buckets and keys follow
 * etcd server/storage/schema.
 */

import { utf8 } from '../../base/bytes.ts';
import type { KeyValue } from '../mvcc/key-value.ts';
import { type Backup } from '../replica/backup.ts';
import { authKey } from './auth/auth-store.ts';
import { type BoltEntry, boltFile } from './bolt-file.ts';
import { exactInteger, integer, message } from './codec.ts';
import { keyValue as keyValueMessage } from './messages.ts';

export interface SnapshotContent extends Backup {
  /** The cluster's ID, from which its Service and pod address ranges are derived. Null if it is unknown. */
  readonly clusterId: string | null;
}

export const leaseRecord = message({ id: exactInteger(1), ttlSeconds: integer(2), remainingTtlSeconds: integer(3) });

/** The bucket for data that clients cannot see as keys: `auth` and `clusterId`. etcd ignores it. */
export const ownBucket = 'threemaster';

/** Returns the file in pieces. */
export function snapshotFile({ revision, keyValues, leases, clusterId }: SnapshotContent): Uint8Array[] {
  const granted = leases.toSorted((left, right) => left.id - right.id);
  const auth = keyValues.find(({ key }) => key === authKey);
  const own = [
    ...(auth === undefined ? [] : [{ key: utf8('auth'), value: keyValueMessage.encode(auth) }]),
    ...(clusterId === null ? [] : [{ key: utf8('clusterId'), value: utf8(clusterId) }]),
  ];
  const compacted = revisionBytes(revision, 0);
  return boltFile([
    ['alarm', []],
    ['auth', []],
    ['authRoles', []],
    ['authUsers', []],
    ['cluster', []],
    ['key', versions(keyValues.filter((keyValue) => keyValue !== auth))],
    [
      'lease',
      granted.map(({ id, ...times }) => ({
        key: bigEndian(id),
        value: leaseRecord.encode({ id: String(id), ...times }),
      })),
    ],
    ['members', []],
    ['members_removed', []],
    [
      'meta',
      [
        { key: utf8('finishedCompactRev'), value: compacted },
        { key: utf8('scheduledCompactRev'), value: compacted },
      ],
    ],
    [ownBucket, own],
  ]);
}

/**
 * Returns the entries of the bucket `key`. Each key is the revision (8 bytes), `_`, and the index of the change within
 * its transaction (8 bytes).
 */
function versions(keyValues: readonly KeyValue[]): BoltEntry[] {
  let last = 0;
  let number = 0;
  return keyValues
    .toSorted((left, right) => left.modRevision - right.modRevision)
    .map((keyValue) => {
      number = keyValue.modRevision === last ? number + 1 : 0;
      last = keyValue.modRevision;
      return { key: revisionBytes(keyValue.modRevision, number), value: keyValueMessage.encode(keyValue) };
    });
}

function revisionBytes(revision: number, number: number): Uint8Array {
  return Uint8Array.of(...bigEndian(revision), 0x5f, ...bigEndian(number));
}

function bigEndian(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, BigInt(value));
  return bytes;
}
