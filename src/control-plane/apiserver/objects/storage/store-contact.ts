/**
 * Decides whether this API server has lost the store. Then its cache may be outdated for a long time, so its clients
 * should use the API server of another master. The store is lost if no replica serves a watch, or if no replica that
 * knows a leader has replied to a request for a while. This also happens if the master can only send or only receive.
 */
import type { MonotonicMs } from '../../../../base/brand.ts';
import { storeLostMs, storeSilenceMs } from '../limits.ts';

export class StoreContact {
  readonly #hasPeers: () => boolean;
  /** Null before the first response. */
  #repliedAtMs: MonotonicMs | null = null;
  /** The time since which no replica has served a watch; null if one does. */
  #unwatchedSinceMs: MonotonicMs | null = null;
  /** The time since which replicas refuse the watch, because they know no leader. */
  #refusedSinceMs: MonotonicMs | null = null;

  constructor(hasPeers: () => boolean) {
    this.#hasPeers = hasPeers;
  }

  /** Records a response that only a store with a leader can give. An idle API server gets one each second. */
  recordReply(nowMs: MonotonicMs): void {
    this.#repliedAtMs = nowMs;
  }

  /** False until the first such response. */
  get hasReplied(): boolean {
    return this.#repliedAtMs !== null;
  }

  hasRepliedSince(sinceMs: number): boolean {
    return this.#repliedAtMs !== null && this.#repliedAtMs > sinceMs;
  }

  /** Records that the watch of the store has ended. Returns false if this was already known. */
  noteUnwatched(nowMs: MonotonicMs): boolean {
    const isNew = this.#unwatchedSinceMs === null;
    this.#unwatchedSinceMs ??= nowMs;
    return isNew;
  }

  noteRefused(nowMs: MonotonicMs): void {
    this.#refusedSinceMs ??= nowMs;
  }

  /** Records that a replica serves the watch of the store. */
  noteWatched(): void {
    this.#unwatchedSinceMs = null;
    this.#refusedSinceMs = null;
  }

  /** Returns for how long replicas have refused the watch. */
  refusedForMs(nowMs: MonotonicMs): number {
    return nowMs - (this.#refusedSinceMs ?? nowMs);
  }

  /** Returns whether clients should switch to another API server. Always false if there is no other one. */
  isLost(nowMs: MonotonicMs): boolean {
    return this.#hasPeers() && this.isSilent(nowMs);
  }

  /** Returns whether the store has not replied for a while. */
  isSilent(nowMs: MonotonicMs): boolean {
    const isSilent = this.#repliedAtMs !== null && nowMs - this.#repliedAtMs >= storeSilenceMs;
    const isUnwatched = this.#unwatchedSinceMs !== null && nowMs - this.#unwatchedSinceMs >= storeLostMs;
    return isSilent || isUnwatched;
  }
}
