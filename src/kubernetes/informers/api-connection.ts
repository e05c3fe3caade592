/**
 * An actor's connection to the API servers: a client for its requests, and the watches that keep its informers up to
 * date. It knows all servers. The preferred one, on the same master, comes first.
 *
 * If a watch ends normally, the next one goes to the preferred server. If a watch fails, the next one goes to the next
 * server. If all servers have failed in a row, there is a growing pause before the next attempt. Each watch continues
 * after the last revision that its informer has received, so no change is lost.
 */

import {
  catchError,
  defer,
  ignoreElements,
  map,
  merge,
  Observable,
  of,
  repeat,
  Subject,
  switchMap,
  tap,
  timer,
} from 'rxjs';
import { FailoverList } from '../../base/failover-list.ts';
import type { Random } from '../../base/random.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { StreamEndedError } from '../../runtime/actor/failure.ts';
import { subscription } from '../../runtime/actor/messages.ts';
import type { KubeObject } from '../api/object-meta.ts';
import { type ApiIdentity, ApiServerClient } from '../client/api-client.ts';
import type { ApiServerRef } from '../protocol/apiserver.ts';
import { exposeInformer } from './exposed-informer.ts';
import { type Change, Informer, type InformerOptions } from './informer.ts';
import { reconnectMaxMs, reconnectMinMs, watchCreditItems, watchOpenTimeoutMs, watchSilenceMs } from './limits.ts';
import { failAfterSilence } from './operators.ts';
import { watchRequest } from './watch-event.ts';
import { WatchReader } from './watch-reader.ts';

export interface ApiConnectionOptions extends Omit<ApiIdentity, 'servers'> {
  /** Emits the paths of the API servers immediately, and again when they change. The preferred server comes first. */
  readonly servers$: Observable<readonly ApiServerRef[]>;
  /** If a watch delivers nothing for this time, it counts as dead. */
  readonly silenceMs?: number;
}

/** The end of a watch. `isOrderly`: the server works and can be used again. */
class WatchEnded extends Error {
  readonly isOrderly: boolean;

  constructor(isOrderly: boolean) {
    super('the watch is over');
    this.isOrderly = isOrderly;
  }
}

export class ApiConnection {
  readonly client: ApiServerClient;
  /**
   * Keeps the client and the watches informed of the servers. Emits nothing and never completes. The actor must merge
   * it into its effects before everything that uses the connection, so that its errors are faults of the actor.
   */
  readonly upkeep$: Observable<never>;
  readonly #options: ApiConnectionOptions;
  readonly #context: StreamContext;
  readonly #random: Random;
  readonly #replaced$ = new Subject<void>();
  #servers: readonly ApiServerRef[] = [];

  constructor(options: ApiConnectionOptions, context: StreamContext) {
    const { servers$, credentials, userAgent } = options;
    this.#options = options;
    this.#context = context;
    this.#random = context.random.fork('informers');
    this.client = new ApiServerClient({ servers: [], credentials, userAgent });
    this.upkeep$ = servers$.pipe(
      tap((servers) => this.#replaceServers(servers)),
      switchMap((servers) => merge(...servers.map((path) => context.watch$(path)))),
      // The client leaves a server that hangs or is gone, before a request to this server exceeds its time limit.
      tap(({ path, status }) => {
        if (status !== 'running') this.client.leave(path);
      }),
      ignoreElements(),
    );
  }

  get hasServers(): boolean {
    return this.#servers.length > 0;
  }

  /** Returns an empty cache. It is filled while there is a subscription to its changes. */
  informer<T extends KubeObject>(options: InformerOptions<T>): Informer<T> {
    return new Informer<T>(options, this.#context.memo);
  }

  /**
   * Keeps `informer` up to date and emits its changes. Never completes. Emits an empty list when an attempt to watch
   * has failed.
   */
  changes$<T extends KubeObject>(informer: Informer<T>): Observable<readonly Change<T>[]> {
    return defer(() => {
      const servers = new FailoverList(this.#servers);
      // The preferred server may be cut off, and requests have already found this out.
      servers.select(this.client.server);
      const watch$ = defer(() => {
        servers.replace(this.#servers);
        return this.#watch$(informer, servers.current);
      });
      const changes$ = watch$.pipe(
        catchError((error: unknown) => {
          if (error instanceof WatchEnded && error.isOrderly) servers.select(servers.preferred);
          else if (error instanceof WatchEnded || error instanceof StreamEndedError) servers.next();
          else throw error;
          return of([]);
        }),
        repeat({ delay: () => timer(this.#pauseMs(informer.fruitlessWatches), this.#context.scheduler) }),
      );
      const { exposed } = this.#context;
      return exposed === undefined ? changes$ : changes$.pipe(exposeInformer(informer, exposed));
    });
  }

  /** Replaces the list of servers. Requests and watches stay at their server if the new list contains it. */
  #replaceServers(servers: readonly ApiServerRef[]): void {
    this.client.replaceServers(servers);
    this.#servers = servers;
    this.#replaced$.next();
  }

  /**
   * Returns one watch as a single Observable, because an actor has dozens of watches and each of their messages passes
   * through here. It ends with the error WatchEnded.
   */
  #watch$<T extends KubeObject>(informer: Informer<T>, server: ApiServerRef): Observable<readonly Change<T>[]> {
    const { stream$, watch$, scheduler } = this.#context;
    // Five to ten minutes, as in client-go. This spreads the ends of watches, and each new watch can go back to the
    // preferred server.
    const start = informer.begin(this.#random.integer(300, 600));
    const request = watchRequest(informer.selection, start, this.#options);
    const nextMs = this.#options.silenceMs ?? watchSilenceMs;
    const reader = new WatchReader(informer);
    const patience = { firstMs: watchOpenTimeoutMs, nextMs, scheduler };
    const read$ = stream$(subscription(server, 'open', request, watchCreditItems)).pipe(
      failAfterSilence(patience, () => new WatchEnded(false)),
      map((item) => reader.read(item)),
    );
    return new Observable((subscriber) => {
      const end = (isOrderly: boolean): void => subscriber.error(new WatchEnded(isOrderly));
      const error = (cause: unknown): void => subscriber.error(cause);
      subscriber.add(
        watch$(server).subscribe({
          next: ({ status }) => {
            if (status === 'unresponsive') end(false);
          },
          error,
        }),
      );
      subscriber.add(
        this.#replaced$.subscribe({
          next: () => {
            if (!this.#servers.includes(server)) end(true);
          },
          error,
        }),
      );
      subscriber.add(
        read$.subscribe({
          next: ({ changes, outcome }) => {
            if (changes !== null) subscriber.next(changes);
            if (outcome !== 'reading') end(outcome === 'relist');
          },
          error,
          complete: () => end(true),
        }),
      );
    });
  }

  #pauseMs(fruitlessWatches: number): number {
    const rounds = Math.floor(Math.max(0, fruitlessWatches - 1) / this.#servers.length);
    if (rounds === 0) return 0;
    const fullMs = Math.min(reconnectMaxMs, reconnectMinMs * 2 ** Math.min(rounds - 1, 20));
    return fullMs * (0.5 + 0.5 * this.#random.fraction());
  }
}
