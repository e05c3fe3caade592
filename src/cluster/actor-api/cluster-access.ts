/**
 * Gives a spawned actor (an actor of user code) its clients for the Kubernetes API and the store, and its locks and
 * elections. Each client connects at its first use, so an actor that only exchanges messages takes little memory and no
 * time while it is idle.
 */
import { filter, map, type Observable } from 'rxjs';
import { ActorApi } from '../../kubernetes/actor-api/actor-api.ts';
import { ApiConnection } from '../../kubernetes/informers/api-connection.ts';
import type { ApiServerRef, Fence } from '../../kubernetes/protocol/apiserver.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { traced } from '../../runtime/spawned/call-sites.ts';
import type { OpenServices, ServicesHost } from '../../runtime/spawned/services.ts';
import type { SpawnedArgs } from '../../runtime/spawned/spawned-args.ts';
import type { ActorHold } from '../../store/client/actor-locks.ts';
import { StoreAccess, type StoreAccessArgs } from '../../store/client/store-access.ts';
import { isBuiltIn } from '../topology/core/built-in-paths.ts';
import { builtInRequestProblem } from './built-in-requests.ts';
import type { ActorLockHandle, ContextServices } from './context-services.ts';

export const noApiServer =
  'this cluster has no API server: start it without kubernetes: false, or add apiserver to the parts of a master';

export interface ClusterArgs extends SpawnedArgs, StoreAccessArgs {
  /** Paths of API servers, the preferred ones first. */
  readonly apiServers: readonly ApiServerRef[];
}

export const openClusterAccess: OpenServices = (context, host) => {
  const access = new ClusterAccess(context as StreamContext<ClusterArgs>, host);
  const members: ContextServices = {
    get api() {
      return access.api;
    },
    get store() {
      return access.stored.store;
    },
    leadership$: (name, options) =>
      traced(() => access.withApi$(access.stored.locks.leadership$(name, withoutIndex(options)))),
    lock$: (name, options) => traced(() => access.withApi$(access.stored.locks.lock$(name, withoutIndex(options)))),
  };
  return { members, isBuiltIn, requestProblem: builtInRequestProblem, release$: () => access.stored.release$() };
};

class ClusterAccess {
  readonly stored: StoreAccess;
  readonly #context: StreamContext<ClusterArgs>;
  readonly #host: ServicesHost;
  #connection: ApiConnection | undefined;
  #api: ActorApi | undefined;

  constructor(context: StreamContext<ClusterArgs>, host: ServicesHost) {
    // The random numbers of the actor must not depend on when it first uses the cluster.
    this.#context = { ...context, random: context.random.fork('cluster') };
    this.#host = host;
    this.stored = new StoreAccess(this.#context, host);
  }

  /** The API whose writes are not fenced. */
  get api(): ActorApi {
    this.#api ??= this.#apiWith(null);
    return this.#api;
  }

  withApi$(holds$: Observable<ActorHold | null>): Observable<ActorLockHandle | null> {
    return holds$.pipe(map((hold) => hold && { api: this.#apiWith(hold.fence), ...hold }));
  }

  #apiWith(fence: Fence | null): ActorApi {
    const refused = (refusedFence: Fence): void => this.stored.locks.refuse(refusedFence);
    return new ActorApi(() => this.#connected(), this.#context, { fence, refused });
  }

  #connected(): ApiConnection {
    this.#connection ??= this.#connect();
    if (this.#connection.hasServers) return this.#connection;
    // The error is also logged, because an actor that retries after each error would otherwise fail silently.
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

/** Ignores a number in place of the options, because `mergeMap(lock$)` passes an index as the second argument. */
function withoutIndex<Options>(options: Options | number): Options | undefined {
  return typeof options === 'number' ? undefined : options;
}
