/**
 * The proxy of a node. Each of its tasks starts when it is needed, so a node without real programs and node ports has
 * no work:
 *
 *   programs$    sends the routes of pods to the runtime of the node, after the first program has started
 *   nodePorts$   listens at node ports while there are any; the machine's proxy reports whether there are
 *   asked$       chooses endpoints for other actors
 */

import {
  combineLatest,
  defer,
  distinctUntilChanged,
  EMPTY,
  ignoreElements,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  share,
  shareReplay,
  skipWhile,
  switchMap,
  take,
  tap,
} from 'rxjs';
import type { ProxyArgs, ProxyInput } from '../../src/cluster/actor-args/proxy.ts';
import { type ConnectionLimits, noTunnels, type RouteChanges } from '../../src/kubernetes/ports/routes.ts';
import { machineProxyPath, proxyOf } from '../../src/kubernetes/protocol/proxy.ts';
import { runtimeOf } from '../../src/kubernetes/protocol/runtime.ts';
import { chooseConnection, withinLimits } from '../../src/node/network/connection-choice.ts';
import { withTunnels } from '../../src/node/network/distant-pods.ts';
import { plainChanges } from '../../src/node/network/route-feed.ts';
import { RouteTable } from '../../src/node/network/route-table.ts';
import type { ServiceEndpoint } from '../../src/node/network/service-endpoint.ts';
import { nodeRoutes, podRoutes } from '../../src/node/network/service-routes.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import { memberOf } from '../../src/runtime/actor/address.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { tells } from '../../src/runtime/actor/inputs.ts';
import { tell } from '../../src/runtime/actor/messages.ts';
import { replies } from '../../src/runtime/actor/serving.ts';
import { tunnels$ } from './distant-pods.ts';
import { watchNodes } from './known-nodes.ts';
import { withLateRemovals } from './late-removals.ts';
import { finderOf, listen$ } from './listeners.ts';
import { connectionLimits$ } from './policy-watch.ts';
import type { Connect, RoutesOf, ServiceWatch } from './service-watch.ts';

const noRoutes: RouteChanges<ServiceEndpoint> = { isWhole: true, set: [], removed: [] };

/** Returns the messages that tell the container runtime and the machine's proxy that this proxy has started. */
export function startupNotices({ args, self }: StreamContext<ProxyArgs>): readonly Effect[] {
  const node = memberOf(self.path);
  const toMachine = args.hasAddresses ? [tell(machineProxyPath, 'proxyStarts', { path: proxyOf(node) })] : [];
  return [...toMachine, tell(runtimeOf(node), 'proxyStarts', null)];
}

export function needsProxy(input: ProxyInput): boolean {
  return (
    input.type === 'ask' || (input.type === 'tell' && (input.body.type !== 'nodePorts' || input.body.message.exist))
  );
}

export function nodeProxy(
  inputs$: Observable<ProxyInput>,
  watch: ServiceWatch,
  api: Connect,
  context: StreamContext<ProxyArgs>,
): Observable<Effect> {
  const { args: location } = context;
  const limits$ = connectionLimits$(location.nodeName, api, context);
  const { machine } = location;
  const tunnelsNow$ =
    machine === undefined
      ? of(noTunnels)
      : defer(() => tunnels$(watchNodes(api()), machine)).pipe(shareReplay({ bufferSize: 1, refCount: true }));
  const around$ = combineLatest([limits$, tunnelsNow$]).pipe(map(([limits, tunnels]) => ({ limits, tunnels })));
  const served$ = merge(programs$(inputs$, watch, around$, context), asked$(inputs$, watch, limits$, context));
  if (!location.hasAddresses) return served$;
  const ofNode: RoutesOf = (state) => nodeRoutes(state, location);
  const portRoutes$ = tunnelsNow$.pipe(
    switchMap((tunnels) => watch.routes$((state) => withTunnels(ofNode(state), tunnels))),
    withLateRemovals(context),
  );
  const areThere$ = tells(inputs$, 'nodePorts').pipe(
    map(({ exist }) => exist),
    distinctUntilChanged(),
    skipWhile((exist) => !exist),
    share(),
  );
  const nodePorts$ = listen$(
    {
      inputs$,
      routes$: areThere$.pipe(switchMap((exist) => (exist ? portRoutes$ : of(noRoutes)))),
      checks$: areThere$.pipe(switchMap((exist) => (exist ? watch.healthChecks$(location) : of([])))),
      // The machine's proxy reports these addresses once for all nodes.
      silent$: EMPTY,
      location,
      serviceAt: finderOf(watch, ofNode, location),
    },
    api,
    context,
  );
  return merge(nodePorts$, served$);
}

function programs$(
  inputs$: Observable<ProxyInput>,
  watch: ServiceWatch,
  around$: Observable<Pick<RouteChanges, 'limits' | 'tunnels'>>,
  context: StreamContext<ProxyArgs>,
): Observable<Effect> {
  const { args: proxy, self } = context;
  const runtime = runtimeOf(memberOf(self.path));
  const changes$ = watch
    .routes$((state) => podRoutes(state, proxy))
    .pipe(
      withLateRemovals(context),
      map((changes) => plainChanges(changes, proxy)),
    );
  // Programs can connect only after their limits and the tunnels are known.
  const reported$ = around$.pipe(
    mergeMap((around, index) => {
      const change: RouteChanges = { isWhole: false, set: [], removed: [], ...around };
      return index === 0 ? merge(of(change), changes$) : of(change);
    }),
  );
  return tells(inputs$, 'programStarts').pipe(
    switchMap(() => reported$),
    map((changes) => tell(runtime, 'setRoutes', changes)),
  );
}

function asked$(
  inputs$: Observable<ProxyInput>,
  watch: ServiceWatch,
  limits$: Observable<ConnectionLimits>,
  { args: proxy, random, now }: StreamContext<ProxyArgs>,
): Observable<Effect> {
  const table = new RouteTable<ServiceEndpoint>(random.fork('choice'));
  const routes$ = watch
    .routes$((state) => [...podRoutes(state, proxy), ...nodeRoutes(state, proxy)])
    .pipe(tap((changes) => table.apply(changes)));
  const known$ = combineLatest([limits$, routes$]).pipe(shareReplay({ bufferSize: 1, refCount: true }));
  // After the first request, keep the watches for the following ones.
  const kept$ = inputs$.pipe(
    skipWhile(({ type }) => type !== 'ask'),
    take(1),
    switchMap(() => known$),
    ignoreElements(),
  );
  const replied$ = replies(inputs$, 'connect', (request) =>
    known$.pipe(
      map(([limits]) => {
        const choice = chooseConnection(request, table, (key) => watch.state(key), now().monotonicMs);
        return withinLimits(choice, request, limits);
      }),
    ),
  );
  return merge(kept$, replied$);
}
