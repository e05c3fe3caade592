/**
 * The open gRPC streams of the clients of etcd's API. Some clients ask to be disconnected when this master knows no
 * leader for a while, so that they can continue at another one. Without that they would wait for events that cannot
 * reach this master.
 */
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { GrpcEvent } from '../../src/runtime/ports/grpc-port.ts';
import { type EtcdFailure, failures } from '../../src/store/etcd/failure.ts';
import type { AccessControl, Caller } from './access-control.ts';
import { finish } from './grpc-effects.ts';
import { KeepAliveCall } from './keep-alive-call.ts';
import { ObserveCall } from './observe-call.ts';
import { SnapshotCall, snapshotMethod } from './snapshot-call.ts';
import type { StoreAccess } from './store-access.ts';
import type { StoreView } from './store-view.ts';
import type { StreamCall, StreamCheck } from './stream-call.ts';
import { WatchCall } from './watch-call.ts';

type OpenedEvent = Extract<GrpcEvent, { readonly type: 'opened' }>;

type Maker = (call: number, view: StoreView, check: StreamCheck, store: StoreAccess) => StreamCall;

const makers: Readonly<Record<string, Maker>> = {
  '/etcdserverpb.Watch/Watch': (call, view, check) => new WatchCall(call, view, check),
  '/etcdserverpb.Lease/LeaseKeepAlive': (call, view) => new KeepAliveCall(call, view),
  '/v3electionpb.Election/Observe': (call, view, check) => new ObserveCall(call, view, check),
  [snapshotMethod]: (call, _view, check, store) => new SnapshotCall(call, store, check),
};

/** The paths of the methods in gRPC. */
export const streamMethods: readonly string[] = Object.keys(makers);

/** Three election timeouts of etcd. */
const leaderlessMs = 3_000;
export const leaderlessTimer = 'leaderless';

export class Streams {
  readonly #store: StoreAccess;
  readonly #access: AccessControl;
  readonly #open = new Map<number, StreamCall>();
  /** The streams of clients that want to be disconnected if there is no leader. */
  readonly #dependent = new Set<number>();
  /** `lost` if there has been no leader for a while. Until then, a new stream can wait for the next one. */
  #leader: 'known' | 'awaited' | 'lost' = 'known';

  constructor(store: StoreAccess, access: AccessControl) {
    this.#store = store;
    this.#access = access;
  }

  opened({ call, method, requiresLeader }: OpenedEvent, caller: Caller): readonly Effect[] {
    const refusal = caller.view.refusalOf(method);
    if (refusal !== null) return [finish(call, refusal)];
    if (requiresLeader && this.#leader === 'lost') return [finish(call, failures.noLeader)];
    const make = makers[method];
    if (make === undefined) return [];
    const check: StreamCheck = (needs, then) =>
      this.#access.check(caller, needs, (refusal) => (this.#open.has(call) ? then(refusal) : []));
    this.#open.set(call, make(call, caller.view, check, this.#store));
    if (requiresLeader) this.#dependent.add(call);
    return [];
  }

  /** Returns the stream; undefined if it has ended. */
  get(call: number): StreamCall | undefined {
    return this.#open.get(call);
  }

  closed(call: number): readonly Effect[] {
    const stream = this.#open.get(call);
    this.#open.delete(call);
    this.#dependent.delete(call);
    return stream?.closed() ?? [];
  }

  endAll(why: EtcdFailure): readonly Effect[] {
    return [...this.#open.keys()].map((call) => finish(call, why));
  }

  leaderChanged(): readonly Effect[] {
    if (this.#store.leader !== null) {
      this.#leader = 'known';
      return [{ type: 'cancelTimer', key: leaderlessTimer }];
    }
    // Each failed election is a change, and must not restart the timer.
    if (this.#leader !== 'known') return [];
    this.#leader = 'awaited';
    return [{ type: 'timer', key: leaderlessTimer, afterMs: leaderlessMs }];
  }

  /** Ends the streams that require a leader. */
  leaderless(): readonly Effect[] {
    this.#leader = 'lost';
    return [...this.#dependent].map((call) => finish(call, failures.noLeader));
  }
}
