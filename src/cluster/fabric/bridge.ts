/**
 * Connects user code with actors. The bridge is an actor on the main thread. It turns calls into asks and
 * subscriptions, and their replies into Promises and Observables. Its messages are like those of other actors, so
 * faults and simulation apply to them, too.
 */

import { AsyncSubject, Observable, Subject } from 'rxjs';
import { assert } from '../../base/assert.ts';
import type { MemberChangeReply, MembershipProtocol } from '../../kubernetes/protocol/membership.ts';
import type { StepMachine } from '../../runtime/actor/actor.ts';
import { isStopRequest, type SpawnedBody } from '../../runtime/actor/control.ts';
import type { Effect } from '../../runtime/actor/effect.ts';
import { Exchanges, type StreamReader, type SubscribeEffect } from '../../runtime/actor/exchanges.ts';
import { StreamEndedError, type StreamEndReason, sendFailures } from '../../runtime/actor/failure.ts';
import type { AskOutcome } from '../../runtime/actor/flow.ts';
import type { Input } from '../../runtime/actor/input.ts';
import type { StreamSource } from '../../runtime/actor/interactions.ts';
import { subscription } from '../../runtime/actor/messages.ts';
import type { ActorPath, Ask, Body, ItemOf, Protocol, ReplyOf, RequestOf } from '../../runtime/actor/protocol.ts';
import { defineRole, type Role } from '../../runtime/actor/role.ts';
import type { ThrownError } from '../../runtime/actor/thrown.ts';
import { markCallSite } from '../../runtime/spawned/call-sites.ts';
import type { ClientFaultListener } from './core/client-faults.ts';

/** How many items can be on their way to user code. */
const streamCredit = 256;

/** The credit of a stream from a spawned actor, which user code grants as it consumes the items. */
export type Pacing = Omit<StreamSource<unknown>, 'to' | 'body'>;

/** The effects (messages to send) that user code causes reach the bridge actor as events of its I/O port `code`. */
interface BridgeEvents {
  readonly code: readonly Effect[];
}

/** Is called with a request of user code. Returns a function that takes its outcome. */
export type AskListener = (to: string, body: Body) => (outcome: AskOutcome<unknown>) => void;

/** Like AskListener, but sees the request and its outcome on the client's side of the client's own faults. */
export type CallListener = (to: string, body: Body, client: string | undefined) => ReturnType<AskListener>;

export class Bridge {
  readonly askListeners = new Set<AskListener>();
  readonly callListeners = new Set<CallListener>();
  /** Emits the name of a client each time that it wants to send a request, but no API server is running. */
  readonly unserved$ = new Subject<string | undefined>();
  readonly path: string;
  /**
   * Called before a reply or an item reaches user code. The simulator then runs that code before its clock advances.
   */
  onDelivery: () => void = () => {};
  /** Sends the effects that user code causes. The simulator replaces this function in order to record them. */
  emit: (effects: readonly Effect[]) => void = (effects) => this.emitted(effects);
  /** Responds to the requests that actors send to the program. */
  respond: (asked: Ask<MembershipProtocol>) => Promise<MemberChangeReply> = () => new Promise(() => {});
  /** Removes a top-level actor, for another actor that stops it. */
  removeActor: (name: string) => Promise<void> = () => new Promise(() => {});
  /** The name of the client that has sent each request, for the traces of simulated runs. */
  readonly senders = new WeakMap<object, string>();
  /**
   * Is called for each request or reply that a fault of its client delays or drops, for the traces of simulated runs.
   */
  onClientFault: ClientFaultListener = () => {};
  readonly #closed$ = new AsyncSubject<void>();
  readonly #exchanges = new Exchanges();
  readonly #watches = new Map<string, Set<(input: Extract<Input, { type: 'watched' }>) => void>>();
  /** The watched paths whose last status was not `terminated`. */
  readonly #livePaths = new Set<string>();
  #toActors: (effects: readonly Effect[]) => void = () => {};
  #state: 'open' | 'closing' | 'closed' = 'open';

