/**
 * The gateway actor. It serves HTTPS for one master: it passes requests on to the API server and returns the responses.
 * To clients, the two are one process, so the gateway refuses connections while its API server is down.
 */

import type { Random } from '../../src/base/random.ts';
import type { GatewayArgs } from '../../src/cluster/actor-args/gateway.ts';
import { errorResponse } from '../../src/control-plane/apiserver/objects/calls/handler-result.ts';
import { bodyBytesMax } from '../../src/control-plane/apiserver/objects/limits.ts';
import type { StatusError } from '../../src/kubernetes/api/status.ts';
import { requestEntityTooLarge, serviceUnavailable } from '../../src/kubernetes/api/status-errors.ts';
import type { ListenerEvent } from '../../src/kubernetes/ports/listener-port.ts';
import type { GatewayAddress, GatewayProtocol, ListenFailure } from '../../src/kubernetes/protocol/gateway.ts';
import type { IncarnationContext, StepMachine } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { Exchanges } from '../../src/runtime/actor/exchanges.ts';
import type { Input } from '../../src/runtime/actor/input.ts';
import { budgetTimer, ReplyBudget } from '../../src/runtime/actor/reply-budget.ts';
import { BorrowedPort } from './borrowed-port.ts';
import { Connections } from './connections.ts';
import { http, respond } from './listener-effects.ts';
import { Requests } from './requests.ts';

interface GatewayState {
  readonly args: GatewayArgs;
  readonly random: Random;
  address: GatewayAddress | ListenFailure | null;
  listener: 'opening' | 'open' | 'closed' | 'draining';
  isServerDown: boolean;
  /** Requests for the gateway's address that arrived before the address was known. */
  readonly waiting: number[];
  readonly exchanges: Exchanges;
  readonly budget: ReplyBudget;
  readonly requests: Requests;
  readonly connections: Connections;
  readonly borrowed: BorrowedPort;
}

/** The events of the ports. */
interface GatewayEvents {
  readonly http: ListenerEvent;
}

type GatewayInput = Input<GatewayProtocol, GatewayEvents, GatewayArgs>;

const listenRetryMs = 1_000;

export const gatewayMachine: StepMachine<GatewayArgs, GatewayState, GatewayProtocol, GatewayEvents> = { init, step };

function init(args: GatewayArgs, { self, random }: IncarnationContext): GatewayState {
  const exchanges = new Exchanges();
  const budget = new ReplyBudget((exchange) => http({ type: 'abort', exchange }));
  return {
    args,
    random,
    address: null,
    listener: 'opening',
    isServerDown: false,
    waiting: [],
    exchanges,
    budget,
    requests: new Requests(args.apiServer, exchanges, budget),
    connections: new Connections(args.apiServer, `${self.path}/${self.incarnation}/`, exchanges, budget),
    borrowed: new BorrowedPort([self.path, args.apiServer]),
  };
}

function step(state: GatewayState, input: GatewayInput): readonly Effect[] {
  switch (input.type) {
    case 'started':
      return [listen(state), { type: 'watch', path: state.args.apiServer }];
    case 'watched':
      if (input.path !== state.args.apiServer)
        return input.status === 'terminated' && state.listener !== 'draining' ? state.borrowed.lenderEnded() : [];
      if (input.status !== 'unresponsive') state.isServerDown = input.status === 'terminated';
      return followServer(state);
    case 'timer':
      return input.key === budgetTimer ? state.budget.check() : followServer(state);
    case 'io':
      return onListener(state, input.event);
    case 'ask':
      return onAsk(state, input);
    case 'reply':
    case 'askFailed':
    case 'item':
    case 'ended':
      return state.exchanges.take(input);
    case 'stop':
      if (state.listener === 'closed') return [{ type: 'stop' }];
      state.listener = 'draining';
      // As in kube-apiserver, calls are still answered, and watches are ended. Their clients continue at another
      // master.
      return [...state.requests.endStreams(), ...state.connections.endStreams(), http({ type: 'drain' })];
    default:
      return [];
  }
}

