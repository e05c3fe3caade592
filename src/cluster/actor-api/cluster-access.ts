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
import type { Services, ServicesHost } from '../../runtime/spawned/services.ts';
import type { SpawnedArgs } from '../../runtime/spawned/spawned-args.ts';
import type { ActorHold } from '../../store/client/actor-locks.ts';
import { StoreAccess } from '../../store/client/store-access.ts';
import { isBuiltIn } from '../topology/core/built-in-paths.ts';
import { builtInRequestProblem } from './built-in-requests.ts';
import type { ActorLockHandle, ContextServices } from './context-services.ts';
import type { ControllerGate } from './controllers/controller-gate.ts';
import { type ControllerServices, controllerRunner } from './controllers/define-controller.ts';
import { type ActorParts, type ReplicaArgs, runController } from './controllers/run-controller.ts';

export const noApiServer =
  'this cluster has no API server: start it without kubernetes: false, or add apiserver to the parts of a master';

export interface ClusterArgs extends SpawnedArgs, ReplicaArgs {
  /** Paths of API servers, the preferred ones first. */
  readonly apiServers: readonly ApiServerRef[];
}

/** `gate` is the lab's, if the actor is a controller under test. */
export function openClusterAccess(
  context: StreamContext<SpawnedArgs>,
  host: ServicesHost,
  gate?: ControllerGate,
): Services {
  const access = new ClusterAccess(context as StreamContext<ClusterArgs>, host);
  const members: ContextServices & ControllerServices = {
    get api() {
      return access.api;
    },
    get store() {
      return access.stored.store;
    },
    leadership$: (name, options) =>
      traced(() => access.withApi$(access.stored.locks.leadership$(name, withoutIndex(options)))),
    lock$: (name, options) => traced(() => access.withApi$(access.stored.locks.lock$(name, withoutIndex(options)))),
    [controllerRunner]: (options, actor) => runController(options, actor, { gate, ...access.controllerParts() }),
  };
  return { members, isBuiltIn, requestProblem: builtInRequestProblem, release$: () => access.stored.release$() };
}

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

  /** Throws if the cluster has no API server. */
  controllerParts(): Omit<ActorParts, 'gate'> {
    if (this.#context.args.apiServers.length === 0) throw new Error(noApiServer);
    return { context: this.#context, host: this.#host, servers$: this.#servers$(), stored: this.stored };
  }

  #servers$(): Observable<readonly ApiServerRef[]> {
    return this.#context.args$.pipe(
      map(({ apiServers }) => apiServers),
      filter(({ length }) => length > 0),
    );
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
    const { self } = this.#context;
    const servers$ = this.#servers$();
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
