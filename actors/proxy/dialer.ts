/**
 * Connects real sockets to fake pods, which run no process and have no socket of their own. Each connection is a
 * session with the pod's container runtime, as for `kubectl port-forward`, so a pod costs nothing until somebody
 * connects to it.
 */

import {
  catchError,
  concatMap,
  endWith,
  filter,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  startWith,
  takeUntil,
  takeWhile,
} from 'rxjs';
import type { ProxyInput } from '../../src/cluster/actor-args/proxy.ts';
import type { DialerCommand, DialerEvent } from '../../src/kubernetes/ports/dialer-port.ts';
import { type DialItem, runtimeOf } from '../../src/kubernetes/protocol/runtime.ts';
import { sessionInputTimeoutMs } from '../../src/kubernetes/protocol/session.ts';
import { podAt } from '../../src/node/network/pod-endpoints.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { AskFailedError, StreamEndedError } from '../../src/runtime/actor/failure.ts';
import { eventsOf } from '../../src/runtime/actor/inputs.ts';
import { askRequest, reliably, subscription } from '../../src/runtime/actor/messages.ts';
import type { ServiceWatch } from './service-watch.ts';

const outputCredit = 16;

export function dialer$(
  inputs$: Observable<ProxyInput>,
  watch: ServiceWatch,
  context: StreamContext,
): Observable<Effect> {
  return eventsOf(inputs$, 'dialer').pipe(
    Map.groupBy(({ connection }) => connection, { duration: closed$ }),
    mergeMap((events$) =>
      events$.pipe(
        filter((event) => event.type === 'requested'),
        mergeMap((request) => session$(request, events$, watch, context)),
        takeUntil(closed$(events$)),
      ),
    ),
    startWith<DialerCommand>({ type: 'listen' }),
    map((command): Effect => ({ type: 'io', port: 'dialer', command })),
  );
}

function closed$(events$: Observable<DialerEvent>): Observable<unknown> {
  return events$.pipe(filter(({ type }) => type === 'closed'));
}

/** Relays one connection. It ends with the session, also if the node fails. */
function session$(
  { connection, target }: Extract<DialerEvent, { type: 'requested' }>,
  events$: Observable<DialerEvent>,
  watch: ServiceWatch,
  { ask$, stream$, self }: StreamContext,
): Observable<DialerCommand> {
  const end: DialerCommand = { type: 'end', connection };
  const pod = podAt(target, watch.slices());
  if (pod === null) return of(end);
  const runtime = runtimeOf(pod.nodeName);
  const sessionId = `${self.path}-${self.incarnation}-${connection}`;
  const request = { sessionId, podUid: pod.uid, port: target.port };
  const output$ = stream$(reliably(subscription(runtime, 'dial', request, outputCredit))).pipe(
    mergeMap((item) => commandsFor(item, connection)),
  );
  const input$ = events$.pipe(
    filter((event) => event.type === 'received'),
    concatMap(({ bytes, isEnd }) =>
      ask$(reliably(askRequest(runtime, 'sendInput', { sessionId, bytes, isEnd }, sessionInputTimeoutMs))),
    ),
    map((): DialerCommand => ({ type: 'read', connection })),
  );
  return merge(output$.pipe(endWith(end)), input$).pipe(
    catchError((error: unknown) => {
      if (error instanceof AskFailedError || error instanceof StreamEndedError) return of(end);
      throw error;
    }),
    takeWhile((command) => command !== end, true),
  );
}

function commandsFor(item: DialItem, connection: number): readonly DialerCommand[] {
  if (item.type === 'accepted') return [{ type: 'accept', connection }];
  return item.type === 'stdout' ? [{ type: 'write', connection, bytes: item.bytes }] : [];
}
