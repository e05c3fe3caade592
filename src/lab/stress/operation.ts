/**
 * Watches one call of the user's code, which is an operation of a workload or an attempt of `check`, and records what
 * goes wrong in it as incidents. That includes the failed requests and assertions that the code has ignored.
 */
import { withoutNumbers } from '../../cluster/faults/core/requests.ts';
import type { Attempt } from '../common/attempt.ts';
import type { HttpReply, Observer } from '../user-code/observe.ts';
import { causesOf, sourceOf } from '../user-code/user-lines.ts';
import { longOperationMs } from './core/evidence/progress.ts';
import { failureOf, OperationRequests } from './core/evidence/replies.ts';
import { acceptAdvice, type Incident, type Topic } from './core/incidents.ts';
import type { IncidentLog } from './incident-log.ts';

export interface OpenRequest {
  readonly kind: string;
  readonly startMs: number;
}

/** What the operations of one workload share. */
export interface OperationParts {
  readonly topic: Topic;
  readonly log: IncidentLog;
  readonly nowMs: () => number;
  /** The requests that are waiting for their reply. */
  readonly open?: Set<OpenRequest>;
  /** Takes the status of each request, or null. */
  readonly onStatus?: (kind: string, status: number | null) => void;
  /** Takes each incident that the test does not allow. */
  readonly onFailure?: (incident: Incident) => void;
}

interface OperationStart {
  /** When the workload was last known to work. */
  readonly healthyMs: number;
  /** The same for its connections, if that is earlier. */
  readonly connectedMs?: number;
  readonly closesConnections: boolean;
  /** True if another attempt follows a failure. */
  readonly isRetried?: boolean;
  /** Cancels requests at the end of the load. */
  readonly signal?: AbortSignal;
}

export function operationTopic(about: string): Topic {
  return { about, claim: 'only faults make it fail', outcome: 'unknown' };
}

export class Operation implements Observer {
  readonly requests = new OperationRequests();
  readonly closesConnections: boolean;
  /** The number of its HTTP requests. */
  sent = 0;
  /** True if it has an incident that the test does not allow. */
  hasFailed = false;
  readonly #parts: OperationParts;
  readonly #start: OperationStart;
  /** These wait for the outcome, which can allow them. Null afterwards. */
  #held: Incident[] | null = [];
  /** Names a request that has ended after the signal. It has failed if the operation then fails. */
  #cancelled: string | undefined;
  #hasLastFailed = false;
  /** True if a request had failed when it ended, so that a wrong result may have been about that. */
  #hasReason = false;
  /** True if it has failed as a whole, so that its further assertions add nothing. */
  #hasVerdict = false;
  readonly #assertions = new Set<Error>();

  constructor(parts: OperationParts, start: OperationStart) {
    this.#parts = parts;
    this.#start = { ...start, healthyMs: Math.min(start.healthyMs, parts.nowMs()) };
    this.closesConnections = start.closesConnections;
  }

