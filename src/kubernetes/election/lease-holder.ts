/** The leases of one candidate or contender. They get longer while the store is slow (lease-renewal.ts). */

import type { MonotonicMs } from '../../base/brand.ts';
import { utf8 } from '../../base/bytes.ts';
import type { FailoverList } from '../../base/failover-list.ts';
import type { Flow } from '../../runtime/actor/flow.ts';
import { type LeaseId, noLease } from '../../store/mvcc/key-value.ts';
import { attach, type Fence } from '../../store/replica/recipes/election.ts';
import type { StoreRef } from '../protocol/store.ts';
import { renewalsPerLease, stretchedLeaseSecondsMax } from './limits.ts';
import { StoreRequests } from './store-requests.ts';

export interface LeaseHolderOptions {
  /** The value of the holder's key, which others can read. */
  readonly name: string;
  readonly ttlSeconds: number;
  /** With true, leases do not get longer. */
  readonly isTtlFixed?: boolean;
  /** A list that the caller keeps up to date. Default: an empty one. */
  readonly replicas?: FailoverList<StoreRef>;
  readonly nowMs: () => MonotonicMs;
}

/** A new lease. `sinceMs`: the time at which it was requested. It cannot have started earlier. */
export interface Granted {
  readonly lease: LeaseId;
  readonly sinceMs: MonotonicMs;
  readonly lifetimeMs: number;
}

export class LeaseHolder extends StoreRequests {
  /** The lease of the present or a possible leadership. It must be revoked to give up the leadership. */
  lease: LeaseId | null = null;
  /** Until this time, the lease certainly exists. renewal.ts sets it. */
  safeUntilMs = 0;
  readonly #options: LeaseHolderOptions;
  /** The lifetime of the next lease. */
  #ttlMs: number;
  #usualMs: number;

  constructor(options: LeaseHolderOptions) {
    super(options.replicas);
    this.#options = options;
    this.#usualMs = options.ttlSeconds * 1000;
    this.#ttlMs = this.#usualMs;
  }

  /** Takes a new lease. Returns null if there is no reply. */
  *grant(timeoutMs?: number): Flow<Granted | null> {
    const sinceMs = this.#options.nowMs();
    const granted = yield* this.send({ type: 'leaseGrant', id: noLease, ttlSeconds: this.#ttlMs / 1000 }, timeoutMs);
    if (granted.type !== 'leaseGranted') return null;
    const lifetimeMs = granted.ttlSeconds * 1000;
    // An etcd has a minimum, which follows from its election timeout.
    if (lifetimeMs > this.#ttlMs) this.#usualMs = lifetimeMs;
    this.#ttlMs = Math.max(this.#ttlMs, lifetimeMs);
    return { lease: granted.id, sinceMs, lifetimeMs };
  }

  /**
   * Takes a lease, and moves the leadership to it. The former one is left to expire, because it is still renewed until
   * the reply arrives. Returns null if the leadership stays with the former lease. `unknown`: the store has not said
   * which lease it is, so the candidate cannot rely on either.
   */
  *moveLease(fence: Fence): Flow<Granted | 'unknown' | null> {
    const { name, nowMs } = this.#options;
    const granted = yield* this.grant();
    if (granted === null) return null;
    const transaction = attach(fence, utf8(name), granted.lease);
    let isUnknown = false;
    while (nowMs() < granted.sinceMs + granted.lifetimeMs / 2) {
      const reply = yield* this.send({ type: 'transaction', transaction }, granted.lifetimeMs / renewalsPerLease);
      if (reply.type === 'transaction') {
        if (!reply.succeeded) return null;
        this.lease = granted.lease;
        return granted;
      }
      isUnknown ||= reply.type !== 'failed' || !reply.definite;
      yield* this.pauseIfAllDown();
    }
    return isUnknown ? 'unknown' : null;
  }

  /** The lifetime of leases while the store answers quickly. */
  get usualMs(): number {
    return this.#usualMs;
  }

  /** The lifetime of leases while the store answers slowly. */
  get longestMs(): number {
    return this.#options.isTtlFixed === true ? this.#usualMs : stretchedLeaseSecondsMax * 1000;
  }

  /** Makes the next lease longer, because the store answers slowly. */
  lengthen(): void {
    this.#ttlMs = Math.max(this.#ttlMs, Math.min(this.#ttlMs * 2, this.longestMs));
  }

  /** Gives the next lease the usual lifetime. */
  shorten(): void {
    this.#ttlMs = this.#usualMs;
  }
}
