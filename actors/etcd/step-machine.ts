/**
 * The actor that serves etcd's v3 API for one master. It translates calls into requests to the replica of the store on
 * the same master, as in etcd, where each member responds for itself. To clients, the two are one process, so the port
 * refuses connections while the replica is down.
 */
import type { WallMs } from '../../src/base/brand.ts';
import { adminGroup, etcdPodUser } from '../../src/base/etcd-service.ts';
import { fnv1a } from '../../src/base/hash.ts';
import type { EtcdArgs } from '../../src/cluster/actor-args/etcd.ts';
import type { PasswordEvent } from '../../src/kubernetes/ports/password-port.ts';
import type { EtcdProtocol } from '../../src/kubernetes/protocol/etcd.ts';
import type { GatewayAddress, ListenFailure } from '../../src/kubernetes/protocol/gateway.ts';
import type { StepMachine } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Input } from '../../src/runtime/actor/input.ts';
import { budgetTimer } from '../../src/runtime/actor/reply-budget.ts';
import type { GrpcEvent } from '../../src/runtime/ports/grpc-port.ts';
import { type Need, needsOf, needsOfMethod, reads } from '../../src/store/etcd/auth/permission.ts';
import { callMethods, isForLearners, readCall } from '../../src/store/etcd/calls.ts';
import { isMessage } from '../../src/store/etcd/codec.ts';
import { type Contest, contests, isConcurrency, relayed } from '../../src/store/etcd/concurrency.ts';
import { type EtcdFailure, failures } from '../../src/store/etcd/failure.ts';
import { memberChangeMethods } from '../../src/store/etcd/member-changes.ts';
import { type PageStep, readPage } from '../../src/store/etcd/pages.ts';
import type { StoreCall } from '../../src/store/etcd/store-call.ts';
import { prefixRange } from '../../src/store/mvcc/key-range.ts';
import { type LeaseId, noLease } from '../../src/store/mvcc/key-value.ts';
import { requestBytesMax } from '../../src/store/replica/limits.ts';
import { AccessControl, authMethods, type Caller } from './access-control.ts';
import { finish, grpc } from './grpc-effects.ts';
import { MemberCalls } from './member-calls.ts';
import { LeaderMoves, moveLeaderMethod, transferTimer } from './move-leader.ts';
import { authStoreTimer } from './shared-auth-store.ts';
import { snapshotMethod } from './snapshot-call.ts';
import { StoreAccess } from './store-access.ts';
import { StoreView } from './store-view.ts';
import { leaderlessTimer, Streams, streamMethods } from './streams.ts';
import { Waiters } from './waiters.ts';

type CalledEvent = Extract<GrpcEvent, { readonly type: 'called' }>;

interface EtcdState {
  readonly args: EtcdArgs;
  readonly store: StoreAccess;
  address: GatewayAddress | ListenFailure | null;
  /** The port at which the server tries to listen; 0 selects a free one. */
  port: number;
  listener: 'opening' | 'open' | 'closed' | 'draining';
  isStoreDown: boolean;
  /** Requests for the address that arrived before it was known. */
  readonly waiting: number[];
  readonly streams: Streams;
  readonly moves: LeaderMoves;
  readonly members: MemberCalls;
  readonly contenders: Waiters;
  readonly access: AccessControl;
  /** Calls whose permissions are being checked. */
  readonly checked: Set<number>;
}

/** The events of the ports. */
interface EtcdEvents {
  readonly grpcServer: GrpcEvent;
  readonly passwords: PasswordEvent;
}

type EtcdInput = Input<EtcdProtocol, EtcdEvents, EtcdArgs>;

/** Other client certificates of the cluster are not admitted. */
const groups = [adminGroup, etcdPodUser.group];
/** Methods that need more than requests to this master's replica. */
const ownMethods = [moveLeaderMethod, ...memberChangeMethods];
/** Bytes of a request in addition to its keys and values, as in etcd. */
const overheadBytes = 512 * 1024;

export const etcdMachine: StepMachine<EtcdArgs, EtcdState, EtcdProtocol, EtcdEvents> = { init, step };