  constructor(path: string) {
    this.path = path;
  }

  /** True after the cluster has ended. */
  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  /** Emits when the cluster has ended, also to later subscribers. */
  get closed$(): Observable<void> {
    return this.#closed$;
  }

  role(): Role {
    const machine: StepMachine<null, null, MembershipProtocol, BridgeEvents> = {
      init: (_args, { self }) => {
        // After a crash of this actor, no reply will come for the requests of its former incarnation.
        if (self.incarnation > 1) this.#exchanges.endAll('peerFailed');
        return null;
      },
      step: (_state, input) => this.#step(input),
    };
    const role = defineRole({
      name: 'bridge',
      machine,
      ports: {
        code: (emit) => {
          this.#toActors = emit;
          return { handle: () => {}, close: () => {} };
        },
      },
    });
    // User code sees a reply only when its Promise settles, and must see it before the end of the actor that sent it.
    const mustYield: Role['mustYield'] = (previous, next) => next === 'watched' && previous !== 'watched';
    return { mustYield, ...role };
  }

  /** Sends an actor a request. Resolves with the reply or the failure, and never rejects. */
  ask<P extends Protocol, Type extends keyof P['asks'] & string>(
    to: ActorPath<P>,
    body: { readonly type: Type; readonly request: RequestOf<P['asks'][Type]> },
    timeoutMs: number,
  ): Promise<AskOutcome<ReplyOf<P['asks'][Type]>>> {
    if (this.#state === 'closed') return Promise.resolve({ type: 'failed', failure: sendFailures.cancelled });
    const listening = this.askListeners.size === 0 ? [] : Array.from(this.askListeners, (listen) => listen(to, body));
    return new Promise((resolve) => {
      const asking = this.#exchanges.ask<ReplyOf<P['asks'][Type]>>(
        { to, body: markCallSite(body), timeoutMs },
        (outcome) => {
          for (const take of listening) take(outcome);
          this.onDelivery();
          resolve(outcome);
          return [];
        },
      );
      this.emit([asking]);
    });
  }

  /** Passes effects to the actor that executes them. */
  emitted(effects: readonly Effect[]): void {
    this.#toActors(effects);
  }

  /**
   * Replays effects that the bridge of the original cluster has sent, while this cluster is being forked from it. The
   * requests and subscriptions are sent again, but no user code waits for them. Replies are processed in the same way
   * as in the original, so that the actors see no difference.
   */
  emittedBefore(effects: readonly Effect[]): void {
    for (const effect of effects) this.#openAgain(effect);
    this.#toActors(effects);
  }

  /** Sends a message to an actor. */
  tell<P extends Protocol, Type extends keyof P['tells'] & string>(
    to: ActorPath<P>,
    body: { readonly type: Type; readonly message: P['tells'][Type] },
  ): void {
    this.emit([{ type: 'send', to, body: markCallSite(body) }]);
  }

  /**
   * Opens a stream for each subscriber. Completes if the actor ends the stream with `completed`. Otherwise errors with
   * StreamEndedError.
   */
  stream<P extends Protocol, Type extends keyof P['streams'] & string>(
    to: ActorPath<P>,
    { type, request }: { readonly type: Type; readonly request: RequestOf<P['streams'][Type]> },
    pacing?: Pacing,
  ): Observable<ItemOf<P['streams'][Type]>> {
    return new Observable((subscriber) => {
      const { credit = streamCredit, isReliable = false, more$ } = pacing ?? {};
      const subscribing: SubscribeEffect = this.#exchanges.subscribe(
        { isReliable, ...subscription(to, type, request, credit) },
        this.#reader(
          () => subscribing,
          (item) => subscriber.next(item),
          (reason, cause) => {
            if (reason === 'completed' || this.#state !== 'open') subscriber.complete();
            else subscriber.error(new StreamEndedError(to, reason, cause));
          },
        ),
      );
      const { id } = subscribing;
      subscriber.add(more$?.subscribe((messages) => this.emit([{ type: 'credit', id, messages }])));
      markCallSite(subscribing.body);
      this.emit([subscribing]);
      return () => {
        if (this.#exchanges.close(id)) this.emit([{ type: 'unsubscribe', id }]);
      };
    });
  }

