/**
 * The retry loop for API requests, which actors and this library's own client share. It sends a request to one API
 * server after another until one responds, by the rules of retry.ts. It is written as a flow, a generator that yields
 * what it waits for.
 */

import { utf8, utf8Text } from '../../base/bytes.ts';
import type { FailoverList } from '../../base/failover-list.ts';
import { outageAdvice, timedOutText } from '../../base/wait-messages.ts';
import { sendFailures } from '../../runtime/actor/failure.ts';
import { type AskOutcome, type Flow, sleep } from '../../runtime/actor/flow.ts';
import { StatusError } from '../api/status.ts';
import { serviceUnavailable, timeout } from '../api/status-errors.ts';
import type { ApiRequest, ApiResponse, ApiServerRef } from '../protocol/apiserver.ts';
import { allottedTimeout, requestedTimeoutMs } from '../protocol/request-timeout.ts';
import { exchange } from './exchange.ts';
import { attemptEnd, bodyOf, isRead, mayRetry } from './retry.ts';

export const requestTimeoutMs = 30_000;
const readTimeoutMs = 5_000;
/** Longer than an API server waits for the store, so that the API server can still respond. */
const writeTimeoutMs = 8_000;
/** The pause before a request is sent again. */
export const retryDelayMs = 20;
/** The pause after status 429. Overloaded servers request a pause of a second. */
const overloadDelayMs = 1_000;

const noServer = { type: 'failed', failure: sendFailures.noSuchActor } as const;

/** The key under which a retry refers to the first attempt. A symbol is not sent. */
const firstAttempt: unique symbol = Symbol('firstAttempt');

type Attempt = ApiRequest & { readonly [firstAttempt]?: ApiRequest };

export interface Sender {
  /** If a server cannot serve, the sender's other requests also move to the next one. */
  readonly servers: FailoverList<ApiServerRef>;
  /** Returns the server for the next attempt, if there is one. */
  readonly server: () => ApiServerRef | undefined;
  /** Returns why the request must not wait for a server if there is none, or null. */
  readonly reasonToGiveUp?: () => string | null;
  readonly nowMs: () => number;
  /** See `outageAdvice`. */
  readonly fullDisks?: (() => readonly string[]) | undefined;
}

/** Returns the response, also if it is an error. Throws a StatusError only if the sender gives up. */
export function* sendWithRetries(request: ApiRequest, sender: Sender, timeoutMs?: number): Flow<ApiResponse> {
  const { nowMs } = sender;
  const attempts = new Attempts(request, sender, nowMs(), timeoutMs);
  const silenceMs = (): number => attempts.timeoutMs(nowMs());
  for (;;) {
    const server = sender.server();
    const reason = server === undefined ? sender.reasonToGiveUp?.() : null;
    if (typeof reason === 'string') return attempts.giveUp(reason);
    const outcome = server === undefined ? noServer : yield* exchange(server, attempts.requestAt(nowMs()), silenceMs);
    const response = attempts.take(server ?? '', outcome, nowMs());
    if (response !== null) return response;
    yield* sleep(attempts.pauseMs);
  }
}

/** Returns the same object for all attempts at a request, by which a trace recognizes a retry. */
export function firstAttemptOf(request: Attempt): ApiRequest {
  return request[firstAttempt] ?? request;
}

/** Decides the time limit of each attempt, whether to retry the request, and whether to use another server. */
class Attempts {
  #request: ApiRequest;
  #first: ApiRequest | undefined;
  readonly #sender: Sender;
  readonly #timeoutMs: number;
  readonly #endMs: number;
  /** True if the request's own parameter `timeout` is what limits the attempts. */
  readonly #isLimitedByRequest: boolean;
  readonly #attemptTimeoutMs: number;
  /**
   * The response to the first attempt at a write that may have taken effect. Then a later refusal may be the result of
   * that attempt.
   */
  #unknown: ApiResponse | null = null;
  /** The refusal of a retried creation. While it is not null, the request reads the object that has the name. */
  #refusal: { readonly response: ApiResponse; readonly uid: string } | null = null;
  #pauseMs = retryDelayMs;

  constructor(request: ApiRequest, sender: Sender, nowMs: number, timeoutMs = requestTimeoutMs) {
    this.#request = request;
    this.#sender = sender;
    this.#timeoutMs = timeoutMs;
    const allottedMs = requestedTimeoutMs(request);
    this.#isLimitedByRequest = allottedMs <= timeoutMs;
    this.#endMs = nowMs + Math.min(timeoutMs, allottedMs);
    this.#attemptTimeoutMs = attemptTimeoutOf(request);
  }

