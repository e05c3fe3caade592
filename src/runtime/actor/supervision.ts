/**
 * Decides what happens to a failed actor, as in Erlang/OTP and Akka: restart it after an increasing delay, stop it, or
 * escalate the fault to its parent. The decision is pure, and the host carries it out.
 */
import { assert } from '../../base/assert.ts';
import { backoffMs } from '../../base/backoff.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { Random } from '../../base/random.ts';

export type Supervision =
  | { readonly type: 'stop' }
  | { readonly type: 'escalate' }
  | {
      readonly type: 'restart';
      readonly backoffMinMs: number;
      readonly backoffMaxMs: number;
      /** The random share of the delay, from 0 to 1. */
      readonly jitter: number;
      /** After an actor has run for this time without a fault, the delay starts again at its minimum. */
      readonly resetAfterMs: number;
      /** After more restarts than this within `windowMs`, the fault is escalated. */
      readonly restartsMax: number;
      readonly windowMs: number;
      /**
       * True if the actor stops at the limit instead of escalating, because its supervisor would restart it regardless
       * of the limit.
       */
      readonly stopsAtLimit?: boolean;
    };

export const restartByDefault: Extract<Supervision, { type: 'restart' }> = {
  type: 'restart',
  backoffMinMs: 20,
  backoffMaxMs: 5_000,
  jitter: 0.2,
  resetAfterMs: 30_000,
  restartsMax: 10,
  windowMs: 60_000,
};

export type SupervisionDecision =
  { readonly type: 'restart'; readonly afterMs: number } | { readonly type: 'stop' } | { readonly type: 'escalate' };

/** Returns the longest delay of a backoff after exits: 5 minutes if the first one is 10 s. */
export function exitBackoffMaxMs(firstMs: number): number {
  return 30 * firstMs;
}

/** Remembers the faults of one actor and decides what follows each fault. */
export class FaultRecord {
  readonly #policy: Supervision;
  #times: MonotonicMs[] = [];
  #consecutive = 0;
  /** The time of the last restart. The delay before it is no quiet period, because nothing could fail. */
  #quietSinceMs = Number.NEGATIVE_INFINITY;
  /** The exits in a row, and the time of the restart after the last one. */
  #exits = { count: 0, restartMs: Number.NEGATIVE_INFINITY };

  constructor(policy: Supervision) {
    this.#policy = policy;
  }

  /** Returns an independent copy with the same faults. */
  copy(): FaultRecord {
    const copy = new FaultRecord(this.#policy);
    copy.#times = this.#times;
    copy.#consecutive = this.#consecutive;
    copy.#quietSinceMs = this.#quietSinceMs;
    copy.#exits = this.#exits;
    return copy;
  }

  /** The number of faults within the window of the policy, at the last decision. */
  get recent(): number {
    return this.#times.length;
  }

  /**
   * Records an exit at `nowMs`, and returns the delay of the restart. The first restart has none,
   * and the count begins again after a run of twice the longest delay.
   */
  delayAfterExit(nowMs: MonotonicMs, firstMs: number): number {
    const maxMs = exitBackoffMaxMs(firstMs);
    const earlier = nowMs - this.#exits.restartMs > 2 * maxMs ? 0 : this.#exits.count;
    const delayMs = earlier === 0 ? 0 : backoffMs(earlier - 1, firstMs, maxMs);
    this.#exits = { count: earlier + 1, restartMs: nowMs + delayMs };
    return delayMs;
  }

  /** Records a fault at `nowMs` and returns what to do about it. */
  decide(nowMs: MonotonicMs, random: Random): SupervisionDecision {
    const policy = this.#policy;
    if (policy.type !== 'restart') return { type: policy.type };
    const last = this.#times.at(-1);
    assert(last === undefined || last <= nowMs, 'faults come in the order of time', { last, nowMs });
    if (Math.max(0, nowMs - this.#quietSinceMs) >= policy.resetAfterMs) this.#consecutive = 0;
    this.#times = [...this.#times.filter((atMs) => nowMs - atMs < policy.windowMs), nowMs];
    this.#consecutive += 1;
    if (this.#times.length > policy.restartsMax) return { type: policy.stopsAtLimit === true ? 'stop' : 'escalate' };
    const fullMs = backoffMs(this.#consecutive - 1, policy.backoffMinMs, policy.backoffMaxMs);
    const afterMs = fullMs * (1 - policy.jitter * random.fraction());
    this.#quietSinceMs = nowMs + afterMs;
    return { type: 'restart', afterMs };
  }
}