  /** Emits the status of an actor, then each change of it. */
  watch(path: string): Observable<Extract<Input, { type: 'watched' }>> {
    return new Observable((subscriber) => {
      const watchers = this.#watches.get(path) ?? new Set();
      const next = (input: Extract<Input, { type: 'watched' }>): void => subscriber.next(input);
      this.#watches.set(path, watchers.add(next));
      // A new watch of an actor that has just ended reports that at once, before its last messages have arrived. So
      // later subscribers join the watch of a live actor.
      if (this.#livePaths.has(path)) this.emit([{ type: 'watch', path }]);
      else
        this.emit([
          { type: 'unwatch', path },
          { type: 'watch', path },
        ]);
      return () => {
        watchers.delete(next);
        if (watchers.size > 0) return;
        this.#livePaths.delete(path);
        this.emit([{ type: 'unwatch', path }]);
      };
    });
  }

  /** The cluster begins to stop. From now on all streams complete, for any reason that they end. */
  prepareToClose(): void {
    this.#state = 'closing';
  }

  /** The cluster has ended. Fails all asks and completes all streams. */
  close(): void {
    this.#state = 'closed';
    this.#closed$.next();
    this.#closed$.complete();
    this.#exchanges.endAll();
    this.#watches.clear();
    this.#toActors = () => {};
  }

  #openAgain(effect: Effect): void {
    if (effect.type === 'unsubscribe') this.#exchanges.close(effect.id);
    if (effect.type !== 'ask' && effect.type !== 'subscribe') return;
    const id: number =
      effect.type === 'ask'
        ? this.#exchanges.openAsk(() => this.#delivered())
        : this.#exchanges.openStream(
            this.#reader(
              () => effect,
              () => {},
              () => {},
            ),
          );
    assert(id === effect.id, 'the questions of a fork have the numbers that they had', { id, was: effect.id });
  }

  #respond(request: number, asked: Ask<MembershipProtocol>): void {
    const reply = (body: unknown): Effect[] => [{ type: 'reply', request, body }];
    const body: SpawnedBody = asked;
    if (isStopRequest(body)) return void this.removeActor(body.request).then(() => this.emit(reply(null)));
    // A simulation must let these Promises run before its time passes.
    this.onDelivery();
    void this.respond(asked).then((response) => this.emit(reply(response)));
  }

  #delivered(): readonly Effect[] {
    this.onDelivery();
    return [];
  }

  /** Grants credit for each item, except in the reliable streams of spawned actors, which are paced by user code. */
  #reader<Item>(
    subscribing: () => SubscribeEffect,
    next: (item: Item) => void,
    end: (reason: StreamEndReason, cause?: ThrownError) => void,
  ): StreamReader<Item> {
    return {
      item: (item) => {
        this.onDelivery();
        next(item);
        const { id, isReliable } = subscribing();
        return isReliable === true ? [] : [{ type: 'credit', id, messages: 1 }];
      },
      ended: (reason, cause) => {
        this.onDelivery();
        end(reason, cause);
        return [];
      },
    };
  }

  #step(input: Input<MembershipProtocol, BridgeEvents>): readonly Effect[] {
    switch (input.type) {
      case 'io':
        return input.event;
      case 'ask':
        this.#respond(input.request, input.body);
        return [];
      case 'reply':
      case 'askFailed':
      case 'item':
      case 'ended':
        return this.#exchanges.take(input);
      case 'watched':
        this.onDelivery();
        if (input.status === 'terminated' || !this.#watches.get(input.path)?.size) this.#livePaths.delete(input.path);
        else this.#livePaths.add(input.path);
        for (const next of this.#watches.get(input.path) ?? []) next(input);
        return [];
      default:
        return [];
    }
  }
}
