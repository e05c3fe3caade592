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

/** The result of one attempt. `wrong` is true unless a fault can have caused the error. */
interface Checked {
  readonly error: Error | null;
  readonly isWrong: boolean;
  readonly requests: number;
}

const passesMax = 10;
const pauseMs = 50;

export class FinalCheck {
  /** True if a server has answered one of its HTTP requests in an attempt that has passed. */
  wasServed = false;
  readonly #cluster: Cluster;
  readonly #options: StressOptions;
  readonly #parts: CheckParts;
  readonly #topic = operationTopic('check');
  readonly #invariant: WorkloadInvariant;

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
    const heldMs = Math.min(Math.max(0, cluster.inspection.faults.heldUntilMs - beganMs), 2 * maxWaitMs);
    let reachedMs = beganMs + heldMs;
    let firstWrong: Error | undefined;
    let failures = 0;
    let passes = 0;
    let requests = 0;
    while (!hasEnded()) {
      const checked = await this.#attempt(check);
      if (checked === null) return this.#giveUp(null);
      const { error, isWrong } = checked;
      const nowMs = cluster.nowMs();
      if (error === null) {
        passes += 1;
        requests += checked.requests;
        const hasReachedAll = checked.requests === 0 || requests >= requestsMin;
        if (hasReachedAll && passes >= Math.min(passesMax, 2 * failures + 1)) break;
        if (failures > 0) await cluster.sleep(pauseMs);
        continue;
      }
      const endMs = isWrong
        ? reachedMs + (settleMs ?? maxWaitMs)
        : beganMs + heldMs + Math.max(maxWaitMs, settleMs ?? 0);
      if (nowMs >= endMs) return this.#giveUp(error);
      if (isWrong) firstWrong ??= error;
      else reachedMs = Math.max(reachedMs, nowMs);
      failures += Number(isWrong);
      passes = 0;
      requests = 0;
      await cluster.sleep(Math.min(Math.max(pauseMs, (nowMs - beganMs) / 4), Math.ceil(endMs - nowMs)));
    }
    if (firstWrong !== undefined && settleMs === undefined)
      this.#invariant.doubt ??= luckText(firstWrong, cluster.nowMs() - beganMs);
    return true;
  }

  /** Resolves with null if the check does not end. */
  async #attempt(check: NonNullable<StressOptions['check']>): Promise<Checked | null> {
    const cluster = this.#cluster;
    const parts = { topic: this.#topic, log: this.#parts.log, nowMs: () => cluster.nowMs() };
    const operation = new Operation(parts, { healthyMs: -Infinity, closesConnections: this.#parts.requestsMin > 1 });
    const checking = attempt(() => observed(operation, async () => throwIfNegative(await check(cluster))));
    const outcome = await withinTime<Attempt<void> | null>(cluster.inspection.clock, checking, maxWaitMs, null);
    if (outcome === null) return null;
    const error = outcome.type === 'done' ? null : outcome.error;
    const isMissing = error instanceof StatusError && error.status.code === 404;
    const isWrong = (outcome.type === 'failed' || isMissing) && !operation.hasFailedRequest;
    operation.end(error !== null && isWrong ? { type: 'failed', error } : outcome);
    this.wasServed ||= error === null && operation.requests.hasSuccess;
    return { error, isWrong, requests: operation.sent };
  }

  #giveUp(error: Error | null): false {
    if (error === null) this.#invariant.doubt = 'the check timed out';
    else this.#invariant.note(String(error), { source: sourceOf(error), values: comparedValues(error) });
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
