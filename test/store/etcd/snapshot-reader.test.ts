/** Snapshots of an etcd as the store reads them. */
import { expect, test } from 'vitest';
import { concatBytes, utf8 } from '../../../src/base/bytes.ts';
import { sha256 } from '../../../src/base/sha256.ts';
import { authKey } from '../../../src/store/etcd/auth/auth-store.ts';
import { boltFile } from '../../../src/store/etcd/bolt-file.ts';
import { keyValue } from '../../../src/store/etcd/messages.ts';
import { leaseRecord, snapshotFile } from '../../../src/store/etcd/snapshot-file.ts';
import { readSnapshotFile } from '../../../src/store/etcd/snapshot-reader.ts';
import { type KeyValue, noLease, type Revision } from '../../../src/store/mvcc/key-value.ts';

const keyValues = Array.from({ length: 3_000 }, (_, index): KeyValue => {
  const modRevision = (index + 2) as Revision;
  const value = utf8('x'.repeat(index % 50 === 0 ? 9_000 : index % 90));
  return {
    key: `/registry/pods/p-${index}`,
    value,
    createRevision: modRevision,
    modRevision,
    version: 1,
    lease: noLease,
  };
});
const revision = 3_001 as Revision;

function saved(): Uint8Array {
  const database = concatBytes(snapshotFile({ revision, keyValues, leases: [], clusterId: null }));
  return concatBytes([database, sha256(database)]);
}

test('a saved state is read as it was', () => {
  const state = readSnapshotFile(saved());
  expect(state.revision).toBe(revision);
  expect(state.keyValues).toHaveLength(keyValues.length);
  expect(state.keyValues.map(({ key, value }) => [key, value.length])).toEqual(
    keyValues.map(({ key, value }) => [key, value.length]),
  );
  expect(state.keyValues[50]).toEqual(keyValues[50]);
});

test('corrupt files and files that are not snapshots are rejected', () => {
  const damaged = saved();
  damaged[20_000] = (damaged[20_000] ?? 0) ^ 1;
  expect(() => readSnapshotFile(damaged)).toThrow('its hash is wrong');
  expect(() => readSnapshotFile(utf8('no database'))).toThrow('it is not a bbolt database');
});

test('leases, users, the id of the cluster and a revision after the last key are kept', () => {
  const leases = [{ id: 7, ttlSeconds: 900, remainingTtlSeconds: 300 }];
  const content = {
    revision,
    leases,
    clusterId: 'one',
    keyValues: [
      { ...keyValues[1], lease: 7 },
      { ...keyValues[2], key: authKey },
    ],
  };
  expect(readSnapshotFile(concatBytes(snapshotFile(content)))).toMatchObject(content);
});

test('neighbouring leases of a real etcd, whose ids have 63 bits, stay apart', () => {
  const ids = ['1', '7587862073425741061', '7587862073425741062'];
  const place = (index: number) => Uint8Array.from({ length: 17 }, (_, at) => (at === 7 ? index + 2 : 0));
  const entries = (encode) => ids.map((id, index) => ({ key: place(index), value: encode(id, index) }));
  const file = boltFile([
    ['key', entries((lease, index) => keyValue.encode({ ...keyValues[index], lease }))],
    ['lease', entries((id, index) => leaseRecord.encode({ id, ttlSeconds: 10 + index }))],
  ]);
  expect(readSnapshotFile(concatBytes(file))).toMatchObject({
    renumberedLeases: 2,
    keyValues: [{ lease: 1 }, { lease: 2 }, { lease: 3 }],
    leases: [1, 2, 3].map((id) => ({ id, ttlSeconds: 9 + id })),
  });
});
