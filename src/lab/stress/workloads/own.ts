/**
 * Runs a user's own function as a stress workload, by calling it repeatedly for each client. An error that a fault can
 * cause is an incident, which needs such a fault, and any other error is a violation.
 */

import { must } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { StoreRequestError } from '../../../store/client/store-request-error.ts';
import type { SequentialModel } from '../../checks/core/linearizability/sequential-model.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt, hadNoEffect } from '../../common/attempt.ts';
import { isAbort, networkOutcome } from '../../common/network-errors.ts';
import { observed } from '../../user-code/observe.ts';
import { asClient, type Client } from '../../user-code/test-scope.ts';
import { sourceOf } from '../../user-code/user-lines.ts';
import { Progress } from '../core/evidence/progress.ts';
import { failureOf, Replies } from '../core/evidence/replies.ts';
import { resultOf } from '../core/meter.ts';
import { comparedValues } from '../core/names.ts';
import { violationsMax } from '../core/workload-invariant.ts';
import type { KeyAnswer, KeyCall } from '../histories.ts';
import { errorText, type OpenRequest, Operation, type OperationParts, operationTopic } from '../operation.ts';
import type { WorkloadContext } from '../workload.ts';
import { Workload } from '../workload.ts';

export interface OwnWorkloadContext {
  readonly cluster: Cluster;
  /** The number of the client, starting at 0. */
  readonly client: number;
  /** Seeded random numbers. */
  readonly random: Random;
  /** Aborted when the clients stop, and the current call should then end. Calls after `check` get a new signal. */
  readonly signal: AbortSignal;
  /**
   * Runs and records a call that reads or writes one value, or any call of the workload's `model`. The history of all
   * recorded calls must be linearizable. Resolves or rejects as the call does.
   */
  readonly record: {
    <Reply extends KeyAnswer>(call: KeyCall, run: () => Promise<Reply>): Promise<Reply>;
    <Reply>(call: object, run: () => Promise<Reply>): Promise<Reply>;
  };
}

/**
 * Performs one operation and resolves. An error that a fault can cause needs such a fault, and any other is a
 * violation.
 */
export type OwnWorkload = (context: OwnWorkloadContext) => Promise<unknown>;

const outcomesByClass = {
  refused: 'refused',
  indeterminate: 'unclear',
  conflict: 'conflict',
  violation: 'failed',
} as const;

type Classifier = (error: Error) => keyof typeof outcomesByClass | undefined;

/** `judge` is absent for a success, an error of the cluster, and an unknown error. */
type Judged<T> = Attempt<T> & { readonly judge?: 'user' | 'network' };

const hintOfRequest =
  "A request of this operation had failed. If a fault may cause this error, let classify return 'indeterminate' for it";
const hintOfCalm = 'This happened in the calm period after the first check, in which the workloads are called again';

/** The outcome of an operation that the end of the load has aborted. It is neither a success nor a failure. */
const cancelled: Attempt<unknown> = { type: 'done', value: undefined };

