/**
 * Watches Services and EndpointSlices for a proxy, and turns them into routes from Service addresses to endpoints. The
 * watches run while there is a subscription.
 */
import {
  defer,
  distinctUntilChanged,
  EMPTY,
  filter,
  ignoreElements,
  map,
  merge,
  type Observable,
  of,
  share,
  tap,
} from 'rxjs';
import { equalJson } from '../../src/kubernetes/api/json/json.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import type { Informer } from '../../src/kubernetes/informers/informer.ts';
import { eachOf } from '../../src/kubernetes/informers/operators.ts';
import type { EndpointSlice } from '../../src/kubernetes/kinds/endpointslice/types.ts';
import type { Service } from '../../src/kubernetes/kinds/service/types.ts';
import type { HealthCheck } from '../../src/kubernetes/ports/forward-port.ts';
import type { RouteChanges } from '../../src/kubernetes/ports/routes.ts';
import { type EtcdRoute, etcdService, etcdSlices } from '../../src/node/network/etcd-routes.ts';
import { healthCheckOf } from '../../src/node/network/listening.ts';
import { RouteFeed } from '../../src/node/network/route-feed.ts';
import type { ServiceEndpoint } from '../../src/node/network/service-endpoint.ts';
import {
  type ProxyLocation,
  type RouteOptions,
  type ServiceRoute,
  withOptions,
} from '../../src/node/network/service-routes.ts';
import { type ServiceState, ServiceTable } from '../../src/node/network/service-table.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';

export type RoutesOf = (state: ServiceState) => readonly ServiceRoute[];

const services = { group: '', version: 'v1', resource: 'services' };
const slices = { group: 'discovery.k8s.io', version: 'v1', resource: 'endpointslices' };

/** Returns the connection to the API servers. It is created once, on first use. */
export type Connect = () => ApiConnection;

export class ServiceWatch {
  /** Emits all Services when they are known, then at the end of each turn the changed ones. */
  readonly states$: Observable<readonly ServiceState[]>;
  readonly #table = new ServiceTable();
  readonly #options: RouteOptions;
  #services: Informer<Service> | undefined;
  #slices: Informer<EndpointSlice> | undefined;
  #isKnown = false;

  /** `etcd$` emits the route to etcd's API, if the cluster serves it, and again when the masters change. */
  constructor(
    connect: Connect,
    { turnEnds$ }: StreamContext,
    options: RouteOptions,
    etcd$: Observable<EtcdRoute> = EMPTY,
  ) {
    this.#options = options;
    const ofEtcd$ = etcd$.pipe(tap((route) => this.#table.replace(etcdService(route), etcdSlices(route))));
    const changes$ = defer(() => merge(ofEtcd$, this.#changes$(connect()))).pipe(ignoreElements());
    const changed$ = turnEnds$.pipe(
      filter(() => this.#services?.hasSynced === true && this.#slices?.hasSynced === true),
      map(() => this.#table.takeChanged()),
      filter((states) => states.length > 0 || !this.#isKnown),
      tap(() => (this.#isKnown = true)),
    );
    const known$ = defer(() => (this.#isKnown ? of(this.#table.states()) : EMPTY));
    this.states$ = merge(known$, merge(changes$, changed$).pipe(share()));
  }

  /**
   * Emits the routes to Services and to others, such as pods: first all of them, then the changes. `others$` emits
   * first all others, then the changed ones.
   */
  routes$<Other extends { readonly key: string } = never>(
    routesOf: (state: ServiceState | Other) => readonly ServiceRoute[],
    others$: Observable<readonly Other[]> = of([]),
  ): Observable<RouteChanges<ServiceEndpoint>> {
    return defer(() => {
      const feed = new RouteFeed<ServiceState | Other>((state) =>
        routesOf(state).map((route) => withOptions(route, this.#options)),
      );
      return together$(this.states$, others$).pipe(
        map((states) => feed.take(states)),
        filter((changes) => changes !== null),
      );
    });
  }

  /** Emits all health checks that the node has to answer, and again when one changes. */
  healthChecks$(proxy: ProxyLocation): Observable<readonly HealthCheck[]> {
    return defer(() => {
      const checks = new Map<string, HealthCheck>();
      return this.states$.pipe(
        map((states) => {
          for (const state of states) {
            const check = healthCheckOf(state, proxy);
            if (check === null) checks.delete(state.key);
            else checks.set(state.key, check);
          }
          return [...checks.values()];
        }),
        distinctUntilChanged((left, right) => equalJson(left, right)),
      );
    });
  }

  state(key: string): ServiceState {
    return this.#table.state(key);
  }

  slices(): Iterable<EndpointSlice> {
    return this.#slices?.indexer.values() ?? [];
  }

  /** Returns the first Service for which `fits` returns true. */
  find(fits: (state: ServiceState) => boolean): Service | null {
    return this.#table.states().find(fits)?.service ?? null;
  }

  #changes$(api: ApiConnection): Observable<unknown> {
    const table = this.#table;
    this.#services ??= api.informer<Service>({ resource: services });
    this.#slices ??= api.informer<EndpointSlice>({ resource: slices });
    const services$ = api.changes$(this.#services).pipe(
      eachOf((changes) => changes),
      tap((change) => {
        if (change.type === 'deleted') table.deleteService(change.object);
        else table.setService(change.object);
      }),
    );
    const slices$ = api.changes$(this.#slices).pipe(
      eachOf((changes) => changes),
      tap((change) => {
        if (change.type === 'deleted') table.deleteSlice(change.object);
        else table.setSlice(change.object, change.type === 'updated' ? change.old : undefined);
      }),
    );
    return merge(services$, slices$);
  }
}

/** Merges two streams of lists. It emits nothing until both have emitted, and then begins with all items so far. */
function together$<Left, Right>(
  left$: Observable<readonly Left[]>,
  right$: Observable<readonly Right[]>,
): Observable<readonly (Left | Right)[]> {
  return defer(() => {
    const awaited = new Set(['left', 'right']);
    let early: readonly (Left | Right)[] = [];
    const from = (side: string, members: readonly (Left | Right)[]): readonly (Left | Right)[] | null => {
      awaited.delete(side);
      const all = early.length === 0 ? members : [...early, ...members];
      early = awaited.size > 0 ? all : [];
      return awaited.size > 0 ? null : all;
    };
    return merge(
      right$.pipe(map((members) => from('right', members))),
      left$.pipe(map((members) => from('left', members))),
    ).pipe(filter((members) => members !== null));
  });
}
