/**
 * Chooses the API server of a client that has one HTTP/2 connection through a load balancer, as a kubelet has. The
 * connection lasts until its server ends or fails the health check of client-go, even if its requests fail. So a client
 * stays with a hung server for 45 s, and with one that has lost the store for as long as it runs.
 */
import { BehaviorSubject, defer, filter, ignoreElements, merge, type Observable, repeat, take, tap } from 'rxjs';
import { must } from '../../base/assert.ts';
import type { StreamContext } from '../../runtime/actor/actor.ts';
import { ask, type Flow, sleep } from '../../runtime/actor/flow.ts';
import type { ApiServerReadiness, ApiServerRef } from '../protocol/apiserver.ts';

/** client-go sends a ping after this time without a frame, and closes the connection if no response follows. */
const readIdleMs = 30_000;
const pingTimeoutMs = 15_000;
/** The time limit of client-go for a TLS handshake. */
const handshakeMs = 10_000;
/** A load balancer knows already which servers are ready, so the question must not take long. */
const readinessTimeoutMs = 250;

export class LastingConnection {
  readonly #context: StreamContext;
  readonly #server$ = new BehaviorSubject<ApiServerRef | null>(null);
  #closesAtMs = 0;

  constructor(context: StreamContext) {
    this.#context = context;
  }

  /** Emits the server of each connection, and null before the first one. */
  get server$(): Observable<ApiServerRef | null> {
    return this.#server$;
  }

  /** Records that the server has sent something. */
  noteHeard(): void {
    this.#closesAtMs = this.#nowMs() + readIdleMs + pingTimeoutMs;
  }

  /** Connects to the first of `servers$`, and to another one whenever the connection ends. Emits nothing. */
  keep$(servers$: Observable<readonly ApiServerRef[]>): Observable<never> {
    const { run$, watch$ } = this.#context;
    let servers: readonly ApiServerRef[] = [];
    const known$ = servers$.pipe(tap((all) => (servers = all)));
    const connection$ = defer(() => {
      const server = this.#server$.value ?? this.#open(must(servers[0], 'a client needs an API server'));
      return merge(
        watch$(server).pipe(filter(({ status }) => status === 'terminated')),
        servers$.pipe(filter((all) => !all.includes(server))),
        run$(() => this.#untilSilent(server)),
      ).pipe(take(1));
    });
    const reconnected$ = run$(() => this.#findReady(() => servers)).pipe(tap((server) => this.#open(server)));
    return merge(known$, connection$.pipe(repeat({ delay: () => reconnected$ }))).pipe(ignoreElements());
  }

  #open(server: ApiServerRef): ApiServerRef {
    this.#closesAtMs = this.#nowMs() + handshakeMs;
    if (server !== this.#server$.value) this.#server$.next(server);
    return server;
  }

  *#untilSilent(server: ApiServerRef): Flow<void> {
    while (this.#nowMs() < this.#closesAtMs) {
      const leftMs = this.#closesAtMs - this.#nowMs();
      // A ping is sent again after a while, because TCP would not lose it.
      const pingAttemptMs = Math.min(leftMs, pingTimeoutMs / 3);
      if (leftMs > pingTimeoutMs) yield* sleep(leftMs - pingTimeoutMs);
      else if ((yield* ask(server, 'readiness', null, pingAttemptMs)).type === 'reply') this.noteHeard();
      else yield* sleep(Math.min(readinessTimeoutMs, Math.max(0, this.#closesAtMs - this.#nowMs())));
    }
  }

  *#findReady(servers: () => readonly ApiServerRef[]): Flow<ApiServerRef> {
    const { random } = this.#context;
    // The time limit grows, because the servers may be far away.
    for (let timeoutMs = readinessTimeoutMs; ; timeoutMs = Math.min(handshakeMs, 2 * timeoutMs)) {
      const former = this.#server$.value;
      const others = random.shuffle(servers().filter((server) => server !== former));
      for (const server of [...others, ...servers().filter((each) => each === former)]) {
        const outcome = yield* ask(server, 'readiness', null, timeoutMs);
        if (outcome.type === 'reply' && passesChecks(outcome.reply)) return server;
      }
      yield* sleep(readinessTimeoutMs);
    }
  }

  #nowMs(): number {
    return this.#context.now().monotonicMs;
  }
}

function passesChecks({ isReady, hasStore, isShuttingDown }: ApiServerReadiness): boolean {
  return isReady && hasStore && isShuttingDown !== true;
}
