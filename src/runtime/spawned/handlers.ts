/**
 * Calls the `tells`, `asks` and `streams` handlers of a user's actor with its messages, and sends their replies and
 * stream items. `Admission` decides when each message is handled.
 */
import { isObservable, Observable, Subscription, take, throwIfEmpty } from 'rxjs';
import { isSend } from '../actor/control.ts';
import type { Input, RequestId, StreamId } from '../actor/input.ts';
import { decodePayload, encodePayload } from '../actor/payloads.ts';
import { Source } from '../actor/source.ts';
import { describeError, type ThrownError } from '../actor/thrown.ts';
import { isPromise, streamed } from './behaviour.ts';
import type { CustomEffect } from './custom-effect.ts';
import type { ActorBehaviour, MessageHandlers } from './define-actor.ts';
import { Publication, type Publisher } from './publication.ts';

export type Message = Extract<Input, { type: 'tell' | 'ask' | 'subscribed' }>;
type Ask = Extract<Message, { type: 'ask' }>;
type Subscribed = Extract<Message, { type: 'subscribed' }>;

export interface HandlerHost extends Publisher {
  readonly crash: (error: unknown) => void;
  readonly refTo: (path: string) => object;
}

/** Takes the reply to an ask, or the error of its handler. */
interface Responder {
  readonly handle: (request: unknown) => unknown;
  readonly reply: (effect: CustomEffect) => void;
  readonly fail: (error: unknown, request: RequestId) => void;
}

export class Handlers {
  readonly #host: HandlerHost;
  readonly #tells = new Map<string, (message: unknown) => unknown>();
  readonly #asks = new Map<string, readonly Responder[]>();
  /** What `tells$` emits, by type. */
  readonly #told = new Map<string, Source<unknown>>();
  #streams: MessageHandlers = {};
  /** The Observables of handlers in progress: those of asks by their request, and the others by themselves. */
  readonly #running = new Map<RequestId | Subscription, Subscription>();
  readonly #publications = new Map<StreamId, Publication>();

  constructor(host: HandlerHost) {
    this.#host = host;
  }

  use({ tells = {}, asks = {}, streams = {} }: ActorBehaviour): void {
    const { emit } = this.#host;
    const fail = (error: unknown, request: RequestId): void =>
      emit({ type: 'refuse', request, code: 'answerFailed', cause: describeError(error) });
    for (const [type, handle] of Object.entries(tells))
      this.#tells.set(type, (message) => handle.call(tells, message as never));
    for (const [type, handle] of Object.entries(asks))
      this.#asks.set(type, [{ handle: (request) => handle.call(asks, request as never), reply: emit, fail }]);
    this.#streams = streams;
  }

  /** See CustomActorContext.tells$. */
  tells$(type: string): Observable<unknown> {
    const told$ = this.#told.get(type) ?? new Source();
    this.#told.set(type, told$);
    return told$;
  }

  /** See CustomActorContext.answers$. */
  answers$(type: string, respond: (request: never) => unknown): Observable<CustomEffect> {
    return new Observable((subscriber) => {
      const responder: Responder = {
        handle: (request) => streamed(respond(request as never)),
        reply: (effect) => subscriber.next(effect),
        fail: (error) => subscriber.error(error),
      };
      this.#asks.set(type, [...(this.#asks.get(type) ?? []), responder]);
      return () => this.#asks.set(type, this.#asks.get(type)?.filter((other) => other !== responder) ?? []);
    });
  }

  /** Calls `finished` once, when the handler is no longer in progress. Never throws. */
  handle(message: Message, finished: () => void): void {
    if (message.type === 'subscribed') {
      this.#publish(message);
      finished();
    } else if (message.type === 'tell') this.#tell(message, message.body.message, finished);
    else if (isSend(message.body)) this.#tell(message, message.body.request, finished);
    else this.#handleAsk(message, finished);
  }

  /** Keeps track of a subscriber's credit and its end while the subscription still waits. */
  expect(subscribed: Subscribed): void {
    const { stream, body } = subscribed;
    const onEnd = (): void => void this.#publications.delete(stream);
    this.#publications.set(stream, new Publication(this.#host, subscribed, body.type, onEnd));
  }

  grant(stream: StreamId, items: number): void {
    this.#publications.get(stream)?.grant(items);
  }

