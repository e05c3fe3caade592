/**
 * Makes a Service proxy listen at the addresses of its routes, each of which maps one address of a Service to its
 * endpoints. If listening fails, it writes an event for the Service.
 */

import { debounceTime, filter, ignoreElements, map, merge, mergeMap, type Observable, share } from 'rxjs';
import type { ProxyInput } from '../../src/cluster/actor-args/proxy.ts';
import { uidOf } from '../../src/kubernetes/api/object-meta.ts';
import { recordEvents } from '../../src/kubernetes/client/event-flow.ts';
import { EventRecorder, type EventWrite } from '../../src/kubernetes/kinds/event/event-recorder.ts';
import type { Service } from '../../src/kubernetes/kinds/service/types.ts';
import type { ForwardCommand, ForwardEvent, HealthCheck } from '../../src/kubernetes/ports/forward-port.ts';
import type { RouteChanges } from '../../src/kubernetes/ports/routes.ts';
import { eventRetryMs, listenRetryMs } from '../../src/node/network/limits.ts';
import { hasAddress, refusalToListen } from '../../src/node/network/listening.ts';
import { plainChanges } from '../../src/node/network/route-feed.ts';
import type { ServiceEndpoint } from '../../src/node/network/service-endpoint.ts';
import type { ProxyLocation } from '../../src/node/network/service-routes.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { eventsOf } from '../../src/runtime/actor/inputs.ts';
import type { Connect, RoutesOf, ServiceWatch } from './service-watch.ts';

export interface ListenersOptions {
  readonly inputs$: Observable<ProxyInput>;
  readonly routes$: Observable<RouteChanges<ServiceEndpoint>>;
  readonly checks$: Observable<readonly HealthCheck[]>;
  /** Emits addresses that cannot be served. */
  readonly silent$: Observable<string>;
  readonly location: ProxyLocation;
  /** Returns the Service that has the address. */
  readonly serviceAt: (address: string) => Service | null;
}

export function listen$(options: ListenersOptions, api: Connect, context: StreamContext): Observable<Effect> {
  const { inputs$, routes$, checks$, silent$, location } = options;
  const happened$ = eventsOf(inputs$, 'forward').pipe(share());
  const failures$ = happened$.pipe(filter((event) => event.type === 'failed'));
  // Another program may release the port later, without a notification, so try again. A missing permission will not
  // change.
  const retries$ = failures$.pipe(
    filter(({ code }) => code === 'EADDRINUSE'),
    debounceTime(listenRetryMs, context.scheduler),
    map((): ForwardCommand => ({ type: 'retry' })),
  );
  const impossible$ = silent$.pipe(map((address): ForwardEvent => ({ type: 'failed', address, code: 'SCTP' })));
  const commands$ = merge(
    routes$.pipe(map((changes): ForwardCommand => ({ type: 'setRoutes', changes: plainChanges(changes, location) }))),
    checks$.pipe(map((checks): ForwardCommand => ({ type: 'setChecks', checks }))),
    retries$,
  );
  return merge(
    commands$.pipe(map((command): Effect => ({ type: 'io', port: 'forward', command }))),
    failureLogs$(merge(happened$, impossible$), options, api, context),
  );
}

/** Reports each failure once, until the address can be used again. */
function failureLogs$(
  happened$: Observable<ForwardEvent>,
  { serviceAt, location }: ListenersOptions,
  api: Connect,
  { random, now, run$ }: StreamContext,
): Observable<never> {
  const recorder = new EventRecorder({ component: 'kube-proxy', host: location.nodeName }, random.fork('events'));
  /** The uid of the Service with the reported failure, by address. */
  const failing = new Map<string, string>();
  const problemsOf = (event: ForwardEvent): EventWrite[] => {
    const { address } = event;
    if (event.type === 'listening') failing.delete(address);
    const service = event.type === 'failed' ? serviceAt(address) : null;
    if (event.type === 'listening' || service === null || failing.get(address) === uidOf(service)) return [];
    failing.set(address, uidOf(service));
    const write = recorder.record(refusalToListen(service, address, event.code), now().wallMs);
    return write === null ? [] : [write];
  };
  return happened$.pipe(
    map(problemsOf),
    filter((writes) => writes.length > 0),
    mergeMap((writes) => run$(() => recordEvents(api().client, () => writes.shift(), eventRetryMs))),
    ignoreElements(),
  );
}

/** Returns a function that finds the Service with an address. */
export function finderOf(
  watch: ServiceWatch,
  routesOf: RoutesOf,
  proxy: ProxyLocation,
): (address: string) => Service | null {
  return (address) => watch.find((state) => hasAddress(state, routesOf(state), proxy, address));
}
