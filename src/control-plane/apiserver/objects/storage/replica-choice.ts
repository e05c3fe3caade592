/**
 * Chooses the store replica for requests: the preferred one, on the same master, until it is gone or does not respond.
 * Then another replica is used until that one fails, too, or the preferred one responds again. So if a replica is cut
 * off, only one request has to wait for its timeout. Other clients of the store have no preferred replica, so they use
 * a FailoverList. This class also remembers when each replica failed.
 */

import { assert } from '../../../../base/assert.ts';
import type { MonotonicMs } from '../../../../base/brand.ts';
import { FailoverList } from '../../../../base/failover-list.ts';
import type { ActorStatus } from '../../../../runtime/actor/failure.ts';
import type { StoreRef } from '../../../../store/protocol/store.ts';
import { replicaSuspicionMs } from '../limits.ts';

interface Candidate {
  readonly path: StoreRef;
  isGone: boolean;
  suspectUntilMs: number;
  /** Before this time there is no connection, although the replica runs. */
  connectsAtMs: number;
}

export class ReplicaChoice {
  readonly #candidates: FailoverList<Candidate>;
  /**
   * The replica that reported most recently that it leads the store; null if none has, or if it does not lead any more.
   */
  #leader: string | null = null;

  /** `paths` are in order of preference. */
  constructor(paths: readonly StoreRef[]) {
    assert(paths.length > 0, 'an API server knows a store replica');
    this.#candidates = new FailoverList(paths.map(unsuspected));
  }

  get paths(): readonly StoreRef[] {
    return this.#candidates.members.map(({ path }) => path);
  }

  /** Replaces the list of replicas, in order of preference. */
  replace(paths: readonly StoreRef[]): void {
    assert(paths.length > 0, 'an API server knows a store replica');
    this.#candidates.replace(paths.map((path) => this.#find(path) ?? unsuspected(path)));
  }

  /** The replica on the same master. */
  get preferred(): StoreRef {
    return this.#candidates.preferred.path;
  }

  /** Whether the preferred replica was the leader of the store in its last response. */
  get isPreferredLeading(): boolean {
    return this.#leader === this.preferred;
  }

  /** Records whether a replica leads the store, according to its response. */
  noteLeader(path: string, isLeader: boolean): void {
    if (isLeader) this.#leader = path;
    else if (this.#leader === path) this.#leader = null;
  }

  /** Returns the replica for the next request. If all have failed, returns the one that failed the longest time ago. */
  current(nowMs: MonotonicMs): StoreRef {
    const { members, current } = this.#candidates;
    if (rank(current, nowMs) > 0) {
      this.#candidates.select(
        members.reduce((best, each) => (rank(each, nowMs) < rank(best, nowMs) ? each : best), current),
      );
    }
    return this.#candidates.current.path;
  }

  /** Returns false if a replica is gone or has failed a moment ago. */
  isTrusted(path: string, nowMs: MonotonicMs): boolean {
    const candidate = this.#find(path);
    return candidate !== undefined && rank(candidate, nowMs) === 0;
  }

  /** Records that a replica did not respond, or does not know the leader. */
  suspect(path: string, nowMs: MonotonicMs): void {
    this.noteLeader(path, false);
    const candidate = this.#find(path);
    if (candidate !== undefined) candidate.suspectUntilMs = nowMs + replicaSuspicionMs;
  }

  /** Returns false while the next attempt to connect to a restarted replica is not due. */
  isConnected(path: string, nowMs: MonotonicMs): boolean {
    return nowMs >= (this.#find(path)?.connectsAtMs ?? 0);
  }

  connectAt(path: string, atMs: number): void {
    const candidate = this.#find(path);
    if (candidate !== undefined) candidate.connectsAtMs = atMs;
  }

  /** Uses the preferred replica again, because it responds. */
  restore(): void {
    const { preferred } = this.#candidates;
    preferred.isGone = false;
    preferred.suspectUntilMs = 0;
    this.#candidates.select(preferred);
  }

  observe(path: string, status: ActorStatus): void {
    if (status !== 'running') this.noteLeader(path, false);
    const candidate = this.#find(path);
    if (candidate !== undefined) candidate.isGone = status !== 'running';
  }

  #find(path: string): Candidate | undefined {
    return this.#candidates.members.find((each) => each.path === path);
  }
}

function unsuspected(path: StoreRef): Candidate {
  return { path, isGone: false, suspectUntilMs: 0, connectsAtMs: 0 };
}

function rank(candidate: Candidate, nowMs: MonotonicMs): number {
  if (candidate.isGone) return Number.POSITIVE_INFINITY;
  const untilMs = Math.max(candidate.suspectUntilMs, candidate.connectsAtMs);
  return untilMs > nowMs ? untilMs : 0;
}