  onHttpRequest(request: string): (reply: HttpReply) => void {
    const { log, nowMs, open, onStatus } = this.#parts;
    const sent = { kind: withoutNumbers(log.secrets.redact(request)), startMs: nowMs() };
    const end = this.requests.begin(request);
    this.sent += 1;
    const unanswered = `${sent.kind} ended with ${failureOf(null)}`;
    if (!log.accepted.includes(unanswered)) open?.add(sent);
    return (reply) => {
      open?.delete(sent);
      if (reply === 'broken') return this.#failRequest(`${sent.kind} ended with a broken body`);
      // The end of the load cancels requests, which says nothing about those that had not waited for long.
      const isCancelled = reply === null && this.#start.signal?.aborted && nowMs() - sent.startMs < longOperationMs;
      if (isCancelled) return void (this.#cancelled = unanswered);
      const failure = end(reply);
      onStatus?.(sent.kind, reply);
      if (failure === null) this.#hasLastFailed = false;
      else this.#failRequest(`${sent.kind} ended with ${failure}`, reply !== null);
    };
  }

  /** HTTP has its own record, and a connection that breaks after the operation is not its concern. */
  onSocketError(error: Error): void {
    if (this.#held !== null && this.sent === 0) this.#failRequest(this.#nameOf(error));
  }

  /** True if one of its requests has failed, and the test does not allow that. Must be read before `end`. */
  get hasFailedRequest(): boolean {
    return this.#held?.some((incident) => !this.#parts.log.isAllowed(incident)) === true;
  }

  onAssertion(error: Error): void {
    if (this.#held === null) queueMicrotask(() => this.#noteSwallowed(error));
    else this.#assertions.add(error);
  }

  /** Must be called with the outcome. A violation has a finding of its own, and a conflict needs no fault. */
  end(outcome: Attempt<unknown>): void {
    const held = this.#held ?? [];
    this.#hasReason = this.hasFailedRequest;
    this.#held = null;
    this.#hasVerdict = outcome.type === 'failed' || (outcome.type !== 'done' && this.#start.isRetried === true);
    // The test can classify a failed request as a conflict, which says nothing about the earlier ones.
    if (outcome.type === 'conflict' && this.#hasLastFailed) held.pop();
    const error = outcome.type === 'done' ? '' : errorText(outcome.error);
    for (const incident of held) this.#record({ ...incident, error, remedy: remedyFor(incident.name, error) });
    if (outcome.type === 'conflict') return;
    for (const assertion of this.#assertions) this.#noteSwallowed(assertion);
    if (outcome.type === 'done' && outcome.value === false) this.#noteWrong('returned false', '');
    if (outcome.type !== 'done' && outcome.type !== 'failed' && held.length === 0) this.fail(outcome.error);
  }

  /** Takes an error that a fault can cause. */
  fail(error: Error): void {
    const text = errorText(error);
    const name = this.#cancelled ?? this.#nameOf(error);
    this.#record({ ...this.#incident(name), error: text, remedy: remedyFor(name, text) });
  }

  #nameOf(error: Error): string {
    const { code, name } = causesOf(error).at(-1) as Error & { readonly code?: unknown };
    return `${this.#parts.topic.about} failed with ${typeof code === 'string' ? code : name}`;
  }

  #failRequest(name: string, isAnswered = false): void {
    const incident = this.#incident(name, isAnswered);
    this.#hasLastFailed = true;
    if (this.#held === null) this.#record(incident);
    else this.#held.push(incident);
  }

  #noteSwallowed(error: Error): void {
    const source = this.#hasVerdict ? undefined : sourceOf(error);
    if (source !== undefined) this.#noteWrong('swallowed an assertion', `${source.file}:${source.line}: ${error}`);
  }

  /** A fault explains a wrong result only by a failed request, whose reply it may have been about. */
  #noteWrong(what: string, error: string): void {
    const incident = this.#incident(`${this.#parts.topic.about} ${what}`);
    this.#record({ ...incident, error, excuse: this.#hasReason ? 'fault' : 'none' });
  }

  #incident(name: string, isAnswered = false): Incident {
    const { topic, nowMs } = this.#parts;
    const { healthyMs: ofServer, connectedMs = ofServer } = this.#start;
    const healthyMs = isAnswered ? ofServer : connectedMs;
    return { topic, name, error: '', atMs: nowMs(), healthyMs, excuse: 'fault' };
  }

  #record(incident: Incident): void {
    const { log, onFailure } = this.#parts;
    log.add(incident);
    if (log.isAllowed(incident) || incident.excuse === 'none') return;
    this.hasFailed = true;
    onFailure?.(incident);
  }
}

function remedyFor(name: string, error: string): Incident['remedy'] {
  if (error.includes('getaddrinfo'))
    return () =>
      `On threads, a test cannot resolve the name of a Service: call its clusterIP, or the port of cluster.publish. ${acceptAdvice(name)}`;
  return error.includes('ECONNREFUSED')
    ? () => `If the service was still starting, wait in setup until it responds. ${acceptAdvice(name)}`
    : undefined;
}

/** `fetch` has its reason only in the cause of its error. */
export function errorText(error: Error): string {
  const { message = '' } = causesOf(error).at(-1) ?? {};
  return String(error).includes(message) ? String(error) : `${error} (${message})`;
}