function onAsk(state: GatewayState, { request, body }: GatewayInput & { readonly type: 'ask' }): readonly Effect[] {
  switch (body.type) {
    case 'borrow':
      if (state.listener !== 'open') return [{ type: 'reply', request, body: false }];
      return state.borrowed.borrow(request, body.request);
    case 'giveBack':
      return state.borrowed.giveBack(request);
    case 'address':
      if (state.address !== null) return [{ type: 'reply', request, body: state.address }];
      state.waiting.push(request);
      return [];
  }
}

/** Keeps the port that the gateway had before. */
function listen({ args, address }: GatewayState): Effect {
  const { host, certificate, key, authority } = args;
  const { port } = address === null || 'failure' in address ? args : address;
  return http({ type: 'listen', host, port, certificate, key, authority, bodyBytesMax });
}

/** Closes the listener when the API server has ended, and opens it when the API server runs again. */
function followServer(state: GatewayState): readonly Effect[] {
  if (state.listener !== (state.isServerDown ? 'open' : 'closed')) return [];
  state.listener = state.isServerDown ? 'closed' : 'opening';
  return [state.isServerDown ? http({ type: 'unlisten' }) : listen(state)];
}

/**
 * Another program may have taken the port while the API server was down. Clients know that port, so it is tried again.
 */
function failedToListen(state: GatewayState, failure: string): readonly Effect[] {
  if (state.address === null || 'failure' in state.address) return publishAddress(state, { failure });
  if (state.listener === 'opening') state.listener = 'closed';
  return [{ type: 'timer', key: 'listen', afterMs: listenRetryMs }];
}

function mayGoAway({ args: { goawayChance = 0 }, random }: GatewayState, exchange: number): readonly Effect[] {
  return goawayChance > 0 && random.chance(goawayChance) ? [http({ type: 'goaway', exchange })] : [];
}

function onListener(state: GatewayState, event: ListenerEvent): readonly Effect[] {
  const { budget, requests, connections } = state;
  switch (event.type) {
    case 'listening':
      if (state.listener === 'opening') state.listener = 'open';
      return [...publishAddress(state, { host: event.host, port: event.port }), ...followServer(state)];
    case 'failed':
      return [
        { type: 'log', level: 'error', message: 'the gateway cannot listen', fields: { error: event.message } },
        ...failedToListen(state, event.message),
      ];
    case 'borrowed':
      return state.borrowed.borrowed(event.isListening);
    case 'givenBack':
      return state.borrowed.givenBack();
    case 'request':
      budget.opened(event.exchange, event.connection);
      return [...mayGoAway(state, event.exchange), ...requests.open(event.exchange, event.request)];
    case 'upgrade':
      budget.opened(event.exchange, event.connection);
      return connections.open(event.exchange, event.request);
    case 'forward':
      return connections.forward(event.exchange, event.request);
    case 'unreached':
      return [respond(event.exchange, errorResponse(unreached(event.message)))];
    case 'received':
      return connections.received(event.exchange, event.bytes);
    case 'tooLarge':
      return [respond(event.exchange, errorResponse(requestEntityTooLarge(`limit is ${bodyBytesMax}`)))];
    case 'written':
      return [...connections.written(event.exchange), ...requests.written(event.exchange)];
    case 'progressed':
      budget.progressed(event.exchange);
      return [];
    case 'drained':
      return [{ type: 'stop' }];
    case 'closed':
      return [
        ...budget.closed(event.exchange),
        ...connections.closed(event.exchange),
        ...requests.closed(event.exchange),
      ];
  }
}

/** Responds to the waiting requests for the gateway's address. */
function publishAddress(state: GatewayState, address: GatewayAddress | ListenFailure): readonly Effect[] {
  state.address = address;
  return state.waiting.splice(0).map((request) => ({ type: 'reply', request, body: address }));
}

function unreached(message: string): StatusError {
  return serviceUnavailable(`error trying to reach service: ${message}`);
}
