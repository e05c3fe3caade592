/**
 * Runs a user's own function as a stress workload, by calling it repeatedly for each client. Errors that a fault can
 * cause are counted, and any other error is a violation.
 */

import { must } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import { StatusError } from '../../../cluster/api/api-client.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { withoutNumbers } from '../../../cluster/faults/core/requests.ts';
import { SecretValues } from '../../../kubernetes/api/secret-values.ts';
import { StoreRequestError } from '../../../store/client/store-request-error.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt, hadNoEffect } from '../../common/attempt.ts';
import { isAbort, networkOutcome } from '../../common/network-errors.ts';
import { followHttpStatuses } from '../../user-code/http-statuses.ts';
import { asClient, type Client } from '../../user-code/test-scope.ts';
import { causesOf, sourceOf } from '../../user-code/user-lines.ts';
import { Progress } from '../core/evidence/progress.ts';
import { failureOf, isRejection, OperationRequests, Replies } from '../core/evidence/replies.ts';
import { resultOf } from '../core/meter.ts';
import { comparedValues } from '../core/names.ts';
import type { KeyAnswer, KeyCall } from '../histories.ts';
import type { WorkloadContext } from '../workload.ts';
import { isOddStatus, Workload } from '../workload.ts';

export interface OwnWorkloadContext {
  readonly cluster: Cluster;
  /** The number of the client, starting at 0. */
  readonly client: number;
  /** Seeded random numbers. */
  readonly random: Random;
  /** Aborted when the clients stop, and the current call should then end. Calls after `check` get a new signal. */
  readonly signal: AbortSignal;
  /**
   * Runs and records a call that reads or writes one value. The history of all recorded calls must be linearizable.
   * Resolves or rejects as the call does.
   */
  readonly record: <Reply extends KeyAnswer>(call: KeyCall, run: () => Promise<Reply>) => Promise<Reply>;
}

/**
 * Performs one operation and resolves. Errors that a fault can cause are counted; any other error is a violation.
 */
export type OwnWorkload = (context: OwnWorkloadContext) => Promise<unknown>;

/** A service says with this that something is sold out, and hardly because of a fault. */
const unprocessable = 422;

const outcomesByClass = {
  refused: 'refused',
  indeterminate: 'unclear',
  conflict: 'conflict',
  violation: 'failed',
} as const;

type Classifier = (error: Error) => keyof typeof outcomesByClass | undefined;

/** `judge` is absent for a success, an error of the cluster, and an unknown error. */
type Judged<T> = Attempt<T> & { readonly judge?: 'user' | 'network' };

