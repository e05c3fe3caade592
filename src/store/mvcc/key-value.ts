/**
 * One version of one key. Follows etcd mvccpb.KeyValue.
 *
 * Keys are binary strings with one character per byte, so that JavaScript sorts them by their bytes. An ASCII key is
 * written as it is. A KeyValue never changes after its creation.
 */
import type { Brand } from '../../base/brand.ts';
import { emptyBytes } from '../../base/bytes.ts';

/** The main revision. Each transaction with a write has its own. The revision of an empty store is 1, as in etcd. */
export type Revision = Brand<number, 'Revision'>;

/** Identifies a lease; 0 means none. */
export type LeaseId = Brand<number, 'LeaseId'>;

export const noRevision = 0 as Revision;
export const firstRevision = 1 as Revision;
export const noLease = 0 as LeaseId;

/** One version of a key. A deletion is stored as a tombstone, which has version 0, createRevision 0 and no value. */
export interface KeyValue {
  readonly key: string;
  readonly value: Uint8Array;
  readonly createRevision: Revision;
  readonly modRevision: Revision;
  /** The number of puts since the key was created, from 1. */
  readonly version: number;
  readonly lease: LeaseId;
}

/**
 * The memory for a version in addition to its key and value: the objects, the array headers and its place in the index.
 */
export const overheadBytes = 256;

/**
 * Returns the bytes by which a version counts against the quota. This decides which entries of a log are refused, so
 * another rule needs another format of entries.
 */
export function costBytes(keyValue: { readonly key: string; readonly value: { readonly length: number } }): number {
  return keyValue.key.length + keyValue.value.length + overheadBytes;
}

/** Returns the tombstone of a deletion at `revision`. */
export function tombstone(key: string, revision: Revision): KeyValue {
  return {
    key,
    value: emptyBytes,
    createRevision: noRevision,
    modRevision: revision,
    version: 0,
    lease: noLease,
  };
}

export function isTombstone(keyValue: Pick<KeyValue, 'version'>): boolean {
  return keyValue.version === 0;
}
