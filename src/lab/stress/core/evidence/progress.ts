/**
 * Tracks the successes and failures of a user's workload, to tell whether it works again after the faults of a stress
 * run. Each kind of HTTP request counts by itself, because an operation can ignore its failure, and because a service
 * can hang for writes and still serve reads.
 */

/** The attempts of the operation, or of one kind of request. */
interface Attempts {
  /** The number of operations that had ended at the first attempt, and at the last one. */
  readonly firstOperation: number;
  readonly lastOperation: number;
  readonly count: number;
  readonly lastMs: number;
  readonly hasSucceeded: boolean;
  /** The failures since the last success. */
  readonly failures: { readonly count: number; readonly text: string; readonly isRejection: boolean } | null;
}

export interface Stall {
  /** Such as `every POST /orders`. */
  readonly subject: string;
  /** The last failure, and its time. */
  readonly atMs: number;
  readonly text: string;
  readonly hasSucceeded: boolean;
  /** The server has turned the request away, which may be right. */
  readonly isRejection: boolean;
}

const operation = 'operation';
const kindsMax = 200;
const idleMax = 50;
/** Fewer failures in a row can be bad luck. */
export const failuresMin = 3;
/** A workload has stopped sending a request if it has not done so for this many of the usual intervals. */
const intervalsMax = 10;
/**
 * An operation that lasts at least this long and succeeds when it is told to end, such as leading, counts as endless.
 */
const heldMs = 1_000;
/** Such an operation shows its progress by the replies that it still gets after this time. */
const longOperationMs = 5_000;

export class Progress {
  readonly #attempts = new Map<string, Attempts>();
  #operations = 0;
  #endedMs = -Infinity;
  #servedMs = -Infinity;
  #hasBegun = false;
  #isResumed = false;
  #idleOperations = 0;
  #lastsUntilTold = false;

  /** False for a workload that never succeeds, or whose operations last until they are told to end. */
  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  /** True for a workload that has given up, or has finished its work. */
  get isIdle(): boolean {
    return this.#idleOperations >= idleMax;
  }

  /** Describes the last operation that did something, if only idle ones have followed it. */
  get lastWork(): { readonly endMs: number; readonly hasFailed: boolean } | null {
    const isLastFailure = ({ failures, lastOperation }: Attempts): boolean =>
      failures?.isRejection === false && lastOperation === this.#operations - 1;
    const hasFailed = [...this.#attempts.values()].some(isLastFailure);
    return this.#idleOperations === 0 ? null : { endMs: this.#attempts.get(operation)?.lastMs ?? -Infinity, hasFailed };
  }

  /** Takes an operation that has sent nothing and taken no time, although others of the workload send requests. */
  noteIdle(): void {
    this.#idleOperations += 1;
  }

  resume(nowMs: number): void {
    this.#isResumed = true;
    this.#endedMs = nowMs;
  }

  /** `failure` is null for a success, which only speaks for the time when the operation began. */
  noteOperation(startMs: number, endMs: number, failure: string | null): void {
    this.#hasBegun ||= failure === null;
    this.#end(startMs, endMs, failure);
  }

  /** Takes an operation that has ended after it was told to. */
  noteLastOperation(startMs: number, endMs: number, failure: string | null): void {
    this.#lastsUntilTold ||= failure === null && endMs - startMs >= heldMs;
    this.#end(this.#isResumed ? endMs : startMs, endMs, failure);
  }

  #end(servedMs: number, endMs: number, failure: string | null): void {
    this.#note(operation, endMs, failure);
    this.#operations += 1;
    this.#idleOperations = 0;
    this.#endedMs = endMs;
    if (failure === null) this.#servedMs = Math.max(this.#servedMs, servedMs);
  }

  noteRequest(kind: string, nowMs: number, failure: string | null, isRejection = false): void {
    if (this.#attempts.has(kind) || this.#attempts.size < kindsMax) this.#note(kind, nowMs, failure, isRejection);
    if (failure === null || isRejection) this.noteReply(nowMs);
  }

  /** Takes a successful reply of any server. */
  noteReply(nowMs: number): void {
    if (!this.#lastsUntilTold || nowMs - this.#endedMs < longOperationMs) return;
    this.#note(operation, nowMs, null);
    this.#servedMs = nowMs;
  }

  isServedSince(healedMs: number): boolean {
    return this.#servedMs >= healedMs;
  }

  /** Returns whether it has been served since that time, and nothing that it repeats is failing. */
  hasRecovered(healedMs: number): boolean {
    return this.isServedSince(healedMs) && this.#failing(healedMs).length === 0;
  }

  /** Returns what has failed again and again, and still did after that time. A request comes before its operation. */
  stallAfter(afterMs: number, healedMs: number): Stall | null {
    const stalls = this.#failing(healedMs).flatMap(([kind, { failures, lastMs, hasSucceeded }]) =>
      failures !== null && failures.count >= failuresMin && lastMs > afterMs
        ? {
            subject: `every ${kind}`,
            atMs: lastMs,
            text: failures.text,
            hasSucceeded,
            isRejection: failures.isRejection,
          }
        : [],
    );
    return stalls.find(({ subject }) => subject !== `every ${operation}`) ?? stalls[0] ?? null;
  }

  /** Rejections count only if the request has worked before, and if a fault may have changed that. */
  #failing(healedMs: number): readonly (readonly [string, Attempts])[] {
    return [...this.#attempts].filter(([kind, { failures, count, firstOperation, lastOperation, hasSucceeded }]) => {
      if (failures === null || kind === operation) return failures !== null;
      if (failures.isRejection && !(hasSucceeded && healedMs > -Infinity)) return false;
      const interval = Math.max(1, (lastOperation - firstOperation) / (count - 1));
      return count > 1 && this.#operations - lastOperation <= intervalsMax * interval;
    });
  }

  #note(kind: string, nowMs: number, text: string | null, isRejection = false): void {
    const first = { firstOperation: this.#operations, count: 0, hasSucceeded: false, failures: null };
    const { firstOperation, count, hasSucceeded, failures } = this.#attempts.get(kind) ?? first;
    this.#attempts.set(kind, {
      firstOperation,
      lastOperation: this.#operations,
      count: count + 1,
      lastMs: nowMs,
      hasSucceeded: hasSucceeded || text === null,
      failures: text === null ? null : { count: (failures?.count ?? 0) + 1, text, isRejection },
    });
  }
}
