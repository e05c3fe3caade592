/**
 * An actor's connection to the API servers: a client for its requests, and the watches that keep its informers up to
 * date. It knows all servers. The preferred one, on the same master, comes first.
 */

import {
  defer,
  delay,
  filter,
  identity,
  ignoreElements,
  type MonoTypeOperatorFunction,
  merge,
  Observable,
  of,
  switchMap,
  tap,
} from 'rxjs';
import { backoffMs } from '../../base/backoff.ts';
import type { Random } from '../../base/random.ts';
import { hasShortcut, type ShortcutSettings } from '../../base/shortcuts.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { type Watched } from '../../runtime/actor/interactions.ts';
import { subscription } from '../../runtime/actor/messages.ts';
import type { KubeObject } from '../api/object-meta.ts';
import { type ApiIdentity, ApiServerClient } from '../client/api-client.ts';
import type { ApiServerRef } from '../protocol/apiserver.ts';
import { exposeInformer } from './exposed-informer.ts';
import { type Change, Informer, type InformerOptions } from './informer.ts';
import { LastingConnection } from './lasting-connection.ts';
import { reconnectMaxMs, reconnectMinMs, spreadGrowthMax, watchCreditItems, watchSilenceMs } from './limits.ts';
import { Reflector, type ReflectorSources } from './reflector.ts';
import type { WatchSelection } from './watch-event.ts';

export interface ApiConnectionOptions extends Pick<ApiIdentity, 'credentials' | 'userAgent'>, ShortcutSettings {
  /** Emits the paths of the API servers immediately, and again when they change. The preferred server comes first. */
  readonly servers$: Observable<readonly ApiServerRef[]>;
  /** If a watch delivers nothing for this time, it counts as dead. */
  readonly silenceMs?: number;
  /** By which factor bookmarks are less frequent than usual. */
  readonly bookmarkFactor?: number;
  /**
   * For clients that exist in thousands. They leave an unresponsive server after a random time of up to this length,
   * unless it has recovered, and also wait as long before they open a failed watch again. Default: 0.
   */
  readonly reconnectSpreadMs?: number;
}

export class ApiConnection {
  readonly client: ApiServerClient;
  /**
   * Keeps the client and the watches informed of the servers. Emits nothing and never completes. The actor must merge
   * it into its effects before everything that uses the connection, so that its errors are faults of the actor.
   */
  readonly upkeep$: Observable<never>;
  /** Emits the only server that is in use, each time it changes. Emits null if any server can be used. */
  readonly pinned$: Observable<ApiServerRef | null>;
  readonly #context: StreamContext;
  readonly #sources: ReflectorSources;
  /** By their informers. */
  readonly #reflectors = new Map<object, Pick<Reflector<KubeObject>, 'replaceServers' | 'checkServer' | 'restart'>>();
  readonly #unresponsive = new Set<string>();
  #servers: readonly ApiServerRef[] = [];

