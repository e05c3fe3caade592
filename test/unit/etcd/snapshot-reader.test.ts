/** Snapshots of an etcd as the store reads them. */
import { expect, test } from 'vitest';
import { concatBytes, utf8 } from '../../../src/base/bytes.ts';
import { Sha256 } from '../../../src/base/sha256.ts';
import { snapshotFile } from '../../../src/store/etcd/snapshot-file.ts';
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
  const hash = new Sha256();
  hash.add(database);
  return concatBytes([database, hash.digest()]);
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

test('a damaged file, and one that is no snapshot, are refused', () => {
  const damaged = saved();
  damaged[20_000] = (damaged[20_000] ?? 0) ^ 1;
  expect(() => readSnapshotFile(damaged)).toThrow('its hash is wrong');
  expect(() => readSnapshotFile(utf8('no database'))).toThrow('it is no database of etcd');
});
