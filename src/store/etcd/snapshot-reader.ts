/** Reads the state from a file that `etcdctl snapshot save` or `snapshotFile` has made. */
import { equalBytes, utf8Text } from '../../base/bytes.ts';
import { sha256 } from '../../base/sha256.ts';
import { firstRevision, type KeyValue, type LeaseId, noLease, type Revision } from '../mvcc/key-value.ts';
import { type Lease } from '../mvcc/lease-table.ts';
import { type BoltEntry } from './bolt-file.ts';
import { readBoltFile } from './bolt-reader.ts';
import { exactInteger, message } from './codec.ts';
import { isLeaseId } from './lease-id.ts';
import { keyValue as keyValueMessage } from './messages.ts';
import { leaseRecord, ownBucket, type SnapshotContent } from './snapshot-file.ts';

export interface SavedState extends SnapshotContent {
  /** The number of leases that have a new id, because theirs was beyond the ids of the store. */
  readonly renumberedLeases: number;
  /** The names of the users of a real etcd. They are not among the keys. */
  readonly etcdUsers: readonly string[];
}

const leaseOfKey = message({ id: exactInteger(6) });
const hashBytes = 32;
/** The database consists of sectors of this size. A hash of it may follow. */
const sectorBytes = 512;
const deletedMark = 't'.charCodeAt(0);
/** A revision, a separator, and the number of the change within the revision. */
const plainKeyBytes = 17;

/** Throws RangeError if the file is damaged, or no snapshot. */
export function readSnapshotFile(bytes: Uint8Array): SavedState {
  const hasHash = bytes.length % sectorBytes === hashBytes;
  const database = hasHash ? bytes.subarray(0, -hashBytes) : bytes;
  if (hasHash && !equalBytes(sha256(database), bytes.subarray(-hashBytes))) throw new RangeError('its hash is wrong');
  const buckets = readBoltFile(database);
  const versions = buckets.get('key');
  if (versions === undefined) throw new RangeError('it has no keys');
  const field = (bucket: string, name: string): Uint8Array | undefined =>
    buckets.get(bucket)?.find(({ key }) => utf8Text(key) === name)?.value;
  const latest = new Map<string, Uint8Array>();
  for (const { key, value } of versions) {
    const { key: name } = keyValueMessage.decode(value);
    if (key[plainKeyBytes] === deletedMark) latest.delete(name);
    else latest.set(name, value);
  }
  const auth = field(ownBucket, 'auth');
  const clusterId = field(ownBucket, 'clusterId');
  // The last writes can be deletions, of which a compaction leaves nothing.
  const revisions = [versions.at(-1)?.key, field('meta', 'finishedCompactRev')].map(readRevision);
  return {
    revision: Math.max(...revisions) as Revision,
    clusterId: clusterId === undefined ? null : utf8Text(clusterId),
    etcdUsers: (buckets.get('authUsers') ?? []).map(({ key }) => utf8Text(key)),
    ...withLeases([...latest.values(), ...(auth === undefined ? [] : [auth])], buckets.get('lease') ?? []),
  };
}

function readRevision(bytes: Uint8Array | undefined): number {
  return bytes === undefined ? firstRevision : Number(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0));
}

/** Decodes keys and leases. As in etcd, a key whose lease is not in the file is kept without one. */
function withLeases(
  versions: readonly Uint8Array[],
  records: readonly BoltEntry[],
): Pick<SavedState, 'keyValues' | 'leases' | 'renumberedLeases'> {
  const saved = records.map(({ value }) => leaseRecord.decode(value));
  const taken = new Set(saved.map(({ id }) => Number(id)).filter(isLeaseId));
  const leases = new Map<string, Lease>();
  let free = 1;
  for (const { id, ...times } of saved) {
    while (taken.has(free)) free += 1;
    const chosen = isLeaseId(Number(id)) ? Number(id) : free;
    taken.add(chosen);
    leases.set(id, { id: chosen as LeaseId, ...times });
  }
  const keyValues = versions.map((bytes) => {
    const lease = leases.get(leaseOfKey.decode(bytes).id)?.id ?? noLease;
    return { ...keyValueMessage.decode(bytes), lease } as KeyValue;
  });
  const renumberedLeases = saved.filter(({ id }) => !isLeaseId(Number(id))).length;
  return { keyValues, leases: [...leases.values()], renumberedLeases };
}
