/**
 * The cluster's built-in ingress controller. It serves HTTP and HTTPS at one IP address, and routes each request to a
 * Service by its host and path. While it has no Ingress to serve, it watches only Ingresses and IngressClasses, and
 * does not listen.
 */

import {
  combineLatest,
  distinctUntilChanged,
  filter,
  from,
  ignoreElements,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  pairwise,
  scan,
  share,
  shareReplay,
  startWith,
  switchMap,
  tap,
} from 'rxjs';
import type { IngressArgs } from '../../src/cluster/actor-args/proxy.ts';
import { nameOf, namespaceOf, objectKey, uidOf } from '../../src/kubernetes/api/object-meta.ts';
import { recordEvents } from '../../src/kubernetes/client/event-flow.ts';
import type { ApiConnection } from '../../src/kubernetes/informers/api-connection.ts';
import { whenServing$ } from '../../src/kubernetes/informers/operators.ts';
import { EventRecorder } from '../../src/kubernetes/kinds/event/event-recorder.ts';
import type { Ingress, IngressClass } from '../../src/kubernetes/kinds/ingress/types.ts';
import type { Secret } from '../../src/kubernetes/kinds/secret/strategy.ts';
import type { HostCertificate, IngressCommand, IngressEvent } from '../../src/kubernetes/ports/ingress-port.ts';
import { backendRoutes } from '../../src/node/network/ingress/backends.ts';
import { certificatesOf } from '../../src/node/network/ingress/certificates.ts';
import { IngressExchanges } from '../../src/node/network/ingress/exchanges.ts';
import { listenFailureEvent } from '../../src/node/network/ingress/listen-failure.ts';
import { IngressRoutes } from '../../src/node/network/ingress/routes.ts';
import { type IngressPort, servedIngresses, statusChange } from '../../src/node/network/ingress/served.ts';
import { eventRetryMs } from '../../src/node/network/limits.ts';
import { RouteTable } from '../../src/node/network/route-table.ts';
import type { Actor, StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { eventsOf, stopsAtOnce } from '../../src/runtime/actor/inputs.ts';
import type { AnyProtocol } from '../../src/runtime/actor/protocol.ts';
import { connectToApi } from './connect-to-api.ts';
import { ServiceWatch } from './service-watch.ts';

const networking = { group: 'networking.k8s.io', version: 'v1' };
const ingressResource = { ...networking, resource: 'ingresses' };
/** The ports, with alternatives for processes that may not use the usual ports. */
const ports = [
  { usual: 80, other: 8_080, isSecure: false },
  { usual: 443, other: 8_443, isSecure: true },
] as const;

type Served$ = Observable<readonly Ingress[]>;

export const ingressActor: Actor<IngressArgs, AnyProtocol, { readonly ingress: IngressEvent }> = (inputs$, context) => {
  const api = connectToApi('ingress', context);
  const known = {
    ingresses: api.informer<Ingress>({ resource: ingressResource }),
    classes: api.informer<IngressClass>({ resource: { ...networking, resource: 'ingressclasses' } }),
  };
  const served$: Served$ = merge(api.changes$(known.ingresses), api.changes$(known.classes)).pipe(
    filter((changes) => changes.length > 0 && known.ingresses.hasSynced && known.classes.hasSynced),
    map(() => servedIngresses(known.ingresses.indexer.values(), known.classes.indexer.values())),
    shareReplay({ bufferSize: 1, refCount: true }),
  );
  const events$ = eventsOf(inputs$, 'ingress').pipe(share());
  const commands$ = whenServing$(context.args.balancer, context).pipe(
    switchMap(() => served$),
    map((ingresses) => ingresses.length > 0),
    distinctUntilChanged(),
    switchMap((isUsed) => (isUsed ? serve$(served$, events$, api, context) : of<IngressCommand>({ type: 'close' }))),
  );
  const effects$ = commands$.pipe(map((command) => ingress(command)));
  return merge(api.upkeep$, effects$, failureLogs$(events$), stopsAtOnce(inputs$));
};

function serve$(
  served$: Served$,
  events$: Observable<IngressEvent>,
  api: ApiConnection,
  context: StreamContext<IngressArgs>,
): Observable<IngressCommand> {
  const { args, random, now } = context;
  const watch = new ServiceWatch(() => api, context, args);
  const table = new RouteTable(random.fork('ingress'));
  const backends$ = watch.routes$(backendRoutes).pipe(tap((changes) => table.apply(changes)));
  const exchanges = new IngressExchanges(new IngressRoutes([]), table, (key) => watch.state(key));
  const routes$ = served$.pipe(tap((ingresses) => exchanges.follow(new IngressRoutes(ingresses))));
  const next$ = events$.pipe(
    map((event) => exchanges.take(event, now().monotonicMs)),
    filter((command) => command !== null),
  );
  // The certificates are set first, because a server without a certificate refuses its clients.
  const listen$ = from(ports).pipe(map(({ usual, isSecure }) => listenAt(args.address, usual, isSecure)));
  const elsewhere$ = events$.pipe(
    mergeMap((event): readonly IngressCommand[] => {
      const failed = event.type === 'failed' ? usualPort(event.port) : undefined;
      return failed === undefined ? [] : [listenAt(args.address, failed.other, failed.isSecure)];
    }),
  );
  const silent$ = merge(
    backends$,
    routes$,
    statuses$(served$, events$, api, context),
    warnings$(served$, events$, api, context),
  ).pipe(ignoreElements());
  return merge(silent$, elsewhere$, next$, certificates$(served$, api, args), listen$);
}

function usualPort(port: number): (typeof ports)[number] | undefined {
  return ports.find(({ usual }) => usual === port);
}

function listenAt(host: string, port: number, isSecure: boolean): IngressCommand {
  return { type: 'listen', host, port, isSecure };
}

/** Emits the certificates of the Ingresses' hosts, with the certificate of the cluster as the default. */
function certificates$(served$: Served$, api: ApiConnection, args: IngressArgs): Observable<IngressCommand> {
  const secrets = api.informer<Secret>({
    resource: { group: '', version: 'v1', resource: 'secrets' },
    fieldSelector: 'type=kubernetes.io/tls',
  });
  const own: HostCertificate = { source: '', hosts: [], certificate: args.certificate, key: args.key };
  return combineLatest([served$, api.changes$(secrets).pipe(startWith([]))]).pipe(
    map(([ingresses]) => {
      const byKey = new Map(Array.from(secrets.indexer.values(), (secret) => [objectKey(secret), secret]));
      return { type: 'certify', certificates: [own, ...certificatesOf(ingresses, (key) => byKey.get(key))] };
    }),
  );
}

/** Writes the address and the ports to the status of each Ingress. */
function statuses$(
  served$: Served$,
  events$: Observable<IngressEvent>,
  api: ApiConnection,
  { args, run$, now }: StreamContext<IngressArgs>,
): Observable<unknown> {
  const listening$ = events$.pipe(
    filter((event) => event.type === 'listening'),
    scan((open: readonly IngressPort[], { port }) => [...open, { port, protocol: 'TCP' as const }], []),
  );
  return combineLatest([served$, listening$]).pipe(
    switchMap(([ingresses, open]) => {
      const sorted = [...open].sort((left, right) => left.port - right.port);
      return from(ingresses).pipe(
        mergeMap((each) => {
          const body = statusChange(each, args.address, sorted);
          if (body === null) return [];
          const named = { namespace: namespaceOf(each), name: nameOf(each) };
          const patch = { verb: 'patch', resource: ingressResource, subresource: 'status', patch: 'merge' } as const;
          return run$(() => api.client.send({ ...patch, ...named, body }, () => now().monotonicMs));
        }),
      );
    }),
  );
}

/** Writes an event for each Ingress and each port at which the controller cannot listen. */
function warnings$(
  served$: Served$,
  events$: Observable<IngressEvent>,
  api: ApiConnection,
  { args, random, run$, now }: StreamContext<IngressArgs>,
): Observable<unknown> {
  const recorder = new EventRecorder({ component: 'ingress-controller', host: '' }, random.fork('events'));
  const added$ = served$.pipe(
    startWith([]),
    pairwise(),
    mergeMap(([before, after]) => {
      const known = new Set(before.map(uidOf));
      return after.filter((each) => !known.has(uidOf(each)));
    }),
  );
  return events$.pipe(
    filter((event) => event.type === 'failed'),
    mergeMap((failure) =>
      added$.pipe(map((each) => listenFailureEvent(each, args.address, failure, usualPort(failure.port)?.other))),
    ),
    map((occurrence) => occurrence && recorder.record(occurrence, now().wallMs)),
    filter((write) => write !== null),
    mergeMap((write) => {
      const writes = [write];
      return run$(() => recordEvents(api.client, () => writes.shift(), eventRetryMs));
    }),
  );
}

function failureLogs$(events$: Observable<IngressEvent>): Observable<Effect> {
  return events$.pipe(
    mergeMap((event): readonly Effect[] => {
      switch (event.type) {
        case 'failed': {
          const { port, message: error } = event;
          const other = usualPort(port)?.other;
          const message = other === undefined ? 'the ingress cannot listen' : `the ingress falls back to port ${other}`;
          return [{ type: 'log', level: 'warn', message, fields: { port, error } }];
        }
        case 'uncertified': {
          const { source: secret, message: error } = event;
          return [{ type: 'log', level: 'warn', message: 'a certificate is of no use', fields: { secret, error } }];
        }
        default:
          return [];
      }
    }),
  );
}

function ingress(command: IngressCommand): Effect {
  return { type: 'io', port: 'ingress', command };
}
