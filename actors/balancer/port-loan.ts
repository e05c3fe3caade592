/**
 * An optimization for clusters with a single master. The load balancer lends its public port to that master's gateway,
 * which is the actor that serves HTTPS, so that no TCP relay stands between the gateway and its clients.
 *
 * Connections are refused while the port changes hands. So it is lent only once, before any client has been served, and
 * comes back for good when the gateway or its API server ends, or when the masters change.
 */
import {
  BehaviorSubject,
  combineLatest,
  concat,
  defer,
  EMPTY,
  filter,
  finalize,
  ignoreElements,
  map,
  merge,
  NEVER,
  type Observable,
  of,
  repeat,
  shareReplay,
  switchMap,
  take,
  takeUntil,
  tap,
  timer,
} from 'rxjs';
import type { BalancerArgs, Master } from '../../src/cluster/actor-args/balancer.ts';
import { onNoReply } from '../../src/kubernetes/informers/operators.ts';
import type { RelayEvent } from '../../src/kubernetes/ports/relay-port.ts';
import type { GatewayAddress } from '../../src/kubernetes/protocol/gateway.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { askRequest } from '../../src/runtime/actor/messages.ts';
import { relay } from './relay.ts';

/** Even on a busy machine, a gateway responds within this time. */
const borrowTimeoutMs = 4_000;
/** The time limit of a request for the port, and the pause before the next one. */
const returnRetryMs = 250;

export class PortLoan {
  readonly #context: StreamContext<BalancerArgs>;
  readonly #events$: Observable<RelayEvent>;
  readonly #listening$: Observable<GatewayAddress>;
  readonly #isSettled$: BehaviorSubject<boolean>;
  /** The master that has the port, or may have it. */
  #borrower: Master | null = null;

  constructor(context: StreamContext<BalancerArgs>, events$: Observable<RelayEvent>) {
    this.#context = context;
    this.#events$ = events$;
    this.#listening$ = events$.pipe(filter((event) => event.type === 'listening'));
    this.#isSettled$ = new BehaviorSubject(context.args.lendsPort !== true);
  }

  /** Emits once, as soon as clients can rely on the port. */
  get settled$(): Observable<unknown> {
    return this.#isSettled$.pipe(filter(Boolean), take(1));
  }

  /** Lends the port when `ready$` names a master, and takes it back. */
  run$(ready$: Observable<readonly string[]>, stop$: Observable<unknown>): Observable<Effect> {
    const { lendsPort, masters } = this.#context.args;
    const [master] = masters;
    if (lendsPort !== true || master === undefined) return EMPTY;
    return combineLatest([this.#listening$, ready$.pipe(filter((names) => names.length > 0))]).pipe(
      take(1),
      switchMap(([address]) => this.#loan$(master, address)),
      takeUntil(stop$),
    );
  }

  /** Makes the gateway close the port, and completes. Its clients still get their responses. */
  end$(): Observable<never> {
    return this.#borrower === null ? EMPTY : this.#askBack$(this.#borrower).pipe(ignoreElements());
  }

  #loan$(master: Master, address: GatewayAddress): Observable<Effect> {
    const over$ = this.#over$(master).pipe(take(1), ignoreElements(), shareReplay());
    const settle = (): void => this.#isSettled$.next(true);
    const lent$ = this.#events$.pipe(
      filter(({ type }) => type === 'unlistened'),
      take(1),
      switchMap(() => this.#lend$(master, address)),
      tap((isLent) => isLent && settle()),
      switchMap((isLent) => concat(isLent ? over$ : EMPTY, this.#takeBack$(master))),
      finalize(settle),
    );
    return merge(over$, lent$, of(relay({ type: 'unlisten' })));
  }

  /** Emits whether the gateway listens at the port. */
  #lend$(master: Master, { host, port }: GatewayAddress): Observable<boolean> {
    this.#borrower = master;
    const loan = { host, port, lender: this.#context.self.path };
    return this.#context
      .ask$(askRequest(master.gateway, 'borrow', loan, borrowTimeoutMs))
      .pipe(onNoReply(() => of(false)));
  }

  /** Emits when the master can no longer serve all clients. */
  #over$({ name, gateway, apiServer }: Master): Observable<unknown> {
    const context = this.#context;
    return merge(
      merge(context.watch$(gateway), context.watch$(apiServer)).pipe(filter(({ status }) => status === 'terminated')),
      context.args$.pipe(filter(({ masters }) => masters.length !== 1 || masters[0]?.name !== name)),
    );
  }

  /**
   * The relay retries listening by itself. The gateway's reply only makes it retry at once instead of after its
   * backoff.
   */
  #takeBack$(master: Master): Observable<Effect> {
    const relisten = relay({ type: 'relisten' });
    const asked$ = defer(() => this.#askBack$(master)).pipe(
      repeat({ delay: () => timer(returnRetryMs, this.#context.scheduler) }),
      filter(Boolean),
      take(1),
      map(() => relisten),
    );
    const back$ = this.#listening$.pipe(
      tap(() => {
        this.#borrower = null;
      }),
    );
    return merge(of(relisten), asked$, NEVER).pipe(takeUntil(back$));
  }

  /** Emits whether the gateway has replied. */
  #askBack$({ gateway }: Master): Observable<boolean> {
    return this.#context.ask$(askRequest(gateway, 'giveBack', null, returnRetryMs)).pipe(
      map(() => true),
      onNoReply(() => of(false)),
    );
  }
}
