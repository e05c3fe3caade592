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
  readonly closesConnections: boolean;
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
  hasFailedRequest = false;
  /** True if it has an incident that the test does not allow. */
  hasFailed = false;
  readonly #parts: OperationParts;
  readonly #start: OperationStart;
  /** These wait for the outcome, which can allow them. Null afterwards. */
  #held: Incident[] | null = [];
  /** Names a request that has ended after the signal. It has failed if the operation then fails. */
  #cancelled: string | undefined;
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
      if (failure !== null) this.#failRequest(`${sent.kind} ended with ${failure}`);
    };
  }

  /** HTTP has its own record, and a connection that breaks after the operation is not its concern. */
  onSocketError(error: Error): void {
    if (this.#held !== null && this.sent === 0) this.#failRequest(this.#nameOf(error));
  }

  onAssertion(error: Error): void {
    if (this.#held === null) queueMicrotask(() => this.#noteSwallowed(error));
    else this.#assertions.add(error);
  }

  /** Must be called with the outcome. A violation has a finding of its own, and a conflict needs no fault. */
  end(outcome: Attempt<unknown>): void {
    const held = this.#held ?? [];
    this.#held = null;
    if (outcome.type === 'conflict') return;
    const error = outcome.type === 'done' ? '' : errorText(outcome.error);
    for (const incident of held) this.#record({ ...incident, error, remedy: remedyFor(incident.name, error) });
    if (outcome.type === 'failed') return;
    for (const assertion of this.#assertions) this.#noteSwallowed(assertion);
    if (outcome.type === 'done' && outcome.value === false) this.#noteWrong('returned false', '');
    if (outcome.type !== 'done' && !this.hasFailedRequest) this.fail(outcome.error);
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

  #failRequest(name: string): void {
    this.hasFailedRequest = true;
    if (this.#held === null) this.#record(this.#incident(name));
    else this.#held.push(this.#incident(name));
  }

  #noteSwallowed(error: Error): void {
    const source = sourceOf(error);
    if (source !== undefined) this.#noteWrong('swallowed an assertion', `${source.file}:${source.line}: ${error}`);
  }

  /** A fault explains a wrong result only by a failed request, whose reply it may have been about. */
  #noteWrong(what: string, error: string): void {
    const incident = this.#incident(`${this.#parts.topic.about} ${what}`);
    this.#record({ ...incident, error, excuse: this.hasFailedRequest ? 'fault' : 'none' });
  }

  #incident(name: string): Incident {
    const { topic, nowMs } = this.#parts;
    return { topic, name, error: '', atMs: nowMs(), healthyMs: this.#start.healthyMs, excuse: 'fault' };
  }

  #record(incident: Incident): void {
    const { log, onFailure } = this.#parts;
    log.add(incident);
    if (log.isAllowed(incident) || incident.excuse === 'none') return;
    this.hasFailed = true;
    onFailure?.(incident);
  }
}

function remedyFor(name: string, error: string): string | undefined {
  if (error.includes('getaddrinfo'))
    return `On threads, a test cannot resolve the name of a Service: call its clusterIP, or the port of cluster.publish. ${acceptAdvice(name)}`;
  return error.includes('ECONNREFUSED')
    ? `If the service was still starting, wait in setup until it responds. ${acceptAdvice(name)}`
    : undefined;
}

/** `fetch` has its reason only in the cause of its error. */
export function errorText(error: Error): string {
  const { message = '' } = causesOf(error).at(-1) ?? {};
  return String(error).includes(message) ? String(error) : `${error} (${message})`;
}
