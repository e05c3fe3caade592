/**
 * The API server actor. It passes the messages of its mailbox to the request handlers, the watch cache and the watches,
 * which are all in src/control-plane/apiserver and make all decisions about requests. A handler is a flow: a generator
 * that yields what it waits for. The actor is a step machine, so `step` handles one input and returns effects, and
 * `flush` runs after each batch of inputs.
 *
 * Order within a step: the cache takes the changes of the store, watchers receive them, then waiting flows continue. So
 * a watch that a flow plans is attached at the revision for which it was planned.
 */

import { alignedDelayMs } from '../../src/base/aligned-timers.ts';
import { hasShortcut } from '../../src/base/shortcuts.ts';
import { admitFaultPlan } from '../../src/cluster/faults/core/plan-objects/admission.ts';
import { Cacher, contactTimer } from '../../src/control-plane/apiserver/background/cacher.ts';
import { definitionTimer } from '../../src/control-plane/apiserver/background/definitions/crd-controller.ts';
import { Liveness } from '../../src/control-plane/apiserver/background/liveness.ts';
import { makeEnvironment } from '../../src/control-plane/apiserver/background/make-environment.ts';
import { Requests } from '../../src/control-plane/apiserver/background/request-loop.ts';
import { isCacheAbandoned } from '../../src/control-plane/apiserver/objects/cache/abandoned-cache.ts';
import { StoreFeed } from '../../src/control-plane/apiserver/objects/cache/store-feed.ts';
import { bookmarkMs, storeProbeMs } from '../../src/control-plane/apiserver/objects/limits.ts';
import type { ApiServerSettings } from '../../src/control-plane/apiserver/objects/settings.ts';
import { ReconnectBackoff } from '../../src/control-plane/apiserver/objects/storage/reconnect-backoff.ts';
import type { RequestEnvironment } from '../../src/control-plane/apiserver/requests/environment.ts';
import { readinessOf } from '../../src/control-plane/apiserver/requests/handlers/health.ts';
import { Relays } from '../../src/control-plane/apiserver/requests/sessions/relays.ts';
import { Sessions } from '../../src/control-plane/apiserver/requests/sessions/sessions.ts';
import { WatchHub } from '../../src/control-plane/apiserver/requests/watches/watch-hub.ts';
import type { AuditEvent } from '../../src/kubernetes/ports/audit-port.ts';
import type { CryptoEvent } from '../../src/kubernetes/ports/crypto-port.ts';
import type { DocumentEvent } from '../../src/kubernetes/ports/document-port.ts';
import { type ExtensionEvent, isStreamEvent } from '../../src/kubernetes/ports/extensions-port.ts';
import type { WebhookEvent } from '../../src/kubernetes/ports/webhooks-port.ts';
import type { ApiServerProtocol } from '../../src/kubernetes/protocol/apiserver.ts';
import type { IncarnationContext, StepMachine } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { Exchanges } from '../../src/runtime/actor/exchanges.ts';
import { FlowRunner } from '../../src/runtime/actor/flow-runner.ts';
import type { ClockReading, Input } from '../../src/runtime/actor/input.ts';

/** The events of the ports. */
interface ApiServerEvents {
  readonly extensions: ExtensionEvent;
  readonly documents: DocumentEvent;
  readonly webhooks: WebhookEvent;
  readonly crypto: CryptoEvent;
  readonly audit: AuditEvent;
}

type ApiServerInput = Input<ApiServerProtocol, ApiServerEvents, ApiServerSettings>;

/** The response of a port to a request. */
type PortReplyInput = Exclude<ApiServerInput & { readonly type: 'io' }, { readonly port: 'extensions' | 'audit' }>;

export interface ApiServerState {
  readonly environment: RequestEnvironment;
  readonly exchanges: Exchanges;
  readonly runner: FlowRunner;
  readonly hub: WatchHub;
  readonly upkeep: Cacher;
  readonly requests: Requests;
  readonly sessions: Sessions;
  readonly backoff: ReconnectBackoff | null;
  readonly liveness: Liveness | null;
  /** The actor ends when it has replied to its calls. */
  isDraining: boolean;
}