  constructor(options: ApiConnectionOptions, context: StreamContext) {
    const {
      servers$,
      credentials,
      userAgent,
      withoutShortcuts = [],
      bookmarkFactor = 1,
      reconnectSpreadMs = 0,
      silenceMs = watchSilenceMs * bookmarkFactor,
    } = options;
    const random = context.random.fork('informers');
    const lasting = hasShortcut(options, 'nextServer') ? null : new LastingConnection(context);
    const onHeard = lasting === null ? undefined : () => lasting.noteHeard();
    this.pinned$ = lasting?.server$ ?? of(null);
    this.#context = context;
    this.#sources = {
      onHeard,
      open$: (server, request) => context.stream$(subscription(server, 'open', request, watchCreditItems)),
      scheduler: context.scheduler,
      silenceMs,
      bookmarkFactor,
      credentials,
      userAgent,
      // Five to ten minutes, as in client-go. This spreads the ends of watches, and each new watch can go back to the
      // preferred server.
      watchSeconds: () => random.integer(300, 600),
      isUnresponsive: (server) => this.#unresponsive.has(server),
      moveOn: backToPreferred(random, reconnectSpreadMs),
    };
    this.client = new ApiServerClient({ servers: [], credentials, userAgent, onHeard, withoutShortcuts });
    this.upkeep$ =
      lasting === null
        ? this.#failOver$(servers$, patient(reconnectSpreadMs, random, context))
        : this.#stay$(lasting, servers$);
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
    const changes$ = new Observable<readonly Change<T>[]>((subscriber) => {
      const reflector = new Reflector(informer, subscriber, this.#sources);
      this.#reflectors.set(informer, reflector);
      // The preferred server may be cut off, and requests have already found this out.
      reflector.start(this.#servers, this.client.server);
      return () => {
        this.#reflectors.delete(informer);
        reflector.stop();
      };
    });
    const { exposed } = this.#context;
    return exposed === undefined ? changes$ : defer(() => changes$.pipe(exposeInformer(informer, exposed)));
  }

  /** Makes an informer list and watch other objects of its resource. Its subscriber receives the differences. */
  reselect(informer: Informer, selection: WatchSelection): void {
    informer.reselect(selection);
    this.#reflectors.get(informer)?.restart();
  }

  #failOver$(servers$: ApiConnectionOptions['servers$'], waited: MonoTypeOperatorFunction<Watched>): Observable<never> {
    return servers$.pipe(
      tap((servers) => this.#replaceServers(servers)),
      switchMap((servers) => merge(...servers.map((path) => this.#context.watch$(path).pipe(waited)))),
      tap((watched) => this.#observe(watched)),
      ignoreElements(),
    );
  }

  #stay$(lasting: LastingConnection, servers$: ApiConnectionOptions['servers$']): Observable<never> {
    const used$ = lasting.server$.pipe(
      filter((server) => server !== null),
      tap((server) => this.#replaceServers([server])),
      ignoreElements(),
    );
    return merge(used$, lasting.keep$(servers$));
  }

  /** Replaces the list of servers. Requests and watches stay at their server if the new list contains it. */
  #replaceServers(servers: readonly ApiServerRef[]): void {
    this.client.replaceServers(servers);
    this.#servers = servers;
    for (const reflector of this.#reflectors.values()) reflector.replaceServers(servers);
  }

  /** Leaves a server that hangs or is gone, before a request to this server exceeds its time limit. */
  #observe({ path, status }: Watched): void {
    if (status !== 'running') this.client.leave(path);
    if (status === 'unresponsive') this.#unresponsive.add(path);
    else this.#unresponsive.delete(path);
    for (const reflector of this.#reflectors.values()) reflector.checkServer();
  }
}

/** Delays the report that a server is unresponsive, and drops it if another report comes first. */
function patient(spreadMs: number, random: Random, { scheduler }: StreamContext): MonoTypeOperatorFunction<Watched> {
  if (spreadMs === 0) return identity;
  return switchMap((watched) =>
    watched.status === 'unresponsive' ? of(watched).pipe(delay(spreadMs * random.fraction(), scheduler)) : of(watched),
  );
}

/**
 * If a watch ends normally, the next one goes to the preferred server, and otherwise to the next server. If all servers
 * have failed in a row, there is a growing pause.
 */
function backToPreferred(random: Random, spreadMs: number): ReflectorSources['moveOn'] {
  return (servers, isOrderly, fruitlessWatches) => {
    if (isOrderly) servers.select(servers.preferred);
    else servers.next();
    const rounds = Math.floor(Math.max(0, fruitlessWatches - 1) / servers.members.length);
    const pauseMs =
      rounds === 0 ? 0 : backoffMs(rounds - 1, reconnectMinMs, reconnectMaxMs) * (0.5 + 0.5 * random.fraction());
    return isOrderly || spreadMs === 0
      ? pauseMs
      : pauseMs + backoffMs(rounds, spreadMs, spreadGrowthMax * spreadMs) * random.fraction();
  };
}
