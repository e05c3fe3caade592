/**
 * Runs the option `check` of a stress test. An error that a fault can cause is retried. A wrong state is accepted only
 * while the test has said that its system converges, and the check must then pass several times in a row.
 */
import { StatusError } from '../../cluster/api/api-client.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { withinTime } from '../../runtime/fabric/deadline.ts';
import { type Attempt, attempt } from '../common/attempt.ts';
import { observed } from '../user-code/observe.ts';
import { sourceOf } from '../user-code/user-lines.ts';
import { comparedValues } from './core/names.ts';
import type { CheckResult } from './core/verdict.ts';
import { WorkloadInvariant } from './core/workload-invariant.ts';
import type { IncidentLog } from './incident-log.ts';
import { Operation, operationTopic } from './operation.ts';
import type { StressOptions } from './options.ts';
import { maxWaitMs } from './workload.ts';

interface CheckParts {
  readonly log: IncidentLog;
  /** The number of HTTP requests after which each replica has served, most likely. */
  readonly requestsMin: number;
  readonly hasEnded: () => boolean;
}

/** The result of one attempt. It has not passed if it has ignored a failed request. */
interface Checked {
  readonly hasPassed: boolean;
  readonly error: Error | null;
  /** True unless a fault can have caused the error. */
  readonly isWrong: boolean;
  readonly requests: number;
}

/** A delayed message that would arrive later than this after the faults counts as lost. */
export const heldMaxMs = 2 * maxWaitMs;
const passesMax = 10;
const pauseMs = 50;
/** A check that passes is repeated for at most this time. */
const repeatingMs = 5_000;
const hintOfRepeats = 'The check had passed at an earlier call. If it changes data, make it safe to repeat';
const ignoresFailures =
  'it passes, but one of its requests keeps failing after the faults. Correct it, or accept its failure';

export class FinalCheck {
  /** True if a server has answered one of its HTTP requests in an attempt that has passed. */
  wasServed = false;
  readonly #cluster: Cluster;
  readonly #options: StressOptions;
  readonly #parts: CheckParts;
  readonly #topic = operationTopic('check');
  readonly #invariant: WorkloadInvariant;
  #hasPassed = false;

  constructor(cluster: Cluster, options: StressOptions, parts: CheckParts) {
    this.#cluster = cluster;
    this.#options = options;
    this.#parts = parts;
    this.#invariant = new WorkloadInvariant('check', 'the final state is right', () => cluster.nowMs());
  }

  results(): readonly CheckResult[] {
    return this.#options.check === undefined ? [] : this.#invariant.results();
  }

  /** Resolves with false if the check has failed for good, or has not ended. */
  async run(): Promise<boolean> {
    const { check, settleMs } = this.#options;
    if (check === undefined) return true;
    const { requestsMin, hasEnded } = this.#parts;
    const cluster = this.#cluster;
    const beganMs = cluster.nowMs();
    // The time to settle begins when the last held request has arrived, unless that is held for good.
    const heldMs = Math.min(Math.max(0, cluster.inspection.faults.lastArrivalMs() - beganMs), heldMaxMs);
    let reachedMs = beganMs + heldMs;
    let firstWrong: Error | null = null;
    let failures = 0;
    let passes = 0;
    let passedMs = 0;
    let requests = 0;
    while (!hasEnded()) {
      const checked = await this.#attempt(check, beganMs);
      if (checked === null) return this.#giveUp(null);
      const { error, isWrong } = checked;
      const nowMs = cluster.nowMs();
      if (checked.hasPassed) {
        if (passes === 0) passedMs = nowMs;
        this.#hasPassed = true;
        passes += 1;
        requests += checked.requests;
        const hasReachedAll = checked.requests === 0 || requests >= requestsMin;
        const isSteady = hasReachedAll && passes >= Math.min(passesMax, 2 * failures + 1);
        if (isSteady || nowMs - passedMs >= repeatingMs) break;
        if (failures > 0) await cluster.sleep(pauseMs);
        continue;
      }
      const endMs = isWrong
        ? reachedMs + (settleMs ?? maxWaitMs)
        : beganMs + heldMs + Math.max(maxWaitMs, settleMs ?? 0);
      if (nowMs >= endMs) return this.#giveUp(checked);
      if (isWrong) firstWrong ??= error;
      else reachedMs = Math.max(reachedMs, nowMs);
      failures += Number(isWrong);
      passes = 0;
      requests = 0;
      await cluster.sleep(Math.min(Math.max(pauseMs, (nowMs - beganMs) / 4), Math.ceil(endMs - nowMs)));
    }
    if (firstWrong !== null && settleMs === undefined)
      this.#invariant.doubt ??= luckText(firstWrong, cluster.nowMs() - beganMs);
    return true;
  }

  /** Resolves with null if the check does not end. */
  async #attempt(check: NonNullable<StressOptions['check']>, beganMs: number): Promise<Checked | null> {
    const cluster = this.#cluster;
    const parts = { topic: this.#topic, log: this.#parts.log, nowMs: () => cluster.nowMs() };
    // Its connections can have been idle since `setup`, and so have broken at any fault.
    const start = { healthyMs: beganMs, connectedMs: -Infinity, isRetried: true };
    const operation = new Operation(parts, { closesConnections: this.#parts.requestsMin > 1, ...start });
    const checking = attempt(() => observed(operation, async () => throwIfNegative(await check(cluster))));
    const outcome = await withinTime<Attempt<void> | null>(cluster.inspection.clock, checking, maxWaitMs, null);
    if (outcome === null) return null;
    const { hasFailedRequest } = operation;
    const error = outcome.type === 'done' ? null : outcome.error;
    const isMissing = error instanceof StatusError && error.status.code === 404;
    const isWrong = (outcome.type === 'failed' || isMissing) && !hasFailedRequest;
    operation.end(error !== null && isWrong ? { type: 'failed', error } : outcome);
    this.wasServed ||= error === null && operation.requests.hasSuccess;
    // Without a fault, the incident has a finding already.
    const hasPassed = error === null && !(hasFailedRequest && this.#parts.log.faults.lastMs > -Infinity);
    return { hasPassed, error, isWrong, requests: operation.sent };
  }

  #giveUp(checked: Checked | null): false {
    const error = checked?.error ?? null;
    const text = this.#hasPassed ? `${error}\n${hintOfRepeats}` : String(error);
    if (error !== null) this.#invariant.note(text, { source: sourceOf(error), values: comparedValues(error) });
    else this.#invariant.doubt = checked === null ? 'the check timed out' : ignoresFailures;
    return false;
  }
}

function luckText(error: Error, afterMs: number): string {
  const seconds = Math.ceil(afterMs / 1_000);
  return `it failed with ${error}\nIt passed within ${seconds} s, which can be luck. If your system converges, set settleMs to the time that it may take`;
}

function throwIfNegative(result: unknown): void {
  if (result instanceof Error) throw result;
  if (result === false) throw new Error('check has returned false');
}