export class Own extends Workload {
  readonly progress = new Progress();
  readonly replies = new Replies();
  hasUsedCluster = false;
  secrets = new SecretValues();
  #isResumed = false;
  readonly #run: OwnWorkload;
  readonly #invariant = this.invariant('it throws no error');
  /** The reason in the verdict for each status code. */
  readonly #refusals = new Map<number, string>();
  readonly #clients = this.openClients(() => {
    this.hasUsedCluster = true;
    this.progress.noteReply(this.cluster.nowMs());
  });
  readonly #classify: Classifier | undefined;
  readonly #onOperation: WorkloadContext['onOperation'];
  /** The first error of a service that needs a fault as its explanation. */
  #firstError: { readonly atMs: number; readonly error: Error } | null = null;

  constructor(context: WorkloadContext, run: OwnWorkload, classify?: Classifier) {
    // Its operations are drawn in the lanes of their clients, not in one for the workload.
    super({ ...context, onOperation: undefined, history: { ...context.history, areKeysUsed: true } });
    this.firstFailure = null;
    this.#run = run;
    this.#classify = classify;
    this.#onOperation = context.onOperation;
    this.subscriptions.add(followHttpStatuses());
  }

  async operate(client: number, random: Random): Promise<Attempt<unknown>> {
    const { signal, histories, name } = this;
    const { cluster, name: lane } = must(this.#clients[client], 'each client is open');
    const record: OwnWorkloadContext['record'] = (call, run) =>
      histories.record(`${name}-${client}`, call, run, (outcome) => {
        const judged = this.#judged(outcome);
        // A client that retries reports only its last attempt, so a refused connection proves nothing.
        return judged.judge !== 'network' && hadNoEffect(judged);
      });
    const requests = new OperationRequests();
    const owner: Client = {
      cluster,
      whenRunning: () => cluster.inspection.whenRunning(),
      onHttpRequest: (request) => this.#follow(request, requests),
      onError: (error) =>
        void attempt(() => Promise.reject(error)).then((outcome) => this.#take(this.#judged(outcome))),
    };
    const run = (): Promise<unknown> => this.#run({ cluster, client, random, signal, record });
    const startMs = this.cluster.nowMs();
    const outcome = await this.#attempt(() => asClient(owner, run), requests);
    this.#onOperation?.(lane, this.cluster.nowMs() - startMs, {
      text: `${name}-${client}: ${outcome.type === 'done' ? 'done' : errorText(outcome.error)}`,
      result: resultOf(outcome.type),
    });
    const { lastFailure } = requests;
    if (outcome.type === 'done' && lastFailure !== null)
      this.firstFailure ??= { atMs: this.cluster.nowMs(), text: lastFailure };
    if (outcome.type === 'done' && requests.totalFailure !== null)
      this.#invariant.skip(`an operation counts as done, although ${requests.totalFailure}`);
    this.#noteProgress(outcome, requests, startMs);
    return this.#take(outcome);
  }

  /** Prepares further operations after the load. They count for all checks, but not for the figures. */
  resume(signal: AbortSignal): void {
    this.signal = signal;
    this.#isResumed = true;
    this.progress.resume(this.cluster.nowMs());
  }

  async #attempt(run: () => Promise<unknown>, requests: OperationRequests): Promise<Judged<unknown>> {
    if (this.#isResumed) return this.#judged(await attempt(run));
    return this.measure(
      run,
      (each) => this.#judged(each),
      () => requests.totalFailure === null,
    );
  }

  #follow(request: string, requests: OperationRequests): (status: number | null) => void {
    const end = requests.begin(request);
    return (status) => {
      // The end of the run cancels requests.
      if (status === null && this.signal.aborted) return;
      end(status);
      const kind = withoutNumbers(this.secrets.redact(request));
      const isTurnedAway = isRejection(status) && status !== unprocessable;
      const failure = isTurnedAway ? `HTTP status ${status}` : failureOf(status);
      this.replies.add(kind, status);
      this.progress.noteRequest(kind, this.cluster.nowMs(), failure, isTurnedAway);
    };
  }

  #noteProgress(outcome: Attempt<unknown>, requests: OperationRequests, startMs: number): void {
    const endMs = this.cluster.nowMs();
    const failure = stallOf(outcome, requests);
    const isIdle = outcome.type === 'done' && endMs === startMs && this.replies.byKind.size > 0;
    if (isIdle) this.progress.noteIdle();
    else if (!this.signal.aborted) this.progress.noteOperation(startMs, endMs, failure);
    else if (outcome.type === 'done' || !isAbort(outcome.error))
      this.progress.noteLastOperation(startMs, endMs, failure);
  }

  /** Independent users do not take turns, so their operations overlap without any fault. */
  override arrivalsOf(client: number): Random {
    return this.randomOf(client).copy().fork('arrivals');
  }

  /** The user's objects and keys stay. */
  override async clear(): Promise<void> {}

  protected override async judge(): Promise<void> {
    if (this.#firstError === null || this.#firstError.atMs >= this.firstFaultMs) return;
    const text = errorText(this.#firstError.error);
    const advice =
      !this.isSimulated && text.includes('getaddrinfo')
        ? 'On threads, a test cannot resolve the name of a Service: call its clusterIP, or the port of cluster.publish'
        : 'If the service was still starting, wait in setup until it responds';
    this.#invariant.doubt = `an operation failed before any fault was injected: ${text}. ${advice}`;
  }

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

  #take(outcome: Judged<unknown>): Attempt<unknown> {
    if (outcome.type === 'done') return outcome;
    const { type, error, judge } = outcome;
    const isInvalid = judge !== 'user' && error instanceof StoreRequestError && error.code === 'invalidRequest';
    const isExpected = type === 'conflict' || (this.signal.aborted && isAbort(error));
    if (!isExpected && type !== 'failed')
      this.firstFailure ??= { atMs: this.cluster.nowMs(), text: errorText(error), source: sourceOf(error) };
    if (isInvalid || type === 'failed')
      this.#invariant.note(String(error), { source: sourceOf(error), values: comparedValues(error) });
    else if (judge !== undefined && !isExpected) this.#firstError ??= { atMs: this.cluster.nowMs(), error };
    else if (type === 'refused' && isOddStatus(error)) this.#skipRefused(error);
    return outcome;
  }

  /** A test may provoke a refusal on purpose, but the rest of that operation has not run. */
  #skipRefused({ status: { code = 0 }, message }: StatusError): void {
    const reason = this.#refusals.get(code) ?? `an operation ended with status ${code}, for example: ${message}`;
    this.#refusals.set(code, reason);
    this.#invariant.skip(reason);
  }
}

/** Returns why an operation has made no progress, or null. A refusal by the API is a reply like any other. */
function stallOf(outcome: Attempt<unknown>, requests: OperationRequests): string | null {
  if (outcome.type === 'done') return requests.hasSuccess ? null : requests.totalFailure;
  const { type, error } = outcome;
  const isRefusal = error instanceof StatusError && (error.status.code ?? 0) < 500;
  return type === 'conflict' || type === 'failed' || isRefusal ? null : errorText(error);
}

function outcomeOfClass(given: keyof typeof outcomesByClass): (typeof outcomesByClass)[typeof given] {
  if (Object.hasOwn(outcomesByClass, given)) return outcomesByClass[given];
  throw new TypeError(`it must return ${Object.keys(outcomesByClass).join(', ')} or undefined, but returned ${given}`);
}

/** `fetch` has its reason only in the cause of its error. */
function errorText(error: Error): string {
  const { message = '' } = causesOf(error).at(-1) ?? {};
  return String(error).includes(message) ? String(error) : `${error} (${message})`;
}
