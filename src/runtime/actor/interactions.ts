/**
 * The interactions of an actor with others, each as an Observable: a request, a stream, a watch of another actor's
 * status, a child, or a flow (flow.ts). An actor gets these functions in its `StreamContext`. Subscribing starts the
 * interaction, and unsubscribing ends it. A failure is an error of the Observable. This class assigns the ids by which
 * replies are matched, so an actor that uses it must not emit `ask` or `subscribe` effects itself.
 */
import { Observable, type Subscriber } from 'rxjs';
import type { Effect } from './effect.ts';
import { Exchanges, type SubscribeEffect } from './exchanges.ts';
import { AskFailedError, StreamEndedError } from './failure.ts';
import type { Flow } from './flow.ts';
import { FlowRunner } from './flow-runner.ts';
import type { Input } from './input.ts';
import type { AskRequest, StreamRequest } from './messages.ts';

/** The state of a watched actor. */
export type Watched = Extract<Input, { type: 'watched' }>;

export interface StreamSource<Item> extends StreamRequest<Item> {
  /** Emits additional credit. If absent, credit for read items is granted again automatically. */
  readonly more$?: Observable<number>;
}

export interface ChildSpec<Args> {
  readonly path: string;
  readonly role: string;
  /** Emits the initial arguments of the child at once, and later ones when they change. */
  readonly args$: Observable<Args>;
  /** See the effect `spawn`. */
  readonly thread?: string;
}

/** A request to a port and its reply have the same number. */
interface Numbered {
  readonly id: number;
}

interface Watch {
  readonly subscribers: Set<Subscriber<Watched>>;
  last: Watched | null;
}

export class Interactions {
  readonly #perform: (effects: readonly Effect[]) => void;
  readonly #exchanges = new Exchanges();
  readonly #flows = new FlowRunner(this.#exchanges);
  readonly #watches = new Map<string, Watch>();
  readonly #portAsks = new Map<string, Subscriber<unknown>>();
  #lastPortAsk = 0;

  /** True after the first use. Most step machines never use interactions. */
  isUsed = false;

  /** `perform` gets the effects in the order in which they must be carried out. */
  constructor(perform: (effects: readonly Effect[]) => void) {
    this.#perform = perform;
  }