export class Own extends Workload {
  readonly progress: Progress;
  readonly replies = new Replies();
  readonly openRequests = new Set<OpenRequest>();
  /** The number of operations in progress. */
  running = 0;
  hasUsedCluster = false;
  /** The text for each error, so that a repeated one is listed once, with its first hints. */
  readonly #violations = new Map<string, string>();
  isResumed = false;
  #closesConnections = false;
  readonly #run: OwnWorkload;
  readonly #invariant = this.invariant('it throws no error');
  readonly #clients = this.openClients(() => {
    this.hasUsedCluster = true;
    this.progress.noteReply(this.cluster.nowMs());
  });
  readonly #classify: Classifier | undefined;
  readonly #onOperation: WorkloadContext['onOperation'];
  readonly #parts: OperationParts;

  constructor(context: WorkloadContext, run: OwnWorkload, classify?: Classifier, model?: SequentialModel) {
    const object = model && { model, name: context.name };
    // Its operations are drawn in the lanes of their clients, not in one for the workload.
    super({ ...context, onOperation: undefined, history: { ...context.history, areKeysUsed: true, object } });
    const { log, cluster, name } = context;
    this.firstFailure = null;
    this.progress = new Progress(() => log.faults.lastMs);
    this.#run = run;
    this.#classify = classify;
    this.#onOperation = context.onOperation;
    this.#parts = {
      topic: operationTopic(name),
      log,
      nowMs: () => cluster.nowMs(),
      open: this.openRequests,
      onStatus: (kind, status) => {
        this.replies.add(kind, status);
        if (failureOf(status) === null) this.progress.noteReply(cluster.nowMs());
      },
      onFailure: ({ name: what, error }) =>
        this.progress.noteFailure(cluster.nowMs(), error ? `${what}: ${error}` : what),
    };
  }

  async operate(client: number, random: Random): Promise<Attempt<unknown>> {
    const { signal, histories, name, progress } = this;
    const { cluster, name: lane } = must(this.#clients[client], 'each client is open');
    const record = <Reply>(call: object, run: () => Promise<Reply>): Promise<Reply> =>
      histories.record(`${name}-${client}`, call, run, (outcome) => {
        const judged = this.#judged(outcome);
        // A client that retries reports only its last attempt, so a refused connection proves nothing.
        return judged.judge !== 'network' && hadNoEffect(judged);
      });
    const start = { healthyMs: progress.healthyMs, closesConnections: this.#closesConnections, signal };
    const operation = new Operation(this.#parts, start);
    const takeStray = (stray: Attempt<unknown>): void => {
      const outcome = this.#take(this.#judged(stray), signal, operation);
      if (outcome.type !== 'done' && outcome.type !== 'failed' && outcome.type !== 'conflict')
        operation.fail(outcome.error);
    };
    const owner: Client = {
      cluster,
      whenRunning: () => cluster.inspection.whenRunning(),
      onError: (error) => void attempt(() => Promise.reject(error)).then(takeStray),
    };
    const run = (): Promise<unknown> =>
      asClient(owner, () => observed(operation, () => this.#run({ cluster, client, random, signal, record })));
    const startMs = this.cluster.nowMs();
    this.running += 1;
    const outcome = await this.#attempt(run, operation);
    this.running -= 1;
    const endMs = this.cluster.nowMs();
    this.#onOperation?.(lane, endMs - startMs, {
      text: `${name}-${client}: ${outcome.type === 'done' ? 'done' : errorText(outcome.error)}`,
      result: resultOf(outcome.type),
    });
    const { lastFailure } = operation.requests;
    if (outcome.type === 'done' && lastFailure !== null) this.firstFailure ??= { atMs: endMs, text: lastFailure };
    const taken = this.#take(outcome, signal, operation);
    operation.end(taken);
    if (outcome.type === 'done' && endMs === startMs && this.replies.byKind.size > 0) progress.noteIdle();
    else if (!operation.hasFailed && taken !== cancelled) progress.noteSuccess(startMs, endMs, signal.aborted);
    return outcome;
  }

  /** Prepares further operations after the load. They count for all checks, but not for the figures. */
  resume(signal: AbortSignal, closesConnections: boolean): void {
    this.signal = signal;
    this.isResumed = true;
    this.#closesConnections = closesConnections;
    this.progress.resume(this.cluster.nowMs());
  }

  async #attempt(run: () => Promise<unknown>, { requests }: Operation): Promise<Judged<unknown>> {
    if (this.isResumed) return this.#judged(await attempt(run));
    return this.measure(
      run,
      (each) => this.#judged(each),
      () => requests.totalFailure === null,
    );
  }

  /** Independent users do not take turns, so their operations overlap without any fault. */
  override arrivalsOf(client: number): Random {
    return this.randomOf(client).copy().fork('arrivals');
  }

  /** The user's objects and keys stay. */
  override async clear(): Promise<void> {}

  override whyUntested(): string | null {
    const unread = this.histories.isVacuous
      ? 'no key of its history has both a write and a read, so nothing can conflict: record both'
      : null;
    const reasons = [super.whyUntested(), this.replies.whyUnserved, unread];
    return reasons.filter((reason) => reason !== null).join(', and ') || null;
  }

  #judged<T>(outcome: Attempt<T>): Judged<T> {
    if (outcome.type === 'done') return outcome;
    const { error } = outcome;
    try {
      const given = this.#classify?.(error);
      if (given) return { type: outcomeOfClass(given), error, judge: 'user' };
    } catch (cause) {
      return { type: 'failed', error: new Error(`classify failed for ${error}: ${cause}`, { cause }), judge: 'user' };
    }
    if (isAbort(error)) return { type: 'unclear', error, judge: 'network' };
    return networkOutcome(error) === undefined ? outcome : { judge: 'network', ...outcome };
  }

  /** Notes a violation, and returns the outcome as it counts for the record of incidents. */
  #take(outcome: Judged<unknown>, signal: AbortSignal, operation: Operation): Attempt<unknown> {
    if (outcome.type === 'done' || outcome.type === 'conflict') return outcome;
    const { type, error, judge } = outcome;
    const isInvalid = judge !== 'user' && error instanceof StoreRequestError && error.code === 'invalidRequest';
    if (isInvalid || type === 'failed') {
      const hints = [operation.hasFailedRequest ? hintOfRequest : [], this.isResumed ? hintOfCalm : []].flat();
      const text = this.#violations.get(String(error)) ?? [String(error), ...hints].join('\n');
      if (this.#violations.size < violationsMax) this.#violations.set(String(error), text);
      this.#invariant.note(text, {
        source: sourceOf(error),
        values: comparedValues(error),
      });
      return { type: 'failed', error };
    }
    if (signal.aborted && isAbort(error)) return cancelled;
    this.firstFailure ??= { atMs: this.cluster.nowMs(), text: errorText(error), source: sourceOf(error) };
    return outcome;
  }
}

function outcomeOfClass(given: keyof typeof outcomesByClass): (typeof outcomesByClass)[typeof given] {
  if (Object.hasOwn(outcomesByClass, given)) return outcomesByClass[given];
  throw new TypeError(`it must return ${Object.keys(outcomesByClass).join(', ')} or undefined, but returned ${given}`);
}
