/**
 * Determines the masters to which the load balancer sends new connections. Their gateway, which is the actor that
 * serves HTTPS, must listen, and their API server must report that it is ready. If a master has not served requests for
 * several seconds while another one has, its existing connections are reset, too. Otherwise, its watches would deliver
 * nothing, and their clients would not notice this.
 */

import {
  BehaviorSubject,
  concat,
  EMPTY,
  filter,
  ignoreElements,
  map,
  merge,
  type Observable,
  of,
  repeat,
  switchMap,
  take,
  tap,
  timer,
} from 'rxjs';
import { alignedDelayMs } from '../../src/base/aligned-timers.ts';
import type { Master } from '../../src/cluster/actor-args/balancer.ts';
import { onNoReply } from '../../src/kubernetes/informers/operators.ts';
import type { RelayCommand } from '../../src/kubernetes/ports/relay-port.ts';
import type { GatewayAddress } from '../../src/kubernetes/protocol/gateway.ts';
import { type BackendState, Backends } from '../../src/node/network/backends.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { type AskRequest, askRequest } from '../../src/runtime/actor/messages.ts';
import { relay } from './relay.ts';

/** Even on a busy machine, an API server responds within this time. */
const lostAfterMs = 4_000;

/**
 * A new connection waits for a ready master for this time, and is then refused. A busy master is not ready for a moment
 * now and then. Shorter than the ten seconds after which Go clients give up a TLS handshake.
 */
const joinTimeoutMs = 8_000;

/** If there was no new connection for `idleMs`, the interval between two checks grows by `idleIntervalFactor`. */
const idleMs = 10_000;
const idleIntervalFactor = 4;

/** A master that is shutting down gets new connections only if no other one can serve them. */
const lastResort: BackendState = { isAtLeader: false, hasStore: false };

export class ReadyMasters {
  readonly #backends = new Backends();
  /**
   * The time at which each master was last ready and had a store that responds. Does not contain masters whose
   * connections were reset.
   */
  readonly #servedAtMs = new Map<string, number>();
  #joinedAtMs = 0;
  readonly #names$ = new BehaviorSubject<readonly string[]>([]);
  readonly #probeMs: number;
  readonly #open$: Observable<unknown>;
  readonly #context: StreamContext;

  /** Connections wait until `open$` has emitted, even if a master is ready. */
  constructor(probeMs: number, open$: Observable<unknown>, context: StreamContext) {
    this.#probeMs = probeMs;
    this.#open$ = open$;
    this.#context = context;
  }

  /** Emits the names of the ready masters, and again when they change. */
  get names$(): Observable<readonly string[]> {
    return this.#names$;
  }

  /**
   * Checks these masters from now on. Other masters receive no more connections. Their existing connections end with
   * their gateways.
   */
  follow$(masters: readonly Master[]): Observable<Effect> {
    for (const name of this.#names$.value) if (!masters.some((master) => master.name === name)) this.#setNotReady(name);
    return merge(...masters.map((master) => this.#master$(master)));
  }

  /**
   * Emits the command for a new connection when a master is ready, or when `end$` emits or the wait is over. The client
   * cannot reach the masters in `cutOff`.
   */
  join$(connection: number, cutOff: readonly string[], end$: Observable<unknown>): Observable<Effect> {
    this.#joinedAtMs = this.#nowMs();
    const ready$ = this.#open$.pipe(
      switchMap(() => this.#names$),
      filter((names) => names.length > 0),
    );
    const timeout$ = timer(joinTimeoutMs, this.#context.scheduler);
    return merge(ready$, timeout$, end$).pipe(
      take(1),
      map(() => relay(this.#join(connection, cutOff))),
    );
  }

  #join(connection: number, cutOff: readonly string[]): RelayCommand {
    const backend = this.#backends.next(cutOff);
    if (backend === null) return { type: 'refuse', connection };
    const { name, host, port } = backend;
    return { type: 'join', connection, backend: name, host, port };
  }

  #master$(master: Master): Observable<Effect> {
    const { name, gateway } = master;
    return this.#context.watch$(gateway).pipe(
      switchMap(({ status }): Observable<Effect> => {
        if (status !== 'terminated') return this.#probes$(master);
        this.#setNotReady(name);
        return of(relay({ type: 'reset', backend: name }));
      }),
    );
  }

  /** Requests the address of the gateway, then checks repeatedly whether its API server is ready. */
  #probes$({ name, gateway, apiServer }: Master): Observable<Effect> {
    const timeoutMs = this.#probeMs * 4;
    const address$ = this.#reply$(askRequest(gateway, 'address', null, timeoutMs));
    const readiness$ = this.#reply$(askRequest(apiServer, 'readiness', null, timeoutMs));
    const probed$ = (address: GatewayAddress): Observable<Effect> =>
      readiness$.pipe(
        tap((readiness) => {
          if (readiness?.isReady !== true) this.#setNotReady(name);
          else this.#setReady({ name, ...address }, readiness.isShuttingDown ? lastResort : readiness);
          if (readiness?.isReady === true && readiness.hasStore) this.#servedAtMs.set(name, this.#nowMs());
        }),
        switchMap(() => this.#untilNextCheck$(name)),
        repeat(),
      );
    return address$.pipe(
      switchMap((address) => {
        if (address !== null && !('failure' in address)) return probed$(address);
        this.#setNotReady(name);
        return this.#untilNextCheck$(name);
      }),
      repeat(),
    );
  }

  #nowMs(): number {
    return this.#context.now().monotonicMs;
  }

  /** Returns whether a master has not served requests for a long time while another one has. */
  #isLost(name: string): boolean {
    const servedAtMs = this.#servedAtMs.get(name);
    if (servedAtMs === undefined || this.#nowMs() - servedAtMs < lostAfterMs) return false;
    return [...this.#servedAtMs.values()].some((atMs) => this.#nowMs() - atMs < lostAfterMs / 2);
  }

  #giveUp(name: string): Effect {
    this.#servedAtMs.delete(name);
    return relay({ type: 'reset', backend: name });
  }

  /** Emits null if there is no reply. */
  #reply$<Reply>(asked: AskRequest<Reply>): Observable<Reply | null> {
    return this.#context.ask$(asked).pipe(onNoReply(() => of(null)));
  }

  /** Resets the connections of a lost master. Completes when it is time for the next check. */
  #untilNextCheck$(name: string): Observable<Effect> {
    return concat(this.#isLost(name) ? of(this.#giveUp(name)) : EMPTY, this.#pause$(name));
  }

  /** Waits until the next check. A master that is not ready is checked more often. */
  #pause$(name: string): Observable<never> {
    const isReady = this.#names$.value.includes(name);
    const isIdle = this.#nowMs() - this.#joinedAtMs > idleMs;
    const intervalMs = this.#probeMs * (isIdle ? idleIntervalFactor : 1);
    const pauseMs = isReady ? alignedDelayMs(intervalMs, this.#nowMs(), intervalMs) : this.#probeMs / 10;
    return timer(pauseMs, this.#context.scheduler).pipe(ignoreElements());
  }

  #setReady(backend: Parameters<Backends['setReady']>[0], state: BackendState): void {
    this.#backends.setReady(backend, state);
    this.#publishNames();
  }

  #setNotReady(name: string): void {
    this.#backends.setNotReady(name);
    this.#publishNames();
  }

  #publishNames(): void {
    this.#names$.next(this.#backends.ready().map(({ name }) => name));
  }
}