  /**
   * Asks another actor. Emits the reply and completes, or fails with an AskFailedError. Unsubscribing cancels the
   * request.
   */
  readonly ask$ = <Reply>(request: AskRequest<Reply>): Observable<Reply> =>
    this.#link((subscriber) => {
      const asking = this.#exchanges.ask(request, (outcome) => {
        if (outcome.type === 'failed') subscriber.error(new AskFailedError(request.to, outcome.failure));
        else {
          subscriber.next(outcome.reply);
          subscriber.complete();
        }
        return [];
      });
      this.#perform([asking]);
      const { id } = asking;
      return () => {
        if (this.#exchanges.close(id)) this.#perform([{ type: 'cancelAsk', id }]);
      };
    });

  /**
   * Subscribes to a stream of another actor. Completes if the stream ends as `completed`. Otherwise fails with a
   * StreamEndedError.
   */
  readonly stream$ = <Item>(source: StreamSource<Item>): Observable<Item> =>
    this.#link((subscriber) => {
      const { to, credit, more$ } = source;
      /** Items that were read since the last grant of credit. */
      let read = 0;
      const subscribing: SubscribeEffect = this.#exchanges.subscribe(source, {
        item: (item) => {
          read += 1;
          // Grants credit for a quarter of the window at a time. A grant for each item would double the number of
          // messages.
          if (more$ === undefined && read * 4 >= credit) {
            this.#perform([{ type: 'credit', id, messages: read }]);
            read = 0;
          }
          subscriber.next(item);
          return [];
        },
        ended: (reason, cause) => {
          if (reason === 'completed') subscriber.complete();
          else subscriber.error(new StreamEndedError(to, reason, cause));
          return [];
        },
      });
      const { id } = subscribing;
      this.#perform([subscribing]);
      const grants = more$?.subscribe({
        next: (messages) => this.#perform([{ type: 'credit', id, messages }]),
        error: (error: unknown) => subscriber.error(error),
      });
      return () => {
        grants?.unsubscribe();
        if (this.#exchanges.close(id)) this.#perform([{ type: 'unsubscribe', id }]);
      };
    });

  /** Emits the state of the actor at `path`, now and at each change. Never completes. */
  readonly watch$ = (path: string): Observable<Watched> =>
    this.#link((subscriber) => {
      const watch = this.#watches.get(path) ?? { subscribers: new Set<Subscriber<Watched>>(), last: null };
      watch.subscribers.add(subscriber);
      if (!this.#watches.has(path)) {
        this.#watches.set(path, watch);
        this.#perform([{ type: 'watch', path }]);
      } else if (watch.last !== null) subscriber.next(watch.last);
      return () => {
        watch.subscribers.delete(subscriber);
        if (watch.subscribers.size > 0) return;
        this.#watches.delete(path);
        this.#perform([{ type: 'unwatch', path }]);
      };
    });

  /**
   * Runs a flow. Emits its result and completes, or fails with the error of the flow. Unsubscribing cancels the flow.
   */
  readonly run$ = <Result>(flow: () => Flow<Result>): Observable<Result> =>
    this.#link((subscriber) => {
      const { id, effects } = this.#flows.start(flow(), null, (end) => {
        if (end.type === 'threw') subscriber.error(end.error);
        else if (end.type === 'returned') {
          subscriber.next(end.result);
          subscriber.complete();
        }
        return [];
      });
      this.#perform(effects);
      return () => {
        if (id !== 0) this.#perform(this.#flows.cancel(id));
      };
    });

  /** Runs a child of this actor while there is a subscriber. Emits nothing. */
  readonly child$ = <Args>({ args$, ...child }: ChildSpec<Args>): Observable<never> =>
    this.#link((subscriber) => {
      const { path } = child;
      let isSpawned = false;
      const changes = args$.subscribe({
        next: (args) => {
          this.#perform([isSpawned ? { type: 'reconfigure', path, args } : { type: 'spawn', args, ...child }]);
          isSpawned = true;
        },
        error: (error: unknown) => subscriber.error(error),
      });
      return () => {
        changes.unsubscribe();
        if (isSpawned) this.#perform([{ type: 'stop', path }]);
      };
    });

  /**
   * Asks a port of this actor. `command` gets the number of the request. Emits the event with the same number and
   * completes.
   */
  readonly askPort$ = <Event extends Numbered>(port: string, command: (id: number) => Numbered): Observable<Event> =>
    this.#link((subscriber) => {
      this.#lastPortAsk += 1;
      const id = this.#lastPortAsk;
      const key = `${port}:${id}`;
      this.#portAsks.set(key, subscriber as Subscriber<unknown>);
      this.#perform([{ type: 'io', port, command: command(id) }]);
      return () => this.#portAsks.delete(key);
    });

  /** Passes an input to the interaction that it belongs to. Returns false if it belongs to the actor's own streams. */
  take(input: Input): boolean {
    switch (input.type) {
      case 'reply':
      case 'askFailed':
      case 'item':
      case 'ended':
        this.#perform(this.#exchanges.take(input));
        return true;
      case 'timer':
        return this.#resumeFlow(input);
      case 'watched':
        return this.#onWatched(input);
      case 'io':
        return this.#onPortReply(input.port, input.event as Partial<Numbered> | null);
      default:
        return false;
    }
  }

  #link<T>(start: (subscriber: Subscriber<T>) => () => void): Observable<T> {
    return new Observable((subscriber) => {
      this.isUsed = true;
      return start(subscriber);
    });
  }

  #resumeFlow(input: Input): boolean {
    const effects = this.#flows.handle(input);
    if (effects !== null) this.#perform(effects);
    return effects !== null;
  }

  #onWatched(input: Watched): boolean {
    const watch = this.#watches.get(input.path);
    if (watch === undefined) return false;
    watch.last = input;
    // A subscriber that is added during this loop has already received the input.
    const subscribers = [...watch.subscribers];
    for (const subscriber of subscribers) subscriber.next(input);
    return true;
  }

  #onPortReply(port: string, event: Partial<Numbered> | null): boolean {
    const key = `${port}:${event?.id}`;
    const subscriber = this.#portAsks.get(key);
    if (subscriber === undefined) return false;
    this.#portAsks.delete(key);
    subscriber.next(event);
    subscriber.complete();
    return true;
  }
}
