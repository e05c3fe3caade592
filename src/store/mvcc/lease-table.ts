/**
 * The replicated part of leases: their ids, their times to live, and the keys that are attached to them. It has no
 * clock. Only the leader decides that a lease has expired. The revocation reaches every replica through the log, so a
 * lease ends at the same revision on all replicas. Follows etcd server/lease (lessor.go), without its heap of expiry
 * times.
 */
import { assert, must } from '../../base/assert.ts';
import { mixNumber } from '../../base/hash.ts';
import { containsKey, type KeyRange } from './key-range.ts';
import { type LeaseId, noLease } from './key-value.ts';

export interface Lease {
  readonly id: LeaseId;
  readonly ttlSeconds: number;
  /** The remaining time from the last checkpoint, with which a new leader starts. 0 means the full time. */
  readonly remainingTtlSeconds: number;
}

interface LeaseEntry {
  lease: Lease;
  readonly keys: Set<string>;
}

export class LeaseTable {
  readonly #leases = new Map<LeaseId, LeaseEntry>();
  #hash = 0;

  /** The sum of the checksums of all leases. */
  get hash(): number {
    return this.#hash;
  }

  get size(): number {
    return this.#leases.size;
  }

  has(id: LeaseId): boolean {
    return this.#leases.has(id);
  }

  get(id: LeaseId): Lease | null {
    return this.#leases.get(id)?.lease ?? null;
  }

  /** Returns all leases in ascending order of their ids. */
  all(): Lease[] {
    return [...this.#leases.values()].map((held) => held.lease).sort((left, right) => left.id - right.id);
  }

  /** Returns the keys that are attached to the lease, in ascending order. */
  keysOf(id: LeaseId): string[] {
    const held = this.#leases.get(id);
    return held === undefined ? [] : [...held.keys].sort();
  }

  /** Returns whether a key of the lease lies in one of the ranges. */
  hasKeyIn(id: LeaseId, ranges: readonly KeyRange[]): boolean {
    for (const range of ranges)
      for (const key of this.#leases.get(id)?.keys ?? []) if (containsKey(range, key)) return true;
    return false;
  }

  add(lease: Lease): void {
    assert(lease.id !== noLease && !this.#leases.has(lease.id), 'a lease is new', { id: lease.id });
    assert(lease.ttlSeconds > 0, 'a lease has a time to live', { id: lease.id, ttl: lease.ttlSeconds });
    this.#leases.set(lease.id, { lease, keys: new Set() });
    this.#count(lease, 1);
  }

  /** Removes a lease whose keys are already deleted. */
  remove(id: LeaseId): void {
    const held = this.#leases.get(id);
    assert(held !== undefined && held.keys.size === 0, 'a removed lease has no keys', { id });
    this.#leases.delete(id);
    this.#count(held.lease, -1);
  }

  /** Removes all leases, before a snapshot is loaded. */
  clear(): void {
    this.#leases.clear();
    this.#hash = 0;
  }

  /** Records the remaining time of a lease. Ignores unknown leases, which may have been revoked before. */
  checkpoint(id: LeaseId, remainingTtlSeconds: number): void {
    const held = this.#leases.get(id);
    if (held === undefined) return;
    this.#count(held.lease, -1);
    held.lease = { ...held.lease, remainingTtlSeconds };
    this.#count(held.lease, 1);
  }

  /** Moves `key` from one lease to another. 0 means no lease. */
  reattach(key: string, before: LeaseId, after: LeaseId): void {
    if (before === after) return;
    if (before !== noLease) {
      const wasAttached = this.#leases.get(before)?.keys.delete(key) === true;
      assert(wasAttached, 'a key is attached to its lease', { key, lease: before });
    }
    if (after !== noLease) must(this.#leases.get(after), 'a key is attached to a lease that exists').keys.add(key);
  }

  #count({ id, ttlSeconds, remainingTtlSeconds }: Lease, sign: 1 | -1): void {
    this.#hash = (this.#hash + sign * [id, ttlSeconds, remainingTtlSeconds].reduce(mixNumber, 0)) >>> 0;
  }
}