function init(args: EtcdArgs): EtcdState {
  const store = new StoreAccess(args, fnv1a(args.clusterId));
  // Tokens are signed with the TLS key, which all masters share, so that a token is valid at every master.
  const access = new AccessControl(store, args.key);
  return {
    args,
    port: args.port,
    listener: 'opening',
    isStoreDown: false,
    store,
    address: null,
    waiting: [],
    access,
    checked: new Set(),
    streams: new Streams(store, access),
    moves: new LeaderMoves(store),
    members: new MemberCalls(store, args.masters),
    contenders: new Waiters(),
  };
}

function step(state: EtcdState, input: EtcdInput): readonly Effect[] {
  switch (input.type) {
    case 'started':
      return [follow(state), state.access.authStore.follow(), listen(state), { type: 'watch', path: state.args.store }];
    case 'watched':
      if (input.status !== 'unresponsive') state.isStoreDown = input.status === 'terminated';
      return followStore(state);
    case 'io':
      if (input.port === 'passwords') return state.access.passwordEvent(input.event);
      return onGrpcEvent(state, input.event, input.wallMs);
    case 'reply':
    case 'askFailed':
    case 'item':
    case 'ended':
      return state.store.exchanges.take(input);
    case 'timer':
      return onTimer(state, input.key);
    case 'ask':
      if (state.address !== null) return [{ type: 'reply', request: input.request, body: state.address }];
      state.waiting.push(input.request);
      return [];
    case 'reconfigured':
      state.store.membersChanged(input.args);
      return [];
    case 'stop':
      if (state.listener === 'closed') return [{ type: 'stop' }];
      state.listener = 'draining';
      // Clients that wait for something continue at another master.
      return [
        ...state.streams.endAll(failures.stopped),
        ...state.contenders.endAll(failures.stopped),
        ...state.members.endAll(),
        grpc({ type: 'drain' }),
      ];
    default:
      return [];
  }
}

/** Handles a timer. */
function onTimer(state: EtcdState, key: string): readonly Effect[] {
  if (key === leaderlessTimer) return state.streams.leaderless();
  if (key === budgetTimer) return state.store.budget.check();
  if (key === authStoreTimer) return [state.access.authStore.follow()];
  return key === transferTimer ? state.moves.timedOut() : [follow(state)];
}

function follow({ store, streams, moves }: EtcdState): Effect {
  return store.follow(() => [...streams.leaderChanged(), ...moves.leaderChanged()]);
}

/** Closes the port when the replica has ended, and opens it when the replica runs again. */
function followStore(state: EtcdState): readonly Effect[] {
  if (state.listener !== (state.isStoreDown ? 'open' : 'closed')) return [];
  state.listener = state.isStoreDown ? 'closed' : 'opening';
  return [state.isStoreDown ? grpc({ type: 'unlisten' }) : listen(state)];
}

function listen({ port, args: { host, certificate, key, authority } }: EtcdState): Effect {
  return grpc({
    type: 'listen',
    host,
    port,
    certificate,
    key,
    authority,
    groups,
    messageBytesMax: requestBytesMax + overheadBytes,
    calls: [...callMethods, ...authMethods, ...ownMethods],
    streams: streamMethods,
    waits: Object.keys(contests),
  });
}

