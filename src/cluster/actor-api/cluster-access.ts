/**
 * The Kubernetes API, the store and the locks of a spawned actor. Each connects at its first use, so an actor that only
 * exchanges messages takes little memory and no time while it is idle.
 */
import { defer, filter, ignoreElements, map, merge, type Observable, of, Subject } from 'rxjs';
import type { ActorApi } from '../../kubernetes/actor-api/actor-api.ts';
import { ApiConnection } from '../../kubernetes/informers/api-connection.ts';
import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { StoreRef } from '../../kubernetes/protocol/store.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { subscription } from '../../runtime/actor/messages.ts';
import { askOutcome, sleep } from '../../runtime/spawned/actor-messenger.ts';
import { markCallSite, traced } from '../../runtime/spawned/call-sites.ts';
import type { OpenServices, ServicesHost } from '../../runtime/spawned/services.ts';
import type { SpawnedArgs } from '../../runtime/spawned/spawned-args.ts';
import type { StoreReply } from '../../store/replica/store-request.ts';
import { builtInRequestProblem } from './built-in-requests.ts';
import type { ContextServices } from './context-services.ts';
import { ActorLocks } from './locks.ts';
import { StoreClient } from './store/store-client.ts';
import type { StoreClock, StoreConnection } from './store/store-connection.ts';

export const noApiServer =
  'this cluster has no API server: start it without kubernetes: false, or add apiserver to the parts of a master';

/** How many items of a store watch can be on their way. */
const watchCredit = 256;

export interface ClusterArgs extends SpawnedArgs {
  /** Paths of API servers, the preferred ones first. */
  readonly apiServers: readonly ApiServerRef[];
  readonly replicas: readonly StoreRef[];
}

export const openClusterAccess: OpenServices = (context, host) => {
  const access = new ClusterAccess(context as StreamContext<ClusterArgs>, host);
  const members: ContextServices = {
    get api() {
      return access.api;
    },
    get store() {
      return access.store;
    },
    leads$: (name) => traced(() => access.locks.leads$(name)),
    leadership$: (name) => traced(() => access.locks.leadership$(name)),
    lock$: (name) => traced(() => access.locks.lock$(name)),
  };
  return { members, requestProblem: builtInRequestProblem, release$: () => access.release$() };
};

class ClusterAccess {
  readonly #context: StreamContext<ClusterArgs>;
  readonly #host: ServicesHost;
  #stop$: Subject<void> | undefined;
  #connection: ApiConnection | undefined;
  #locks: ActorLocks | undefined;
  #api: ActorApi | undefined;
  #store: StoreClient | undefined;

  constructor(context: StreamContext<ClusterArgs>, host: ServicesHost) {
    // The random numbers of the actor must not depend on when it first uses the cluster.
    this.#context = { ...context, random: context.random.fork('cluster') };
    this.#host = host;
  }

  get locks(): ActorLocks {
    if (this.#locks !== undefined) return this.#locks;
    this.#stop$ = new Subject();
    this.#locks = new ActorLocks(() => this.#connected(), this.#context, this.#stop$);
    this.#host.keep(this.#locks.upkeep$);
    return this.#locks;
  }

  get api(): ActorApi {
    this.#api ??= this.locks.api();
    return this.#api;
  }

  get store(): StoreClient {
    if (this.#store !== undefined) return this.#store;
    let replicas: readonly StoreRef[] = [];
    this.#host.keep(this.#context.args$.pipe(map((args) => (replicas = args.replicas))));
    this.#store = new StoreClient(storeConnection(this.#context), storeClock(this.#context), () => replicas);
    return this.#store;
  }

  /** Gives up all locks and leaderships, so that others can take over at once. Emits when that is done. */
  release$(): Observable<unknown> {
    if (this.#locks === undefined) return of(null);
    return merge(this.#locks.released$, defer(() => of(this.#stop$?.next())).pipe(ignoreElements()));
  }

  #connected(): ApiConnection {
    this.#connection ??= this.#connect();
    if (this.#connection.hasServers) return this.#connection;
    // An actor that tries again after each error would otherwise fail in silence.
    this.#host.emit({ type: 'log', level: 'error', message: noApiServer, fields: {} });
    throw new Error(noApiServer);
  }

  #connect(): ApiConnection {
    const { self, args$ } = this.#context;
    const servers$ = args$.pipe(
      map(({ apiServers }) => apiServers),
      filter(({ length }) => length > 0),
    );
    const credentials = {
      type: 'component',
      user: `threemaster:actor:${self.path}`,
      groups: ['system:masters'],
    } as const;
    const connection = new ApiConnection(
      { servers$, credentials, userAgent: `threemaster-actor/${self.path}` },
      this.#context,
    );
    this.#host.keep(connection.upkeep$);
    return connection;
  }
}

function storeConnection(context: StreamContext): StoreConnection {
  return {
    isClosed: false,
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
