/**
 * Tracks when the store's etcd-style leases expire. Only a leader has one, and it starts again with each leadership. It
 * then gives each lease its full time, or the remaining time from a checkpoint, plus an election timeout. So a change
 * of leader never shortens a lease. A lease that is due does not end here: the leader proposes to revoke it, and the
 * lease stays due until the log confirms its end.
 *
 * A renewal only changes the deadline of the lease. When its timer fires too early, the timer is set again. Follows
 * etcd server/lease/lessor.go (Promote, Renew, expireExists, checkpoints).
 */

import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { hasBug } from '../../base/bugs.ts';
import { TimerQueue } from '../../base/timer-queue.ts';
import type { LeaseId } from '../mvcc/key-value.ts';
import type { Lease } from '../mvcc/lease-table.ts';
import type { LeaseCheckpoint } from './command.ts';
import { leaseCheckpointMs } from './limits.ts';

interface Running {
  readonly ttlMs: number;
  expiresAtMs: number;
}

/** A due lease is returned again after this time, because the proposal to revoke it may have been lost. */
const revocationRetryMs = 500;

export class LeaseClock {
  readonly #leases = new Map<LeaseId, Running>();
  #expiries = new TimerQueue<LeaseId>();
  #checkpoints = new TimerQueue<LeaseId>();
  readonly #checkpointMs: number;

  /** `checkpointMs` is the interval at which the remaining time of longer leases is recorded. */
  constructor(checkpointMs: number = leaseCheckpointMs) {
    this.#checkpointMs = checkpointMs;
  }

  /** The number of leases, including due ones. */
  get size(): number {
    return this.#leases.size;
  }

  /** Starts the clock with all leases, at the beginning of a leadership. */
  start(leases: readonly Lease[], nowMs: MonotonicMs, extensionMs: number): void {
    this.stop();
    for (const lease of leases) {
      const seconds = lease.remainingTtlSeconds > 0 ? lease.remainingTtlSeconds : lease.ttlSeconds;
      this.#add(lease.id, lease.ttlSeconds * 1000, nowMs + seconds * 1000 + extensionMs, nowMs);
    }
  }

  /** Drops all leases, at the end of a leadership. */
  stop(): void {
    this.#leases.clear();
    this.#expiries = new TimerQueue();
    this.#checkpoints = new TimerQueue();
  }

  granted(id: LeaseId, ttlSeconds: number, nowMs: MonotonicMs): void {
    assert(!this.#leases.has(id), 'a granted lease is new', { id });
    this.#add(id, ttlSeconds * 1000, nowMs + ttlSeconds * 1000, nowMs);
  }

  revoked(id: LeaseId): void {
    this.#leases.delete(id);
  }

  /**
   * Gives the lease its full time again. Returns false if it is unknown or already due, because its end can no longer
   * be prevented.
   */
  renew(id: LeaseId, nowMs: MonotonicMs): boolean {
    const running = this.#leases.get(id);
    if (running === undefined || running.expiresAtMs <= nowMs) return false;
    running.expiresAtMs = nowMs + running.ttlMs;
    return true;
  }

  /** Returns the remaining time of the lease, at least 0, or null if it is unknown. */
  remainingMs(id: LeaseId, nowMs: MonotonicMs): number | null {
    const running = this.#leases.get(id);
    return running === undefined ? null : Math.max(0, running.expiresAtMs - nowMs);
  }

  /** Returns at most `max` due leases, the longest due first. */
  takeDue(nowMs: MonotonicMs, max: number): LeaseId[] {
    assert(this.#expiries.length >= this.#leases.size, 'every lease has a timer', { leases: this.#leases.size });
    const due: LeaseId[] = [];
    BUG: if (hasBug('stuck-lease')) return due;
    while (due.length < max) {
      const id = this.#expiries.takeDue(nowMs);
      if (id === undefined) return due;
      const running = this.#leases.get(id);
      if (running === undefined) continue;
      BUG: if (hasBug('early-lease') && running.expiresAtMs > nowMs) due.push(id);
      if (running.expiresAtMs > nowMs) {
        this.#expiries.add(running.expiresAtMs as MonotonicMs, id);
        continue;
      }
      due.push(id);
      this.#expiries.add((nowMs + revocationRetryMs) as MonotonicMs, id);
    }
    return due;
  }

  /** Returns the remaining times of long leases whose checkpoint is due. */
  takeCheckpoints(nowMs: MonotonicMs): LeaseCheckpoint[] {
    const checkpoints: LeaseCheckpoint[] = [];
    for (let id = this.#checkpoints.takeDue(nowMs); id !== undefined; id = this.#checkpoints.takeDue(nowMs)) {
      const remainingMs = this.remainingMs(id, nowMs);
      if (remainingMs === null) continue;
      const remainingTtlSeconds = Math.ceil(remainingMs / 1000);
      if (remainingTtlSeconds > 0) checkpoints.push({ id, remainingTtlSeconds });
      this.#checkpoints.add((nowMs + this.#checkpointMs) as MonotonicMs, id);
    }
    return checkpoints;
  }

  #add(id: LeaseId, ttlMs: number, expiresAtMs: number, nowMs: MonotonicMs): void {
    assert(ttlMs > 0 && expiresAtMs > nowMs, 'a lease runs', { id, ttlMs });
    this.#leases.set(id, { ttlMs, expiresAtMs });
    this.#expiries.add(expiresAtMs as MonotonicMs, id);
    if (ttlMs > this.#checkpointMs) this.#checkpoints.add((nowMs + this.#checkpointMs) as MonotonicMs, id);
  }
}