  unsubscribe(stream: StreamId): void {
    const publication = this.#publications.get(stream);
    this.#publications.delete(stream);
    publication?.close();
  }

  /** Unsubscribes from the reply of an ask. A Promise cannot be cancelled, so its handler stays in progress. */
  cancel(request: RequestId): void {
    this.#running.get(request)?.unsubscribe();
  }

  /** Ends the Observables of all handlers and streams. */
  close(): void {
    for (const subscription of this.#running.values()) subscription.unsubscribe();
    for (const publication of this.#publications.values()) publication.close();
  }

  #tell({ from, body: { type } }: Message, encoded: unknown, finished: () => void): void {
    const { emit, crash, refTo } = this.#host;
    const told$ = this.#told.get(type);
    const handle = this.#tells.get(type);
    if (told$?.hasSubscribers === true) told$.feed(decodePayload(encoded, refTo));
    else if (handle === undefined) emit({ type: 'deadLetter', reason: 'unhandled', from: from.path, body: type });
    if (handle === undefined) finished();
    else this.#follow(() => handle(decodePayload(encoded, refTo)), { onError: crash, finished });
  }

  #handleAsk({ request, body }: Ask, finished: () => void): void {
    const responder = this.#asks.get(body.type)?.[0];
    if (responder === undefined) {
      const known = [...this.#asks].flatMap(([type, responders]) => (responders.length > 0 ? [type] : []));
      const hint = this.#tells.has(body.type)
        ? 'that is one of its tells'
        : `it handles ${known.join(', ') || 'no requests'}`;
      const cause = typeError(`it has no handler for "${body.type}"; ${hint}`);
      this.#host.emit({ type: 'refuse', request, code: 'unknownQuestion', cause });
      return finished();
    }
    const onError = (error: unknown): void => responder.fail(error, request);
    const onValue = (value: unknown): void => {
      try {
        responder.reply({ type: 'reply', request, body: encodePayload(value, `the reply to ${body.type}`) });
      } catch (error) {
        onError(error);
      }
    };
    this.#follow(() => responder.handle(decodePayload(body.request, this.#host.refTo)), {
      request,
      onValue,
      onError,
      finished,
    });
  }

  #publish({ stream, body: { type, request } }: Subscribed): void {
    const streams = this.#streams;
    const handle = Object.hasOwn(streams, type) ? streams[type] : undefined;
    if (handle !== undefined)
      return this.#publications
        .get(stream)
        ?.open(() => handle.call(streams, decodePayload(request, this.#host.refTo) as never));
    const cause = typeError(`it has no stream "${type}"; it publishes ${Object.keys(streams).join(', ') || 'none'}`);
    this.#publications.delete(stream);
    this.#host.emit({ type: 'end', stream, reason: 'rejected', cause });
  }

  /** Follows a value, a Promise or an Observable to its end. For an ask, that is its first value. */
  #follow(call: () => unknown, follower: Follower): void {
    const fail = (error: unknown): void => {
      follower.onError(error);
      follower.finished();
    };
    let result: unknown;
    try {
      result = call();
    } catch (error) {
      return fail(error);
    }
    if (isPromise(result)) result.then((value) => this.#follow(() => value, follower), fail);
    else if (isObservable(result)) this.#subscribe(result, follower);
    else {
      follower.onValue?.(result);
      follower.finished();
    }
  }

  #subscribe(result$: Observable<unknown>, { request, onValue, onError, finished }: Follower): void {
    const running = new Subscription(() => {
      this.#running.delete(request ?? running);
      finished();
    });
    this.#running.set(request ?? running, running);
    const values$ = onValue === undefined ? result$ : result$.pipe(take(1), throwIfEmpty());
    const subscription = values$.subscribe({ next: (value) => onValue?.(value), error: onError });
    running.add(subscription);
    subscription.add(() => running.unsubscribe());
  }
}

interface Follower {
  /** Present for an ask, like `onValue`. */
  readonly request?: RequestId;
  readonly onValue?: (value: unknown) => void;
  readonly onError: (error: unknown) => void;
  readonly finished: () => void;
}

function typeError(message: string): ThrownError {
  return { name: 'TypeError', message, stack: `TypeError: ${message}` };
}