function onGrpcEvent(state: EtcdState, event: GrpcEvent, atMs: WallMs): readonly Effect[] {
  switch (event.type) {
    case 'listening':
      state.port = event.port;
      if (state.listener === 'opening') state.listener = 'open';
      return [...publishAddress(state, { host: event.host, port: event.port }), ...followStore(state)];
    case 'failed':
      return listenElsewhere(state, event.message);
    case 'called':
      state.store.budget.opened(event.call, event.connection);
      return called(state, event, callerOf(state, event, atMs));
    case 'opened':
      state.store.budget.opened(event.call, event.connection);
      if (state.store.isLearner && event.method !== snapshotMethod) return [finish(event.call, failures.notForLearner)];
      return state.streams.opened(event, callerOf(state, event, atMs));
    case 'requested':
      return servePage(state.store, event.request, readPage(event.method, event.target, state.store.isLearner));
    case 'received':
      return state.streams.get(event.call)?.received(event.bytes) ?? [];
    case 'written':
      return state.streams.get(event.call)?.written() ?? [];
    case 'progressed':
      state.store.budget.progressed(event.call);
      return [];
    case 'finished':
      return state.streams.get(event.call)?.finished() ?? [];
    case 'closed':
      state.checked.delete(event.call);
      state.members.closed(event.call);
      return [
        ...state.store.budget.closed(event.call),
        ...state.streams.closed(event.call),
        ...state.contenders.closed(event.call),
      ];
    case 'drained':
      return [{ type: 'stop' }];
  }
}

function callerOf(
  { store }: EtcdState,
  { call, credentials }: Pick<CalledEvent, 'call' | 'credentials'>,
  atMs: WallMs,
): Caller {
  return { atMs, view: new StoreView(store, call, credentials), ...credentials };
}

function servePage(store: StoreAccess, request: number, page: PageStep): readonly Effect[] {
  if ('text' in page) return [grpc({ type: 'respond', request, ...page })];
  return [store.ask(page.request, (reply) => servePage(store, request, page.next(reply)))];
}

/** Another program may use the port of an earlier start. Then the server listens at a free one. */
function listenElsewhere(state: EtcdState, error: string): readonly Effect[] {
  const { port } = state;
  if (port === 0) {
    const message = "etcd's API cannot be served";
    return [{ type: 'log', level: 'error', message, fields: { error } }, ...publishAddress(state, { failure: error })];
  }
  state.port = 0;
  const message = "the port of etcd's API is taken: it is served at another one";
  return [{ type: 'log', level: 'warn', message, fields: { port, error } }, listen(state)];
}

function called(state: EtcdState, event: CalledEvent, caller: Caller): readonly Effect[] {
  const { call, method, bytes } = event;
  const forbidden = caller.view.refusalOf(method);
  if (forbidden !== null) return [finish(call, forbidden)];
  if (!isMessage(bytes)) return [finish(call, failures.malformed)];
  if (state.store.isLearner && !isForLearners(method, bytes)) return [finish(call, failures.notForLearner)];
  if (event.requiresLeader && state.store.leader === null) return [finish(call, failures.noLeader)];
  if (authMethods.includes(method)) return state.access.called(event, caller);
  const read = ownMethods.includes(method) ? null : readCall(method, bytes);
  const end = (response: Uint8Array | EtcdFailure): readonly Effect[] => [
    ...(response instanceof Uint8Array ? state.store.budget.sending(call, response.length) : []),
    finish(call, isConcurrency(method) ? relayed(response) : response),
  ];
  if (read !== null && 'code' in read) return end(read);
  const needs = [...needsOfMethod(method), ...(read === null ? [] : needsOfCall(read))];
  state.checked.add(call);
  return state.access.check(caller, needs, (refusal) => {
    if (!state.checked.delete(call)) return [];
    if (refusal !== null) return end(refusal);
    if (method === moveLeaderMethod) return state.moves.called(call, bytes);
    if (read === null) return state.members.called(call, method, bytes);
    if ('join' in read) return state.contenders.called(call, read, caller.view);
    return caller.view.carryOut(read, end);
  });
}

function needsOfCall(read: StoreCall | Contest): readonly Need[] {
  if ('request' in read) return needsOf(read.request);
  // Without a lease, the contender's key is not known yet, and can be any key of the queue.
  const range = prefixRange(`${read.name}/`);
  if (read.lease === noLease) return [reads(range), { type: 'range', access: 'write', range }];
  return needsOf({ type: 'transaction', transaction: read.join(read.lease as LeaseId) });
}

/** Responds to all requests for the address. */
function publishAddress(state: EtcdState, address: GatewayAddress | ListenFailure): readonly Effect[] {
  state.address = address;
  return state.waiting.splice(0).map((request) => ({ type: 'reply', request, body: address }));
}
