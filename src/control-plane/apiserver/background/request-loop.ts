/**
 * The request loop of the API server actor. It runs the handler of each incoming request or stream (a watch, a log) as
 * a flow, which is a generator that can wait for the store. When the flow ends, its result becomes the actor's effects:
 * a reply, or the messages of a stream.
 */

import { hasShortcut } from '../../../base/shortcuts.ts';
import { StatusError } from '../../../kubernetes/api/status.ts';
import { badRequest } from '../../../kubernetes/api/status-errors.ts';
import { isRead } from '../../../kubernetes/client/retry.ts';
import type { ExtensionStreamEvent } from '../../../kubernetes/ports/extensions-port.ts';
import type {
  ApiRequest,
  ApiResponse,
  ApiStreamItem,
  NonResourceRequest,
  ResourceRequest,
} from '../../../kubernetes/protocol/apiserver.ts';
import { requestForResource, requestProblem } from '../../../kubernetes/protocol/request-check.ts';
import {
  allottedTimeout,
  isLongRunning,
  requestedTimeoutMs,
  timeoutProblem,
} from '../../../kubernetes/protocol/request-timeout.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import type { FlowEnd, FlowRunner } from '../../../runtime/actor/flow-runner.ts';
import type { RequestId, StreamId } from '../../../runtime/actor/input.ts';
import { authorizePath, isOpenPath } from '../access/authorization.ts';
import { identify } from '../access/impersonation.ts';
import { isInternal, isSystemComponent } from '../access/internal.ts';
import { deferral } from '../objects/calls/deferred-read.ts';
import {
  errorResponse,
  failureOf,
  type HandlerResult,
  statusResponse,
  type WatchPlan,
} from '../objects/calls/handler-result.ts';
import { barrierTimeoutMs, requestTimeoutMs, storeLostMs } from '../objects/limits.ts';
import { passBarrier } from '../objects/storage/store-client.ts';
import type { RequestEnvironment } from '../requests/environment.ts';
import { handleExtensionPath } from '../requests/extensions/handle.ts';
import { ExtensionStreams } from '../requests/extensions/streams.ts';
import { handleResource } from '../requests/handlers/handle.ts';
import { NonResourcePaths } from '../requests/handlers/non-resource.ts';
import { openStream } from '../requests/open-stream.ts';
import type { Relays } from '../requests/sessions/relays.ts';
import { StartWarnings } from '../requests/start-warnings.ts';
import type { WatchHub } from '../requests/watches/watch-hub.ts';
import { PriorityLevels } from './priority-levels.ts';
import { SlowCalls } from './slow-calls.ts';

const watchTimeoutPrefix = 'watch-timeout:';

/** A request that is not answered yet. */
interface Open {
  flow: number;
  readonly sinceMs: number;
  readonly isInternal: boolean;
}

/** A stream whose request is not answered yet. */
interface Opening extends Open {
  credit: number;
}

export class Requests {
  readonly #environment: RequestEnvironment;
  readonly #runner: FlowRunner;
  readonly #hub: WatchHub;
  readonly #relays: Relays;
  readonly #extensions = new ExtensionStreams();
  readonly #levels = new PriorityLevels();
  readonly #paths: NonResourcePaths;
  readonly #warnings: StartWarnings;
  readonly #slowCalls: SlowCalls;
  readonly #readTimeoutMs: number;
  readonly #calls = new Map<RequestId, Open>();
  readonly #openings = new Map<StreamId, Opening>();

