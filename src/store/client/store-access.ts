/**
 * Gives an actor that the user has spawned its access to the store and to locks. Each of the two connects when it is
 * first used.
 */

import { defer, ignoreElements, map, merge, NEVER, type Observable, of, Subject } from 'rxjs';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { subscription } from '../../runtime/actor/messages.ts';
import { askOutcome, sleep } from '../../runtime/spawned/actor-messenger.ts';
import { markCallSite } from '../../runtime/spawned/call-sites.ts';
import type { ServicesHost } from '../../runtime/spawned/services.ts';
import { holdMessage } from '../coordination/hold-report.ts';
import type { StoreRef } from '../protocol/store.ts';
import type { Fence } from '../replica/recipes/election.ts';
import type { StoreReply } from '../replica/store-request.ts';
import { ActorLocks, type ActorLocksArgs } from './actor-locks.ts';
import { StoreClient } from './store-client.ts';
import type { StoreClock, StoreConnection } from './store-connection.ts';
import { lockLost } from './store-request-error.ts';

/** How many items of a store watch can be on their way. */
const watchCredit = 256;

export interface StoreAccessArgs extends ActorLocksArgs {
  readonly replicas: readonly StoreRef[];
}

export class StoreAccess {
  readonly #context: StreamContext<StoreAccessArgs>;
  readonly #host: ServicesHost;
  #stop$: Subject<void> | undefined;
  #locks: ActorLocks | undefined;
  #store: StoreClient | undefined;
  #replicas: readonly StoreRef[] = [];

  constructor(context: StreamContext<StoreAccessArgs>, host: ServicesHost) {
    this.#context = context;
    this.#host = host;
  }

  get locks(): ActorLocks {
    if (this.#locks !== undefined) return this.#locks;
    this.#stop$ = new Subject();
    this.#locks = new ActorLocks(this.store, this.#context, this.#stop$, (fields) =>
      this.#host.emit({ type: 'log', level: 'debug', message: holdMessage, fields }),
    );
    this.#host.keep(this.#locks.upkeep$);
    return this.#locks;
  }

  get store(): StoreClient {
    if (this.#store !== undefined) return this.#store;
    this.#host.keep(this.#context.args$.pipe(map((args) => (this.#replicas = args.replicas))));
    this.#store = new StoreClient(...this.#clientArguments());
    return this.#store;
  }

  /** Returns a client whose `put`, `update`, `delete` and `transaction` carry a fence. See `fencedWrites`. */
  fencedStore(fence: Fence, title: string, onRefused: () => void): StoreClient {
    const { store } = this;
    const transaction: StoreClient['transaction'] = async (unfenced, options) => {
      const reply = await store.fencedTransaction(fence, unfenced, undefined, options);
      if (reply !== null) return reply;
      onRefused();
      throw lockLost(title);
    };
    // The other writes call `transaction`.
    return Object.assign(new StoreClient(...this.#clientArguments()), { transaction });
  }

  #clientArguments(): ConstructorParameters<typeof StoreClient> {
    const context = this.#context;
    return [storeConnection(context), storeClock(context), () => this.#replicas, context.host?.fullDisks];
  }

  /** Gives up all locks and leaderships, so that others can take over at once. Emits when that is done. */
  release$(): Observable<unknown> {
    if (this.#locks === undefined) return of(null);
    return merge(this.#locks.released$, defer(() => of(this.#stop$?.next())).pipe(ignoreElements()));
  }
}

function storeConnection(context: StreamContext): StoreConnection {
  return {
    closed$: NEVER,
    ask: (to, { type, request }, timeoutMs) =>
      askOutcome<StoreReply>(context, { to, body: markCallSite({ type, request }), timeoutMs }),
    stream: (to, { type, request }) => context.stream$(subscription(to, type, request, watchCredit)),
  };
}

function storeClock({ scheduler }: StreamContext): StoreClock {
  return {
    monotonicMs: () => scheduler.now(),
    sleep: (durationMs) => sleep(scheduler, durationMs),
    after(delayMs, run) {
      const action = scheduler.schedule(run, delayMs);
      return () => action.unsubscribe();
    },
    drive: (promise) => promise,
    observable: (source$) => source$,
  };
}
