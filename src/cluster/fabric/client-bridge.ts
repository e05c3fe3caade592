/**
 * Applies the faults of one client to its messages on their way to and from the bridge (bridge.ts). A client is the
 * user's whole program, or a part of it that can have faults of its own.
 *
 * While a client is paused, its calls do not leave and replies do not arrive, but time passes, so the cluster sees the
 * same as with a suspended process, whether it is simulated or not. While it is cut off, its messages wait as in a TCP
 * connection, but it keeps running, and its requests time out.
 */

import { concatMap, from, map, Observable, of } from 'rxjs';
import type { ClientSockets } from '../../kubernetes/ports/simulated-pods.ts';
import { sendFailures } from '../../runtime/actor/failure.ts';
import type { AskOutcome } from '../../runtime/actor/flow.ts';
import type { ActorPath, ItemOf, Protocol, ReplyOf, RequestOf } from '../../runtime/actor/protocol.ts';
import { ClientLinks } from '../../runtime/fabric/client-links.ts';
import type { FabricEnvironment } from '../../runtime/fabric/environment.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Bridge, Pacing } from './bridge.ts';

/** What clients of the store and of the API servers use. */
export type ActorCalls = Pick<Bridge, 'ask' | 'stream' | 'isClosed' | 'closed$'>;

export interface ClientOptions {
  /** The name in fault plans and traces. */
  readonly name?: string;
  /** Is called with each reply. */
  readonly onReply?: (reply: unknown) => void;
  /** Where the client is in the network. Default: it has no latency to any member, and uses any of them. */
  readonly location?: {
    /** The client shares the faults of this site, and cannot reach what a fault plan has cut off. */
    readonly site: string;
    /** Returns how long a message travels between the client and an actor, in milliseconds. */
    readonly delayMs: (path: string) => number;
    /** Chooses among servers that are equally near. */
    readonly number: number;
    /** After this time without a reply, the client moves to the next server. */
    readonly timeoutMs: number;
  };
}

/** Holds its callers while it is closed. */
class Gate {
  #closed: { readonly opened: Promise<void>; readonly open: () => void } | null = null;

  get isClosed(): boolean {
    return this.#closed !== null;
  }

