/**
 * Tracks the lease requests ("asks"), such as keep-alives, that a store replica has forwarded to the Raft leader. They
 * are resent when the leader changes or does not respond. This is safe because they are idempotent, and a second reply
 * is ignored.
 */
import type { MonotonicMs } from '../../base/brand.ts';
import { firstAskNumber } from './ask-numbers.ts';
import { askRetryMs } from './limits.ts';
import type { LeaderAsk, RequestHandle } from './store-request.ts';

interface Pending {
  readonly handle: RequestHandle;
  readonly ask: LeaderAsk;
  readonly deadlineMs: MonotonicMs;
  askedAtMs: number;
}

export class PendingLeaderRequests {
  readonly #pending = new Map<number, Pending>();
  #nextId: number;
  #hasNew = false;

  /** `session` numbers this incarnation of the replica, which keeps request ids unique across restarts. */
  constructor(session: number) {
    this.#nextId = firstAskNumber(session);
  }

  get length(): number {
    return this.#pending.size;
  }

  add(handle: RequestHandle, ask: LeaderAsk, deadlineMs: MonotonicMs): void {
    this.#pending.set(this.#nextId, { handle, ask, deadlineMs, askedAtMs: Number.NEGATIVE_INFINITY });
    this.#nextId += 1;
    this.#hasNew = true;
  }

  /** Makes all requests due again, for a new leader. */
  askAgain(): void {
    for (const pending of this.#pending.values()) pending.askedAtMs = Number.NEGATIVE_INFINITY;
    this.#hasNew = this.#pending.size > 0;
  }

  /** Makes requests due again that have been unanswered for too long. */
  retry(nowMs: MonotonicMs): void {
    for (const pending of this.#pending.values()) {
      if (nowMs - pending.askedAtMs < askRetryMs) continue;
      pending.askedAtMs = Number.NEGATIVE_INFINITY;
      this.#hasNew = true;
    }
  }

  /** Returns the due requests and marks them as asked. */
  takeDue(nowMs: MonotonicMs): { readonly id: number; readonly ask: LeaderAsk }[] {
    if (!this.#hasNew) return [];
    this.#hasNew = false;
    const due: { id: number; ask: LeaderAsk }[] = [];
    for (const [id, pending] of this.#pending) {
      if (pending.askedAtMs !== Number.NEGATIVE_INFINITY) continue;
      pending.askedAtMs = nowMs;
      due.push({ id, ask: pending.ask });
    }
    return due;
  }

  /**
   * Removes a request and returns the handle of the waiting client, or null if it was already answered or has expired.
   */
  replied(id: number): RequestHandle | null {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    return pending?.handle ?? null;
  }

  /** Removes the requests whose deadline has passed, and returns the handles of the waiting clients. */
  expire(nowMs: MonotonicMs): RequestHandle[] {
    const expired: RequestHandle[] = [];
    for (const [id, pending] of this.#pending) {
      if (pending.deadlineMs > nowMs) continue;
      this.#pending.delete(id);
      expired.push(pending.handle);
    }
    return expired;
  }
}
