/** A version of a key as the keyspace holds it: with a packed value, and linked to the version that it replaced. */
import { type PackedBytes, unpack } from '../../base/delta-encoding.ts';
import type { Event } from './event.ts';
import { isTombstone, type KeyValue } from './key-value.ts';

export interface StoredVersion extends Omit<KeyValue, 'value'> {
  readonly value: PackedBytes;
  readonly checksum: number;
  /** Null if the key did not exist before, or if the event of this version was compacted. */
  previous: StoredVersion | null;
}

export function keyValueOf(stored: StoredVersion, value: Uint8Array = unpack(stored.value)): KeyValue {
  const { key, createRevision, modRevision, version, lease } = stored;
  return { key, value, createRevision, modRevision, version, lease };
}

/** Returns the event that made a version. */
export function eventOf(stored: StoredVersion, keyValue: KeyValue = keyValueOf(stored)): Event {
  const previous = stored.previous === null ? null : keyValueOf(stored.previous);
  return { type: isTombstone(stored) ? 'delete' : 'put', keyValue, previous };
}
