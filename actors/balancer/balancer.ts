/**
 * The balancer actor, which is the TCP load balancer in front of the API servers. Its address stays the same when a
 * master dies. It checks whether each API server is ready, and sends new connections to a ready one, for which they can
 * wait a while. It resets the connections of a dead master, but does not retry requests, because clients do that.
 *
 * With health checks configured, it follows checked-masters.ts instead. If there is only one master, its gateway (the
 * actor that serves HTTPS for it) listens at the address itself until its first failure; see port-loan.ts.
 */
import { combineLatest, concat, EMPTY, filter, map, merge, mergeMap, of, shareReplay, switchMap } from 'rxjs';
import type { BalancerArgs } from '../../src/cluster/actor-args/balancer.ts';
import type { RelayEvent } from '../../src/kubernetes/ports/relay-port.ts';
import type { BalancerProtocol } from '../../src/kubernetes/protocol/balancer.ts';
import type { GatewayAddress, ListenFailure } from '../../src/kubernetes/protocol/gateway.ts';
import type { Actor } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { eventsOf, ofType } from '../../src/runtime/actor/inputs.ts';
import { replies } from '../../src/runtime/actor/serving.ts';
import { CheckedMasters } from './checked-masters.ts';
import { MasterAddresses } from './master-addresses.ts';
import { PortLoan } from './port-loan.ts';
import { ReadyMasters } from './ready-masters.ts';
import { relay } from './relay.ts';

/** The events of the ports. */
interface BalancerEvents {
  readonly tcp: RelayEvent;
}

export const balancerActor: Actor<BalancerArgs, BalancerProtocol, BalancerEvents> = (inputs$, context) => {
  const { args, args$ } = context;
  const checked = args.checks && new CheckedMasters(args.checks, context);
  const routed$ = checked?.replies$(inputs$) ?? EMPTY;
  const relayEvents$ = eventsOf(inputs$, 'tcp');
  const loan = new PortLoan(context, relayEvents$);
  const readyMasters = checked ?? new ReadyMasters(args.probeMs, loan.settled$, context);
  const addresses = new MasterAddresses(context);

  const stop$ = inputs$.pipe(ofType('stop'));
  const chosen$ = args$.pipe(switchMap(({ masters }) => readyMasters.follow$(masters)));
  const named$ = args$.pipe(
    map(({ masters }) => masters.map(({ name, gateway, apiServer }) => [name, [gateway, apiServer]] as const)),
    map((actors) => relay({ type: 'backends', actors: Object.fromEntries(actors) })),
  );
  const joined$ = relayEvents$.pipe(
    mergeMap((event) => {
      if (event.type !== 'accepted') return [];
      const { connection, host, cutOff = [] } = event;
      return host === undefined
        ? readyMasters.join$(connection, cutOff, stop$)
        : addresses.join$(connection, host, stop$);
    }),
  );
  const listening$ = relayEvents$.pipe(mergeMap(listeningOf), shareReplay(1));
  const problems$ = listening$.pipe(mergeMap((address) => ('failure' in address ? [failureLog(address)] : [])));
  const whenReady$ = (address: GatewayAddress) =>
    combineLatest([readyMasters.names$, addresses.hosts$, loan.settled$]).pipe(
      filter(([ready]) => ready.length > 0),
      map(([ready, hosts]) => ({ ...address, ready, hosts })),
    );
  const replied$ = replies(inputs$, 'address', () =>
    listening$.pipe(switchMap((address) => ('failure' in address ? of(address) : whenReady$(address)))),
  );
  // Gateways still finish open requests before they end. These replies pass through the balancer, so it waits for them.
  const draining$ = stop$.pipe(mergeMap(() => concat(loan.end$(), of(relay({ type: 'drain' })))));
  const drained$ = relayEvents$.pipe(
    mergeMap((event): readonly Effect[] => (event.type === 'drained' ? [{ type: 'stop' }] : [])),
  );
  const { host, port, also, waitsForPort } = args;
  const listen = relay({
    type: 'listen',
    host,
    port,
    ...(also === undefined ? {} : { also }),
    ...(waitsForPort && { waitsForPort }),
  });
  const opened$ = merge(named$, problems$, addresses.listen$(relayEvents$), loan.run$(readyMasters.names$, stop$));
  return concat(of(listen), merge(opened$, replied$, routed$, joined$, chosen$, draining$, drained$));
};

function listeningOf(event: RelayEvent): readonly (GatewayAddress | ListenFailure)[] {
  if (event.type === 'listening') return [{ host: event.host, port: event.port }];
  return event.type === 'failed' ? [{ failure: event.message }] : [];
}

function failureLog({ failure: error }: ListenFailure): Effect {
  return { type: 'log', level: 'error', message: 'the balancer cannot listen', fields: { error } };
}
