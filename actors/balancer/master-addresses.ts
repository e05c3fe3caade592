/**
 * Gives each master its own IP address, at which the load balancer forwards to just that master, whether it is ready or
 * not. API servers list these addresses in the endpoints of the Service `kubernetes`, but only if the balancer listens
 * at all of them.
 */
import {
  BehaviorSubject,
  combineLatest,
  filter,
  map,
  merge,
  mergeMap,
  type Observable,
  of,
  switchMap,
  take,
} from 'rxjs';
import type { BalancerArgs, Master } from '../../src/cluster/actor-args/balancer.ts';
import { onNoReply } from '../../src/kubernetes/informers/operators.ts';
import type { RelayEvent } from '../../src/kubernetes/ports/relay-port.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { askRequest } from '../../src/runtime/actor/messages.ts';
import { relay } from './relay.ts';

/** A connection to a paused master stays silent for this time, which is longer than clients wait for a handshake. */
const joinTimeoutMs = 60_000;

type Listening = Omit<Extract<RelayEvent, { type: 'listeningAt' }>, 'type'>;

export class MasterAddresses {
  readonly #context: StreamContext<BalancerArgs>;
  readonly #listening$ = new BehaviorSubject<Listening>({ hosts: [], failure: null });

  constructor(context: StreamContext<BalancerArgs>) {
    this.#context = context;
  }

  /** Emits the address of each master, once it is known whether the balancer can listen there. */
  get hosts$(): Observable<Readonly<Record<string, string>>> {
    return combineLatest([this.#context.args$, this.#listening$]).pipe(
      mergeMap(([{ masters, host }, { hosts, failure }]) => {
        if (!addressesOf(masters).every((address) => hosts.includes(address))) return [];
        const hostOf = ({ address = host }: Master): string => (failure === null ? address : host);
        return [Object.fromEntries(masters.map((master) => [master.name, hostOf(master)]))];
      }),
    );
  }

  /** Listens at the addresses of the current masters. */
  listen$(events$: Observable<RelayEvent>): Observable<Effect> {
    const commands$ = this.#context.args$.pipe(
      map(({ masters }) => addressesOf(masters)),
      mergeMap((hosts) => (hosts.length === 0 ? [] : [relay({ type: 'listenAt', hosts })])),
    );
    return merge(
      events$.pipe(mergeMap((event) => (event.type === 'listeningAt' ? this.#note(event) : []))),
      events$.pipe(
        filter(({ type }) => type === 'listening'),
        switchMap(() => commands$),
      ),
    );
  }

  /** Emits the command for a new connection to `host`. It is refused if `end$` emits first. */
  join$(connection: number, host: string, end$: Observable<unknown>): Observable<Effect> {
    const refusal = relay({ type: 'refuse', connection });
    const join$ = ({ name: backend, gateway }: Master): Observable<Effect> =>
      this.#context.ask$(askRequest(gateway, 'address', null, joinTimeoutMs)).pipe(
        map((address) => ('failure' in address ? refusal : relay({ type: 'join', connection, backend, ...address }))),
        onNoReply(() => of(refusal)),
      );
    const joined$ = this.#context.args$.pipe(
      map(({ masters }) => masters.find(({ address }) => address === host)),
      switchMap((master) => (master === undefined ? of(refusal) : join$(master))),
    );
    return merge(joined$, end$.pipe(map(() => refusal))).pipe(take(1));
  }

  #note(listening: Listening): readonly Effect[] {
    const { failure: error } = listening;
    const isNew = error !== null && error !== this.#listening$.value.failure;
    this.#listening$.next(listening);
    const message = "a master cannot have its own address, so the Endpoints kubernetes list only the cluster's";
    return isNew ? [{ type: 'log', level: 'warn', message, fields: { error } }] : [];
  }
}

function addressesOf(masters: readonly Master[]): readonly string[] {
  return masters.flatMap(({ address }) => address ?? []);
}