  close(): void {
    if (this.#closed !== null) return;
    const { promise: opened, resolve: open } = Promise.withResolvers<void>();
    this.#closed = { opened, open };
  }

  open(): void {
    const closed = this.#closed;
    this.#closed = null;
    closed?.open();
  }

  async pass<T>(value: T): Promise<T> {
    while (this.#closed !== null) await this.#closed.opened;
    return value;
  }
}

/** A client avoids a server that could not serve until it serves again, or for this number of timeouts. */
const avoidedTimeouts = 3;

const retransmissionMs = 200;

const timedOut = { type: 'failed', failure: sendFailures.deadlineExceeded } as const;

export class ClientBridge implements ActorCalls {
  readonly links: ClientLinks;
  readonly #bridge: Bridge;
  readonly #fabric: Pick<Fabric, 'after' | 'monotonicMs' | 'environment'>;
  readonly #options: ClientOptions;
  readonly #process = new Gate();
  readonly #network = new Gate();
  /** The time until which the client avoids each server that could not serve. */
  readonly #avoidedUntilMs = new Map<string, number>();
  readonly #probed = new Set<string>();
  /** The servers of each kind that have accepted connections at some time, by the probe for that kind. */
  readonly #known = new Map<unknown, ReadonlySet<string>>();
  #cuts = 0;

  constructor(bridge: Bridge, fabric: Pick<Fabric, 'after' | 'monotonicMs' | 'environment'>, options: ClientOptions) {
    this.links = new ClientLinks(fabric);
    this.#bridge = bridge;
    this.#fabric = fabric;
    this.#options = options;
  }

  get isClosed(): boolean {
    return this.#bridge.isClosed;
  }

  get closed$(): Observable<void> {
    return this.#bridge.closed$;
  }

  get isPaused(): boolean {
    return this.#process.isClosed;
  }

  pause(): void {
    this.#process.close();
  }

  resume(): void {
    this.#process.open();
  }

  cutOff(): void {
    this.#cuts += 1;
    this.#network.close();
  }

  reconnect(): void {
    this.#cuts = Math.max(0, this.#cuts - 1);
    if (this.#cuts === 0) this.#network.open();
  }

  /**
   * Returns the servers that this client uses. With a `location`, that is the nearest one that it does not avoid.
   * During an election healthy servers fail too, so `probe` sends a read through `ask` to each avoided server, one read
   * at a time, to find out when it serves again.
   */
  usable<Path extends string>(servers: readonly Path[], probe: (server: Path) => Promise<unknown>): readonly Path[] {
    const { location } = this.#options;
    if (location === undefined || servers.length === 0) return servers;
    const known = new Set([...(this.#known.get(probe) ?? []), ...servers]);
    this.#known.set(probe, known);
    // A server that starts again accepts connections some seconds before it serves.
    for (const path of known) if (!servers.includes(path as Path)) this.#avoid(path, location);
    const nowMs = this.#fabric.monotonicMs();
    const usableAtMs = (path: string): number => Math.max(nowMs, this.#avoidedUntilMs.get(path) ?? 0);
    for (const path of servers.filter((each) => usableAtMs(each) > nowMs && !this.#probed.has(each))) {
      this.#probed.add(path);
      void probe(path).finally(() => this.#probed.delete(path));
    }
    const soonestMs = Math.min(...servers.map(usableAtMs));
    const all = servers.filter((path) => usableAtMs(path) === soonestMs);
    const leastMs = Math.min(...all.map(location.delayMs));
    const nearest = all.filter((path) => location.delayMs(path) === leastMs);
    return [nearest[location.number % nearest.length] as Path];
  }

  /**
   * Wraps the sockets that `open` returns, so that the faults of this client also apply to its connections to pods in a
   * simulation.
   */
  socketsIn(open: (name: string) => ClientSockets | undefined): ClientSockets | undefined {
    const sockets = open(this.#options.name ?? 'bridge');
    return sockets && ((receive) => this.#carrying(true, sockets(this.#carrying(false, receive))));
  }

  /** Returns a function that passes packets to `take` in their order. */
  #carrying<Packet>(isRequest: boolean, take: (packet: Packet) => void): (packet: Packet) => void {
    let last: Promise<unknown> = Promise.resolve();
    return (packet) => {
      last = Promise.all([last, this.#transmit('pods', isRequest)]).then(async () =>
        take(await this.whenRunning(packet)),
      );
    };
  }

  /** Resolves when a packet has passed the faults of the network. A lost one is sent again, as by TCP. */
  async #transmit(server: string, isRequest: boolean): Promise<void> {
    await this.#network.pass(null);
    const delayMs = this.links.delayMs(server, isRequest);
    if (delayMs === Infinity) await this.#travel(retransmissionMs).then(() => this.#transmit(server, isRequest));
    else if (delayMs > 0) await this.#travel(delayMs);
  }

  /** Resolves with `value` as soon as the client is not paused. */
  whenRunning<T>(value: T): Promise<T> {
    return this.#process.pass(value);
  }

  ask<P extends Protocol, Type extends keyof P['asks'] & string>(
    to: ActorPath<P>,
    body: { readonly type: Type; readonly request: RequestOf<P['asks'][Type]> },
    timeoutMs: number,
  ): Promise<AskOutcome<ReplyOf<P['asks'][Type]>>> {
    const { callListeners } = this.#bridge;
    if (callListeners.size === 0) return this.#ask(to, body, timeoutMs);
    const listening = Array.from(callListeners, (listen) => listen(to, body, this.#options.name));
    const outcome = this.#ask(to, body, timeoutMs);
    // The caller gets the original Promise, because another microtask could change a simulated run.
    for (const take of listening) void outcome.then(take, () => {});
    return outcome;
  }

  async #ask<P extends Protocol, Type extends keyof P['asks'] & string>(
    to: ActorPath<P>,
    body: { readonly type: Type; readonly request: RequestOf<P['asks'][Type]> },
    timeoutMs: number,
  ): Promise<AskOutcome<ReplyOf<P['asks'][Type]>>> {
    if (this.#process.isClosed) await this.whenRunning(null);
    const { location } = this.#options;
    const endMs = this.#fabric.monotonicMs() + Math.min(timeoutMs, location?.timeoutMs ?? Infinity);
    if (this.#network.isClosed && !(await this.#reconnectsBefore(endMs))) return this.whenRunning(timedOut);
    const delayMs = location?.delayMs(to) ?? 0;
    if (delayMs > 0) await this.#travel(delayMs);
    const requestMs = this.links.delayMs(to, true);
    const send = (withinMs: number) => {
      if (requestMs > 0) this.#bridge.onClientFault(body, { isRequest: true, delayMs: requestMs, isOverdue: false });
      return this.#bridge.ask(to, this.#signed(body), withinMs);
    };
    // A request that arrives after its timeout still takes effect.
    const unsent = requestMs > 0 && (await this.links.carry(requestMs, endMs, () => send(timeoutMs)));
    if (unsent) return this.whenRunning(this.#noted(to, { type: 'failed', failure: unsent }));
    const outcome = await send(Math.max(1, endMs - this.#fabric.monotonicMs()));
    if (delayMs > 0) await this.#travel(delayMs);
    const replyMs = this.links.delayMs(to, false);
    if (replyMs > 0 && outcome.type === 'reply') {
      const isOverdue = this.#fabric.monotonicMs() + replyMs >= endMs;
      this.#bridge.onClientFault(body, { isRequest: false, delayMs: replyMs, isOverdue });
    }
    const unanswered = replyMs > 0 && (await this.links.carry(replyMs, endMs));
    if (unanswered) return this.whenRunning(this.#noted(to, { type: 'failed', failure: unanswered }));
    this.#noted(to, outcome);
    if (this.#network.isClosed && !(await this.#reconnectsBefore(endMs))) return this.whenRunning(timedOut);
    if (outcome.type !== 'failed') this.#options.onReply?.(outcome.reply);
    return this.#process.isClosed ? this.whenRunning(outcome) : outcome;
  }

  /** Avoids a server that could not serve, and returns to one that has. Returns the outcome. */
  #noted<Outcome extends AskOutcome<unknown>>(server: string, outcome: Outcome): Outcome {
    const { location } = this.#options;
    if (location === undefined) return outcome;
    if (cannotServe(outcome)) this.#avoid(server, location);
    else if (outcome.type === 'reply') this.#avoidedUntilMs.delete(server);
    return outcome;
  }

  #avoid(server: string, { timeoutMs }: NonNullable<ClientOptions['location']>): void {
    this.#avoidedUntilMs.set(server, this.#fabric.monotonicMs() + avoidedTimeouts * timeoutMs);
  }

  stream<P extends Protocol, Type extends keyof P['streams'] & string>(
    to: ActorPath<P>,
    body: { readonly type: Type; readonly request: RequestOf<P['streams'][Type]> },
    pacing?: Pacing,
  ): Observable<ItemOf<P['streams'][Type]>> {
    const items$ = this.#bridge.stream(to, this.#signed(body), pacing);
    const delayMs = this.#options.location?.delayMs(to);
    const arriving$ =
      delayMs === undefined
        ? items$
        : items$.pipe(
            map((item) => ({ item, arrived: this.#travel(delayMs).then(() => this.#transmit(to, false)) })),
            concatMap(arrival),
          );
    const received$ = arriving$.pipe(
      concatMap((item) => {
        if (!this.#network.isClosed && !this.#process.isClosed) return of(item);
        return from(this.#network.pass(item).then(() => this.whenRunning(item)));
      }),
    );
    return inAsyncContext(received$, this.#fabric.environment);
  }

  #signed<Body extends { readonly request: unknown }>(body: Body): Body {
    const { name } = this.#options;
    const { request } = body;
    // A request to a spawned actor can have any value as its request.
    if (name !== undefined) this.#bridge.senders.set(typeof request === 'object' ? (request ?? body) : body, name);
    return body;
  }

  #reconnectsBefore(endMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const cancel = this.#fabric.after(Math.max(0, endMs - this.#fabric.monotonicMs()), () => resolve(false));
      void this.#network.pass(true).then(resolve).then(cancel);
    });
  }

  #travel(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.#fabric.after(delayMs, resolve));
  }
}

/** Returns whether a server was silent, or has replied that it has no store with a leader. */
function cannotServe(outcome: AskOutcome<unknown>): boolean {
  if (outcome.type === 'failed') return outcome.failure.code === 'deadlineExceeded';
  const { status, error } = (outcome.reply ?? {}) as {
    readonly status?: unknown;
    readonly error?: { readonly code: string };
  };
  return (typeof status === 'number' && status >= 500) || error?.code === 'noLeader';
}

/** Subscribers keep their AsyncLocalStorage, as with the callbacks of Node.js. */
function inAsyncContext<Item>(items$: Observable<Item>, environment: FabricEnvironment): Observable<Item> {
  return new Observable((subscriber) => {
    const inContext = environment.captureContext();
    return items$.subscribe({
      next: (item) => inContext(() => subscriber.next(item)),
      error: (error: unknown) => inContext(() => subscriber.error(error)),
      complete: () => inContext(() => subscriber.complete()),
    });
  });
}

/** Items travel at the same time, and arrive in their order. */
function arrival<Item>({ item, arrived }: { readonly item: Item; readonly arrived: Promise<void> }): Promise<Item> {
  return arrived.then(() => item);
}