/** How long an API server that is stopped may take to respond to its calls. */
const drainMs = 500;

export const apiServerMachine: StepMachine<ApiServerSettings, ApiServerState, ApiServerProtocol, ApiServerEvents> = {
  init,
  step,
  flush,
};

function init(settings: ApiServerSettings, context: IncarnationContext): ApiServerState {
  const { monotonicMs, wallMs, random } = context;
  const environment = makeEnvironment(settings, random, { monotonicMs, wallMs }, admitFaultPlan);
  context.exposed?.set(environment, 'apiserver');
  const exchanges = new Exchanges();
  const runner = new FlowRunner(exchanges);
  const hub = new WatchHub(environment, runner);
  const upkeep = new Cacher(environment, runner, new StoreFeed(environment, exchanges), hub);
  const requests = new Requests(environment, runner, hub, new Relays(exchanges));
  const sessions = new Sessions(environment, runner, exchanges);
  const backoff = hasShortcut(settings, 'instantReconnect') ? null : new ReconnectBackoff(environment.replicas, random);
  const liveness = hasShortcut(settings, 'lastingServer') ? null : new Liveness(environment.contact);
  return { environment, exchanges, runner, hub, upkeep, requests, sessions, backoff, liveness, isDraining: false };
}

function step(state: ApiServerState, input: ApiServerInput): readonly Effect[] {
  const { environment, exchanges, hub, upkeep, requests, sessions } = state;
  environment.stamp = { monotonicMs: input.monotonicMs, wallMs: input.wallMs };
  switch (input.type) {
    case 'started':
      return started(state);
    case 'ask':
      return asked(state, input);
    case 'tell':
      return sessions.resize(input.body.message);
    case 'cancelled':
      return [...sessions.cancel(input.request), ...requests.cancel(input.request)];
    case 'subscribed':
      if (input.body.type === 'session') return sessions.open(input.stream, input.body.request, input.credit);
      return requests.open(input.stream, input.body.request, input.credit);
    case 'credit':
      return [...requests.grant(input.stream, input.messages), ...sessions.grant(input.stream, input.messages)];
    case 'unsubscribed':
      return [...requests.close(input.stream), ...sessions.close(input.stream)];
    case 'reply':
    case 'askFailed':
    case 'item':
    case 'ended':
      return exchanges.take(input);
    case 'watched':
      environment.replicas.observe(input.path, input.status);
      state.backoff?.observe(input, input.monotonicMs);
      return upkeep.reconsider();
    case 'reconfigured':
      return reconfigured(state, input.args);
    case 'timer':
      return timer(state, input);
    case 'io':
      return onPortEvent(state, input);
    case 'stop':
      state.isDraining = true;
      return [...hub.endAll(), { type: 'timer', key: 'drain', afterMs: drainMs }];
    default:
      return [];
  }
}

function asked(state: ApiServerState, input: ApiServerInput & { readonly type: 'ask' }): readonly Effect[] {
  const { environment, requests, sessions } = state;
  const { request, body, timeoutMs } = input;
  switch (body.type) {
    case 'sendInput':
      return sessions.input(request, body.request);
    case 'call':
      return requests.call(request, body.request, timeoutMs);
    case 'collect':
      return requests.collect(request, body.request, timeoutMs);
    case 'readiness':
      return [{ type: 'reply', request, body: readinessOf(environment) }];
    case 'shutDown':
      return state.upkeep.beginShutdown((remainingMs) => ({ type: 'reply', request, body: { remainingMs } }));
    case 'recall':
      return [{ type: 'reply', request, body: environment.memory.recall(body.request) }];
  }
}

/**
 * Returns the effects that are collected during a turn: changes that waited for others, one request for the revision of
 * all reads, the frames of all watchers, and the credit for all consumed items.
 */