  /** Returns the request for the next server. It is a new object, because a fork sends the earlier ones again. */
  requestAt(nowMs: number): Attempt {
    const request = this.#request;
    if (request.type !== 'resource') return request;
    const attempt = { patienceMs: 0, ...request };
    attempt.patienceMs = Math.floor(this.#endMs - nowMs);
    if (this.#first !== undefined) return { [firstAttempt]: this.#first, ...attempt };
    this.#first = attempt;
    return attempt;
  }

  /** Returns how long the next server may be silent. An interim response begins this time anew. */
  timeoutMs(nowMs: number): number {
    return Math.max(1, Math.min(this.#attemptTimeoutMs, this.#endMs - nowMs));
  }

  /** The pause before the next attempt. */
  get pauseMs(): number {
    return this.#pauseMs;
  }

  /**
   * Handles the result of an attempt at `server`. Returns the response to the request, or null to try the next server.
   */
  take(server: string, outcome: AskOutcome<ApiResponse>, nowMs: number): ApiResponse | null {
    const request = this.#request;
    const end = attemptEnd(request.type === 'resource' ? request.subresource : '', outcome);
    const response = replyOf(outcome);
    if (end !== 'replied') this.#sender.servers.next(server);
    if (end === 'replied') return this.#read(response);
    if (end !== 'notDone' && !isRead(request)) this.#unknown ??= response;
    this.#pauseMs = response.status === 429 ? overloadDelayMs : retryDelayMs;
    if (nowMs + this.#pauseMs >= this.#endMs) return this.#timedOut(this.#unknown ?? response);
    return mayRetry(request, end) ? null : (this.#unknown ?? response);
  }

  /** Returns the last response, with a message that says what was awaited. */
  #timedOut(response: ApiResponse): ApiResponse {
    if (response.contentType !== 'application/json' || response.status < 500) return response;
    if (this.#isLimitedByRequest) return responseOf(allottedTimeout());
    const status = JSON.parse(utf8Text(response.bytes)) as { readonly message?: string };
    const why = `${status.message}. ${outageAdvice(this.#sender.fullDisks?.())}`;
    const message = timedOutText(this.#timeoutMs, awaitedBy(this.#request), why);
    return { ...response, bytes: utf8(JSON.stringify({ ...status, message })) };
  }

  /** Returns the response to the request, or null if it takes another request to find out. */
  #read(response: ApiResponse): ApiResponse | null {
    const request = this.#request;
    if (this.#refusal !== null) return this.#confirmed(response, this.#refusal);
    if (this.#unknown === null || !mayBeCausedByEarlierAttempt(response)) return response;
    if (request.type !== 'resource' || request.verb !== 'create' || request.uid === undefined) return this.#unknown;
    this.#refusal = { response, uid: request.uid };
    const { name } = (bodyOf(request)['metadata'] ?? {}) as { readonly name?: string };
    this.#request = { ...request, verb: 'get', name: name ?? '', parameters: {}, body: null };
    this.#first = undefined;
    return null;
  }

  /** Returns the object as the response to its creation if an earlier attempt has created it. */
  #confirmed(
    found: ApiResponse,
    refusal: { readonly response: ApiResponse; readonly uid: string },
  ): ApiResponse | null {
    if (found.status !== 200) return this.#unknown;
    const { metadata } = JSON.parse(utf8Text(found.bytes)) as { readonly metadata: { readonly uid?: string } };
    return metadata.uid === refusal.uid ? { ...found, status: 201 } : refusal.response;
  }

  /**
   * Returns the response if no server is running. Throws a StatusError unless an earlier attempt at a write may have
   * taken effect.
   */
  giveUp(message: string): ApiResponse {
    if (this.#unknown === null) throw serviceUnavailable(message);
    return this.#unknown;
  }
}

/** Returns the time limit for one server. A write that must not be repeated has the time of the whole request. */
function attemptTimeoutOf(request: ApiRequest): number {
  if (isRead(request)) return readTimeoutMs;
  return mayRetry(request, 'unanswered') ? writeTimeoutMs : Infinity;
}

/** Describes what a request waits for, to complete "waiting for" in a timeout message. */
export function awaitedBy(request: ApiRequest): string {
  if (request.type !== 'resource') return `an API server to serve ${request.path}`;
  const { verb, resource, name } = request;
  return `an API server to ${verb} ${name === '' ? resource : `${resource}/${name}`}`;
}

/**
 * Returns whether a write may have been refused because an earlier attempt has taken effect. For example, the earlier
 * attempt has used the name, changed the version or used the rest of a quota.
 */
function mayBeCausedByEarlierAttempt({ status }: ApiResponse): boolean {
  return status >= 400 && status !== 404;
}

/** Returns the response, or an error response that tells whether the request may have had an effect. */
export function replyOf(outcome: AskOutcome<ApiResponse>): ApiResponse {
  if (outcome.type === 'reply') return outcome.reply;
  const { code, definite } = outcome.failure;
  return responseOf(
    definite
      ? serviceUnavailable(`no API server took the request: ${code}`)
      : timeout(`the API server did not respond: ${code}`),
  );
}

function responseOf({ status }: StatusError): ApiResponse {
  const bytes = utf8(JSON.stringify(status));
  return { status: status.code, contentType: 'application/json', bytes, warnings: [], headers: {} };
}

/** Returns whether a call has failed because no server could serve it, so that a later one may succeed. */
export function isOutage(error: unknown): boolean {
  return error instanceof StatusError && (error.status.code >= 500 || error.status.code === 429);
}
