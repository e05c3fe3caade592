/**
 * Follows the successes and failures of a user's workload, to tell when it has shown that it works again after the
 * faults of a stress run.
 */

/** A workload is known to have worked at the start of this many successes in a row. */
const healthyStreak = 10;
/** After failures that came at intervals, it needs this many of the longest interval without one. */
const intervalsMin = 5;
const idleMax = 20;
/** An operation that lasts this long and succeeds when it is told to end, such as leading, counts as endless. */
const heldMs = 1_000;
/** Such an operation shows its progress by the replies that it still gets after this time. */
export const longOperationMs = 5_000;

export interface RecoveryNeeds {
  readonly nowMs: number;
  /** The number of successes in a row after which each replica has served, most likely. */
  readonly successes: number;
  /** A slow workload does not have to reach that number, if nothing has failed for this time. */
  readonly briefMs: number;
  /** The same for a workload whose failures came at long intervals. */
  readonly longMs: number;
}

export class Progress {
  /** The last failure since the last fault. */
  failure: { readonly atMs: number; readonly text: string } | null = null;
  /** False if all its operations fail, or last until they are told to end. */
  hasCompleted = false;
  /** When the last success or reply came. */
  servedMs = -Infinity;
  /** The starts of the last successes. */
  readonly #startsMs: number[] = [];
  readonly #lastFaultMs: () => number;
  #faultMs = -Infinity;
  #streak = 0;
  #longestStreak = 0;
  #resumedStreak = 0;
  #resumedMs = -Infinity;
  #idleOperations = 0;
  #lastsUntilTold = false;

  constructor(lastFaultMs: () => number) {
    this.#lastFaultMs = lastFaultMs;
  }

  /** When it was last known to work. */
  get healthyMs(): number {
    return this.#startsMs.at(-healthyStreak) ?? -Infinity;
  }

  resume(nowMs: number): void {
    this.#resumedMs = nowMs;
    this.#resumedStreak = 0;
    this.#idleOperations = 0;
  }

  /** Takes an operation that has sent nothing and taken no time, although others of the workload send requests. */
  noteIdle(): void {
    this.#idleOperations += 1;
  }

  /** `isTold` is true if the operation has ended after the signal. */
  noteSuccess(startMs: number, endMs: number, isTold: boolean): void {
    this.hasCompleted ||= !isTold;
    this.#lastsUntilTold ||= isTold && endMs - startMs >= heldMs;
    this.servedMs = Math.max(this.servedMs, startMs);
    this.#succeed(startMs);
  }

  /** Takes a reply of any server, which shows progress only within an endless operation. */
  noteReply(nowMs: number): void {
    if (this.hasCompleted && !(this.#lastsUntilTold && nowMs - this.#resumedMs >= longOperationMs)) return;
    this.servedMs = nowMs;
    this.#succeed(nowMs);
  }

  noteFailure(atMs: number, text: string): void {
    this.#followFaults();
    this.failure = { atMs, text };
    this.#longestStreak = Math.max(this.#longestStreak, this.#streak);
    this.#streak = 0;
    this.#resumedStreak = 0;
    this.#idleOperations = 0;
  }

  /** Returns whether it has worked since it was resumed, or has nothing more to do. */
  hasRecovered({ nowMs, successes, briefMs, longMs }: RecoveryNeeds): boolean {
    const quietMs = nowMs - Math.max(this.#resumedMs, this.failure?.atMs ?? -Infinity);
    if (this.#resumedStreak === 0) return this.#idleOperations >= (quietMs < briefMs ? idleMax : 1);
    const isSteady = this.failure === null || this.#streak >= intervalsMin * (this.#longestStreak + 1);
    return (this.#resumedStreak >= successes || quietMs >= briefMs) && (isSteady || quietMs >= longMs);
  }

  #succeed(startMs: number): void {
    this.#followFaults();
    if (this.#startsMs.push(startMs) > healthyStreak) this.#startsMs.shift();
    this.#streak += 1;
    this.#resumedStreak += 1;
    this.#idleOperations = 0;
  }

  #followFaults(): void {
    if (this.#lastFaultMs() === this.#faultMs) return;
    this.#faultMs = this.#lastFaultMs();
    this.#streak = 0;
    this.#longestStreak = 0;
    this.failure = null;
  }
}

/** Returns after how many random choices each of these replicas has been chosen, in 99 of 100 cases. */
export function choicesToReach(replicas: number): number {
  return replicas <= 1 ? 1 : Math.ceil(Math.log(100 * replicas) / Math.log(replicas / (replicas - 1)));
}