function flush(state: ApiServerState, stamp: ClockReading): readonly Effect[] {
  const { environment, hub, upkeep, requests, isDraining } = state;
  environment.stamp = { monotonicMs: stamp.monotonicMs, wallMs: stamp.wallMs };
  return [
    ...requests.passTurns(),
    ...requests.passBarrier(),
    ...hub.flush(),
    ...upkeep.flush(),
    ...environment.auditNotes.takeEffects(),
    ...(environment.audit?.takeCommands() ?? []),
    ...environment.signatures.takeCommands(),
    ...environment.webhookClient.takeCommands(),
    ...environment.extensions.client.takeCommands(),
    ...environment.openapiDescriptions.takeCommands(),
    ...(isDraining && requests.isIdle ? [{ type: 'stop' } as const] : []),
  ];
}

function onPortEvent(state: ApiServerState, input: ApiServerInput & { readonly type: 'io' }): readonly Effect[] {
  if (input.port === 'audit') {
    return [{ type: 'log', level: 'error', message: 'audit events are lost', fields: { cause: input.event.message } }];
  }
  if (input.port === 'extensions') {
    const { event } = input;
    if (isStreamEvent(event)) return state.requests.hear(event);
    return state.runner.signal(state.environment.extensions.client.take(event));
  }
  return state.runner.signal(responseOf(state, input));
}

/** Passes an event of a port to the part that sent the command. Returns the signal that the flow waits for. */
function responseOf({ environment }: ApiServerState, input: PortReplyInput): string {
  switch (input.port) {
    case 'documents':
      return environment.openapiDescriptions.take(input.event);
    case 'webhooks':
      return environment.webhookClient.take(input.event);
    case 'crypto':
      return environment.signatures.take(input.event);
  }
}

function started({ environment, upkeep }: ApiServerState): readonly Effect[] {
  const watches = environment.replicas.paths.map((path): Effect => ({ type: 'watch', path }));
  return [
    ...watches,
    { type: 'timer', key: 'probe', afterMs: storeProbeMs },
    { type: 'timer', key: 'bookmark', afterMs: bookmarkMs },
    ...upkeep.synchronize(),
  ];
}

/** Applies new arguments. Only the replicas and the list of API servers can change. */
function reconfigured(
  { environment, upkeep }: ApiServerState,
  { replicas, peers = [], hasOnlyLearner = false }: ApiServerSettings,
): readonly Effect[] {
  environment.peers = peers;
  const promoted = environment.hasOnlyLearner && !hasOnlyLearner ? upkeep.promoted() : [];
  const former = environment.replicas.paths;
  environment.replicas.replace(replicas);
  const added = replicas.filter((path) => !former.includes(path)).map((path): Effect => ({ type: 'watch', path }));
  const gone = former.filter((path) => !replicas.includes(path)).map((path): Effect => ({ type: 'unwatch', path }));
  return [...added, ...gone, ...promoted, ...upkeep.reconsider()];
}

function timer(state: ApiServerState, input: ApiServerInput & { readonly type: 'timer' }): readonly Effect[] {
  const { environment, runner, hub, upkeep, requests } = state;
  switch (input.key) {
    case 'probe':
      return [
        ...requests.checkContact(),
        ...(isCacheAbandoned(environment) ? hub.endAll() : []),
        ...upkeep.probe(),
        ...(state.liveness?.check(input.monotonicMs) ?? []),
      ];
    case 'drain':
      return [{ type: 'stop' }];
    case 'resync':
      return upkeep.synchronize();
    case 'follow':
      return upkeep.follow();
    case contactTimer:
      return requests.checkContact();
    case 'bootstrap':
      return upkeep.bootstrap();
    case definitionTimer:
      return upkeep.workOnDefinitions();
    case 'bookmark':
      hub.bookmark(environment.cache.revision);
      return [
        { type: 'timer', key: 'bookmark', afterMs: alignedDelayMs(bookmarkMs, input.monotonicMs) },
        ...requests.giveSigns(),
      ];
    default:
      return requests.timer(input.key) ?? upkeep.timer(input.key) ?? runner.handle(input) ?? [];
  }
}