  constructor(environment: RequestEnvironment, runner: FlowRunner, hub: WatchHub, relays: Relays) {
    this.#environment = environment;
    this.#readTimeoutMs = environment.settings.readTimeoutMs ?? barrierTimeoutMs;
    this.#runner = runner;
    this.#hub = hub;
    this.#relays = relays;
    this.#paths = new NonResourcePaths(environment);
    this.#warnings = new StartWarnings(environment.settings.flags?.warnings);
    this.#slowCalls = new SlowCalls(environment, (request) => {
      const call = this.#calls.get(request);
      return call === undefined ? [] : runner.cancel(call.flow, 'deadline');
    });
  }

  call(request: RequestId, api: ApiRequest, timeoutMs: number): readonly Effect[] {
    const problem = requestProblem(api) ?? timeoutProblem(api);
    if (problem !== null) return [reply(request, errorResponse(badRequest(problem)))];
    const flow =
      api.type === 'nonResource'
        ? handlePath(this.#environment, this.#paths, api)
        : handleResource(this.#environment, withEffectiveFence(this.#environment, api));
    const allottedMs = this.#allottedMs(api);
    const patienceMs = Math.max(timeoutMs, api.type === 'resource' ? (api.patienceMs ?? 0) : 0);
    const limitMs = Math.min(patienceMs, allottedMs, Math.max(requestTimeoutMs, isRead(api) ? this.#readTimeoutMs : 0));
    const sinceMs = this.#environment.stamp.monotonicMs;
    this.#environment.requestMetrics.began(api);
    const admitted = this.#levels.admit(api, flow, sinceMs, limitMs);
    const { id, effects } = this.#runner.start(admitted, limitMs, (end) => {
      const isOverdue = end.type === 'cancelled' && end.reason === 'deadline' && limitMs === allottedMs;
      return this.#replied(request, api, sinceMs, isOverdue ? { type: 'returned', result: overdue() } : end);
    });
    if (id === 0) return effects;
    this.#calls.set(request, { flow: id, sinceMs, isInternal: isInternal(api) });
    return limitMs > timeoutMs ? [...effects, this.#slowCalls.add(request, timeoutMs, limitMs)] : effects;
  }

  /** Handles a `collect` ask, with which a client keeps waiting for a slow request; see slow-calls.ts. */
  collect(ask: RequestId, ticket: string, timeoutMs: number): readonly Effect[] {
    return this.#slowCalls.collect(ask, String(ticket), timeoutMs);
  }

  /** Returns the time limit that the client or `--request-timeout` has set; Infinity if there is none. */
  #allottedMs(api: ApiRequest): number {
    const limitMs = this.#environment.settings.flags?.requestTimeoutMs;
    return Math.min(requestedTimeoutMs(api), limitMs === undefined || isLongRunning(api) ? Infinity : limitMs);
  }

  /** True if every call has been answered. Streams do not count. */
  get isIdle(): boolean {
    return this.#calls.size === 0;
  }

  /** Cancels a request whose sender has disconnected. */
  cancel(ask: RequestId): readonly Effect[] {
    const request = this.#calls.has(ask) ? ask : this.#slowCalls.requestOf(ask);
    const call = this.#calls.get(request);
    this.#calls.delete(request);
    return call === undefined ? [] : this.#runner.cancel(call.flow);
  }

  open(stream: StreamId, request: ApiRequest, credit: number): readonly Effect[] {
    const problem = requestProblem(request, requestForResource);
    if (problem !== null) return refuse(stream, errorResponse(badRequest(problem)));
    const api = request as ResourceRequest;
    const opening = { flow: 0, credit, sinceMs: this.#environment.stamp.monotonicMs, isInternal: isInternal(api) };
    this.#openings.set(stream, opening);
    const flow = handleResource(this.#environment, api);
    const { id, effects } = this.#runner.start(flow, requestTimeoutMs, (end) =>
      this.#opened(stream, api, opening, end),
    );
    opening.flow = id;
    return effects;
  }

  grant(stream: StreamId, messages: number): readonly Effect[] {
    const opening = this.#openings.get(stream);
    if (opening !== undefined) opening.credit += messages;
    else if (!this.#hub.grant(stream, messages)) {
      return [...this.#relays.grant(stream, messages), ...this.#extensions.grant(stream, messages)];
    }
    return [];
  }

  close(stream: StreamId): readonly Effect[] {
    const opening = this.#openings.get(stream);
    this.#openings.delete(stream);
    this.#hub.detach(stream);
    const cancelled = opening === undefined ? [] : this.#runner.cancel(opening.flow);
    const left = [...this.#relays.close(stream), ...this.#extensions.close(stream)];
    return [...cancelled, { type: 'cancelTimer', key: watchTimeoutPrefix + stream }, ...left];
  }

  /**
   * If the store is lost, ends the watches of the cluster's own clients and gives up their requests. They may find
   * another API server whose store is not cut off.
   */
  checkContact(): readonly Effect[] {
    const { contact, stamp } = this.#environment;
    if (!contact.isLost(stamp.monotonicMs)) return [];
    const beforeMs = stamp.monotonicMs - storeLostMs;
    const open = [...this.#calls.values(), ...this.#openings.values()];
    const stuck = open.filter(({ isInternal, sinceMs }) => isInternal && sinceMs <= beforeMs);
    return [...this.#hub.rejectInternal(), ...stuck.flatMap(({ flow }) => this.#runner.cancel(flow, 'deadline'))];
  }

  /** Handles an event of a stream from an extension API server. */
  hear(event: ExtensionStreamEvent): readonly Effect[] {
    return this.#extensions.take(event);
  }

  /** Sends a keep-alive to each client cache that watches an extension API server through this API server. */
  giveSigns(): readonly Effect[] {
    return this.#extensions.giveSigns();
  }

  /** Handles a timer; returns null if the timer belongs to no request or stream. */
  timer(key: string): readonly Effect[] | null {
    if (!key.startsWith(watchTimeoutPrefix)) return this.#slowCalls.timer(key) ?? this.#relays.timer(key);
    return this.#hub.end(Number(key.slice(watchTimeoutPrefix.length)));
  }

  /** Resumes the requests that have reached the front of the write queue or of their priority level's queue. */
  passTurns(): readonly Effect[] {
    const effects: Effect[] = [];
    for (;;) {
      const { writeTurns, stamp } = this.#environment;
      const signals = [...writeTurns.takeSignals(), ...this.#levels.takeSignals(stamp.monotonicMs)];
      if (signals.length === 0) return effects;
      for (const signal of signals) effects.push(...this.#runner.signal(signal));
    }
  }

  /** Starts one read barrier (a request for the store's current revision) for all reads that arrived in this turn. */
  passBarrier(): readonly Effect[] {
    const batch = this.#environment.barrier.takeBatch();
    if (batch === null) return [];
    const { effects } = this.#runner.start(passBarrier(this.#environment), this.#readTimeoutMs, (end) => {
      batch.outcome = end.type === 'returned' ? { type: 'passed' } : { type: 'failed', error: errorOf(end) };
      return this.#runner.signal(batch.signal);
    });
    return effects;
  }

  #replied(request: RequestId, api: ApiRequest, sinceMs: number, end: FlowEnd<HandlerResult>): readonly Effect[] {
    this.#calls.delete(request);
    const made = responseOf(this.#environment, api, end);
    // A response that is too large for the client is normally deferred, and the client repeats the request. A forwarded
    // request has already reached another server, so it must not be repeated.
    const response = made === null || made.isForwarded === true ? made : (deferral(api, made.bytes.length) ?? made);
    const code = response === null || response.deferredBytes !== undefined ? null : response.status;
    this.#environment.requestMetrics.ended(api, sinceMs, code);
    if (response === null) return [];
    const reply = this.#slowCalls.respond(
      request,
      this.#warnings.addTo(api, this.#environment.audit?.replied(api, response) ?? response),
    );
    return end.type === 'returned' ? reply : [...reply, ...exceptionLog(end, api)];
  }

  #opened(stream: StreamId, api: ResourceRequest, opening: Opening, end: FlowEnd<HandlerResult>): readonly Effect[] {
    this.#openings.delete(stream);
    const { requestMetrics, audit } = this.#environment;
    const { credit, sinceMs } = opening;
    if (end.type === 'returned') {
      const { result } = end;
      if (result.type === 'extension') return this.#extensions.open(stream, result, credit);
      if (result.type === 'relay') {
        return this.#relays.open(stream, result, credit, openStream(this.#environment, api, sinceMs, 200));
      }
      if (result.type === 'watch') {
        this.#hub.attach(stream, result.plan, credit, openStream(this.#environment, api, sinceMs, 200));
        return watchTimeout(stream, result.plan);
      }
    }
    const response = responseOf(this.#environment, api, end);
    if (response === null) return [];
    requestMetrics.replied(api, sinceMs, response.status);
    return refuse(stream, audit?.replied(api, response) ?? response);
  }
}

/**
 * Drops the fence (the check that the sender is still the leader) from requests of system components if
 * `ignoresLeaderFences` is set. Fences of users' own locks and elections stay, as do those that require an absent key.
 */
function withEffectiveFence({ settings }: RequestEnvironment, api: ResourceRequest): ResourceRequest {
  const isOfLeader = isSystemComponent(api) && api.fence?.createRevision !== 0;
  return settings.ignoresLeaderFences === true && isOfLeader ? { ...api, fence: null } : api;
}

function* handlePath(
  environment: RequestEnvironment,
  paths: NonResourcePaths,
  request: NonResourceRequest,
): Flow<HandlerResult> {
  if (!isOpenPath(request.path)) {
    const user = yield* identify(environment, request);
    yield* authorizePath(environment, user, request);
  }
  const forwarded = yield* handleExtensionPath(environment, request);
  if (forwarded !== null) return forwarded;
  if (request.path.startsWith('/openapi/')) yield* environment.openapiDescriptions.load();
  return { type: 'complete', response: yield* paths.respond(request) };
}

/** Returns the response to a request that has no stream; null if the client has disconnected. */
function responseOf(
  { settings }: RequestEnvironment,
  api: ApiRequest,
  end: FlowEnd<HandlerResult>,
): ApiResponse | null {
  if (end.type === 'cancelled' && end.reason === 'caller') return null;
  if (end.type !== 'returned') {
    const failure = failureOf(end);
    return errorResponse(hasShortcut(settings, 'repeatedReads') ? repeatable(api, failure) : failure);
  }
  const { result } = end;
  if (result.type === 'complete') return result.response;
  const needsUpgrade = result.type === 'session' || result.type === 'upgrade';
  const message = needsUpgrade
    ? 'Upgrade request required'
    : 'the response is a stream, so the request must open a stream';
  return statusResponse(badRequest(message).status);
}

/** The response has no `Retry-After` with any profile, because a client that retries would exceed its own limit. */
function overdue(): HandlerResult {
  return { type: 'complete', response: errorResponse(allottedTimeout()) };
}

/** Returns the timer that ends a watch, if the client has set a time limit. */
function watchTimeout(stream: StreamId, { timeoutSeconds = 0 }: WatchPlan): readonly Effect[] {
  return timeoutSeconds <= 0
    ? []
    : [{ type: 'timer', key: watchTimeoutPrefix + stream, afterMs: timeoutSeconds * 1000 }];
}

function reply(request: RequestId, body: ApiResponse): Effect {
  return { type: 'reply', request, body };
}

/** Responds to a stream that cannot be opened: a head with the status code, and one chunk with the Status. */
function refuse(stream: StreamId, { status, contentType, headers, warnings, bytes }: ApiResponse): readonly Effect[] {
  const head: ApiStreamItem = { type: 'head', status, contentType, headers, warnings };
  const chunk: ApiStreamItem = { type: 'chunk', bytes };
  return [
    { type: 'emit', stream, body: head },
    { type: 'emit', stream, body: chunk },
    { type: 'end', stream, reason: 'completed' },
  ];
}

type Failed = Exclude<FlowEnd<never>, { readonly type: 'returned' }>;

/**
 * Adds `Retry-After` to the timeout of a read. Clients retry a request only if this header is present, and a read can
 * always be repeated.
 */
function repeatable(api: ApiRequest, failure: unknown): unknown {
  if (!(failure instanceof StatusError) || failure.status.code !== 504 || !isRead(api)) return failure;
  const { message = '', reason = 'Timeout', details } = failure.status;
  return new StatusError(504, reason, message, { retryAfterSeconds: 1, ...details });
}

function errorOf(end: Failed): StatusError {
  const failure = failureOf(end);
  return failure instanceof StatusError ? failure : new StatusError(500, 'InternalError', String(failure));
}

/** Returns the log entry for a bug. The client receives a 500. */
function exceptionLog(end: Failed, api: ApiRequest): readonly Effect[] {
  if (end.type !== 'threw' || end.error instanceof StatusError) return [];
  const { verb, resource, subresource } =
    api.type === 'resource' ? api : { verb: 'get', resource: api.path, subresource: '' };
  const { message = 'unknown', stack = '' } = end.error instanceof Error ? end.error : {};
  const fields = { verb, resource, subresource, message, stack };
  return [{ type: 'log', level: 'error', message: 'a handler failed', fields }];
}
