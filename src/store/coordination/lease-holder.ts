/**
 * The leases of one contender, a participant that competes for a lock or a leadership (contender.ts). The leases get
 * longer while the store is slow (lease-renewal.ts).
 */

import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { utf8 } from '../../base/bytes.ts';
import type { FailoverList } from '../../base/failover-list.ts';
import { ask, type Flow, sleep } from '../../runtime/actor/flow.ts';
import { type LeaseId, noLease } from '../mvcc/key-value.ts';
import type { StoreRef } from '../protocol/store.ts';
import { attach, type Fence, isAttached } from '../replica/recipes/election.ts';
import type { StoreReply, StoreRequest } from '../replica/store-request.ts';
import { electionAskTimeoutMs, electionRetryMs, renewalsPerLease, stretchedLeaseSecondsMax } from './limits.ts';

export type StoreResponse = Exclude<StoreReply, { type: 'failed' }> | FailedRequest;

export interface FailedRequest {
  readonly type: 'failed';
  readonly code: string;
  /** The request had no effect. */
  readonly definite: boolean;
  readonly message: string;
}

export interface LeaseHolderOptions {
  /** The value of the holder's key, which others can read. */
  readonly name: string;
  readonly ttlSeconds: number;
  /** With true, leases do not get longer. */
  readonly isTtlFixed: boolean;
  /** For a component of the cluster, whose leases pods cannot use. */
  readonly isReserved?: true;
  /** A list that the caller keeps up to date. */
  readonly replicas: FailoverList<StoreRef>;
  readonly nowMs: () => MonotonicMs;
}

/** A new lease. `sinceMs`: the time at which it was requested. It cannot have started earlier. */
export interface Granted {
  readonly lease: LeaseId;
  readonly sinceMs: MonotonicMs;
  readonly lifetimeMs: number;
}

export class LeaseHolder {
  readonly replicas: FailoverList<StoreRef>;
  /** The leases to which the contender's key can be attached: one, and two during a move. */
  leases: readonly LeaseId[] = [];
  /** Until this time, the lease certainly exists. renewal.ts sets it. */
  safeUntilMs = 0;
  readonly #options: LeaseHolderOptions;
  #ttlMs: number;
  #usualMs: number;

  constructor(options: LeaseHolderOptions) {
    this.replicas = options.replicas;
    this.#options = options;
    this.#usualMs = options.ttlSeconds * 1000;
    this.#ttlMs = this.#usualMs;
  }

  /** Sends a request once. After a failure, the next request goes to another replica. */
  *send(request: StoreRequest, timeoutMs: number = electionAskTimeoutMs): Flow<StoreResponse> {
    const replica = this.replicas.current;
    const outcome = yield* ask(replica, 'request', this.#options.isReserved ? ofCluster(request) : request, timeoutMs);
    const reply = outcome.type === 'reply' ? outcome.reply : ({ type: 'failed', error: outcome.failure } as const);
    if (reply.type !== 'failed') return reply;
    const { code, definite } = reply.error;
    if (code !== 'leaseNotFound') this.replicas.next(replica);
    return { type: 'failed', code, definite, message: 'message' in reply.error ? reply.error.message : code };
  }

  /** Takes a new lease. */
  *grant(timeoutMs: number): Flow<Granted | FailedRequest> {
    const sinceMs = this.#options.nowMs();
    const request = { type: 'leaseGrant', id: noLease, ttlSeconds: this.#ttlMs / 1000 } as const;
    const granted = yield* this.send(request, timeoutMs);
    if (granted.type === 'failed') return granted;
    assert(granted.type === 'leaseGranted', 'a reply has the type of its request', { actual: granted.type });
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
  *moveLease(fence: Fence, from: LeaseId): Flow<Granted | 'unknown' | null> {
    const { name, nowMs } = this.#options;
    const granted = yield* this.grant(Math.max(electionAskTimeoutMs, this.#ttlMs / renewalsPerLease));
    if ('code' in granted) return null;
    const transaction = attach(fence, utf8(name), from, granted.lease);
    this.leases = [from, granted.lease];
    let isUnknown = false;
    while (nowMs() < granted.sinceMs + granted.lifetimeMs / 2) {
      const reply = yield* this.send({ type: 'transaction', transaction }, granted.lifetimeMs / renewalsPerLease);
      if (reply.type === 'transaction') {
        const hasMoved = isAttached(granted.lease, reply);
        this.leases = [hasMoved ? granted.lease : from];
        return hasMoved ? granted : null;
      }
      // A definite failure can come without any delay.
      if (reply.type === 'failed' && reply.definite) yield* sleep(electionRetryMs);
      else isUnknown = true;
    }
    return isUnknown ? 'unknown' : null;
  }

  /** The lifetime of the next lease. */
  get nextMs(): number {
    return this.#ttlMs;
  }

  /** The lifetime of leases while the store responds quickly. */
  get usualMs(): number {
    return this.#usualMs;
  }

  /** The lifetime of leases while the store responds slowly. */
  get longestMs(): number {
    return this.#options.isTtlFixed ? this.#usualMs : stretchedLeaseSecondsMax * 1000;
  }

  /** Makes the next lease longer, because the store responds slowly. */
  lengthen(): void {
    this.#ttlMs = Math.max(this.#ttlMs, Math.min(this.#ttlMs * 2, this.longestMs));
  }

  /** Gives the next lease the usual lifetime. */
  shorten(): void {
    this.#ttlMs = this.#usualMs;
  }
}

/** Marks a request as one of the cluster's own elections, which must continue to work when the store is full. */
function ofCluster(request: StoreRequest): StoreRequest {
  if (request.type === 'leaseGrant') return { isReserved: true, ...request };
  return request.type === 'transaction' ? { isVital: true, ...request } : request;
}
