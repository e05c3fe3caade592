/**
 * The Service proxy (the counterpart of kube-proxy) for the machine that hosts the cluster. It serves all programs
 * except those in pods of the runtime `worker`, by listening at the addresses of Services and at the ports that the
 * cluster has published. In a cluster of several machines, it also listens on behalf of the other machines' pods. It
 * always watches Services, and tells the nodes' proxies whether there are node ports, so that they can stay idle
 * otherwise. All connections to fake pods, which run no process, pass through it; see dialer.ts.
 */

import {
  combineLatest,
  distinctUntilChanged,
  EMPTY,
  filter,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  shareReplay,
  startWith,
  switchMap,
  take,
  withLatestFrom,
} from 'rxjs';
import type { ProxyArgs, ProxyInput } from '../../src/cluster/actor-args/proxy.ts';
import { equalJson } from '../../src/kubernetes/api/json/json.ts';
import { nameOf } from '../../src/kubernetes/api/object-meta.ts';
import { noTunnels } from '../../src/kubernetes/ports/routes.ts';
import { proxyOf } from '../../src/kubernetes/protocol/proxy.ts';
import { declaredRoutes, endpointRoutes, type PodState, withTunnels } from '../../src/node/network/distant-pods.ts';
import { silentAddresses } from '../../src/node/network/listening.ts';
import { hasNodePorts, machineRoutes, type ServiceRoute } from '../../src/node/network/service-routes.ts';
import type { ServiceState } from '../../src/node/network/service-table.ts';
import { withSubstitutes } from '../../src/node/network/unprivileged-ports.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { eventsOf, tells } from '../../src/runtime/actor/inputs.ts';
import { tell } from '../../src/runtime/actor/messages.ts';
import { dialer$ } from './dialer.ts';
import { podStates$, tunnels$ } from './distant-pods.ts';
import { type KnownNodes, watchNodeNames, watchNodes } from './known-nodes.ts';
import { withLateRemovals } from './late-removals.ts';
import { finderOf, listen$ } from './listeners.ts';
import type { Connect, ServiceWatch } from './service-watch.ts';

export function machineProxy(
  inputs$: Observable<ProxyInput>,
  watch: ServiceWatch,
  api: Connect,
  context: StreamContext<ProxyArgs>,
): Observable<Effect | readonly Effect[]> {
  const { args: location, args$ } = context;
  let { published = [] } = location;
  let tunnels = noTunnels;
  let isUnprivileged = false;
  const ofService = (state: ServiceState): readonly ServiceRoute[] => {
    const routes = machineRoutes(state, location, published);
    return withTunnels(isUnprivileged ? withSubstitutes(routes) : routes, tunnels);
  };
  const ofMachine = (state: ServiceState | PodState): readonly ServiceRoute[] =>
    'pod' in state ? declaredRoutes(state, tunnels) : [...ofService(state), ...endpointRoutes(state, tunnels)];
  const { machine } = location;
  const published$ = args$.pipe(map((args) => args.published ?? []));
  const pods$ = machine === undefined ? of([]) : podStates$(api());
  const known = machine === undefined ? null : watchNodes(api());
  const nodes = known ?? (location.hasAddresses ? watchNodeNames(api()) : null);
  const tunnelsNow$ = machine === undefined || known === null ? of(noTunnels) : tunnels$(known, machine);
  const routes$ = combineLatest([published$, tunnelsNow$, isUnprivileged$(inputs$)]).pipe(
    distinctUntilChanged((left, right) => equalJson(left, right)),
    switchMap(([ports, present, wasRefused]) => {
      published = ports;
      tunnels = present;
      isUnprivileged = wasRefused;
      // Before another machine joins, no pods are watched.
      const hasOthers = Object.keys(present.pods).length > 0;
      return watch.routes$(ofMachine, hasOthers ? pods$ : of([]));
    }),
    withLateRemovals(context),
  );
  const serviceAt = finderOf(watch, ofMachine, location);
  const silent$ = watch.states$.pipe(mergeMap((states) => states.flatMap(silentAddresses)));
  const listeners$ = merge(
    dialer$(inputs$, watch, context),
    listen$({ inputs$, routes$, checks$: EMPTY, silent$, location, serviceAt }, api, context),
  );
  return nodes === null || !location.hasAddresses
    ? listeners$
    : merge(listeners$, reportedNodes$(inputs$, watch, nodes));
}

/** Emits false, and true when the system has refused a port for lack of privileges. */
function isUnprivileged$(inputs$: Observable<ProxyInput>): Observable<boolean> {
  return eventsOf(inputs$, 'forward').pipe(
    filter((event) => event.type === 'failed' && event.code === 'EACCES'),
    take(1),
    map(() => true),
    startWith(false),
  );
}

/** Tells nodes whether there are node ports: all nodes when this changes, and each new node. */
function reportedNodes$(
  inputs$: Observable<ProxyInput>,
  watch: ServiceWatch,
  { nodes, changes$ }: KnownNodes,
): Observable<Effect | readonly Effect[]> {
  const having = new Set<string>();
  const exist$ = watch.states$.pipe(
    map((states) => {
      for (const state of states) {
        if (hasNodePorts(state)) having.add(state.key);
        else having.delete(state.key);
      }
      return having.size > 0;
    }),
    startWith(false),
    distinctUntilChanged(),
    shareReplay({ bufferSize: 1, refCount: true }),
  );
  const added$ = changes$.pipe(
    mergeMap((changes) => changes),
    filter(({ type }) => type === 'added'),
    map(({ object }) => proxyOf(nameOf(object))),
  );
  const reportedAll$ = exist$.pipe(
    switchMap((exist) => {
      const known = Array.from(nodes.indexer.values(), (node) => tell(proxyOf(nameOf(node)), 'nodePorts', { exist }));
      return exist ? merge(of(known), added$.pipe(map((path) => tell(path, 'nodePorts', { exist })))) : of(known);
    }),
  );
  const reportedOne$ = tells(inputs$, 'proxyStarts').pipe(
    withLatestFrom(exist$),
    filter(([, exist]) => exist),
    map(([{ path }, exist]) => tell(path, 'nodePorts', { exist })),
  );
  return merge(reportedAll$, reportedOne$);
}
