/**
 * The publisher's end of one stream of a spawned actor. It sends items only as far as the subscriber has granted
 * credit. An iterable is read one item ahead. An Observable cannot be slowed down, unless it comes from other actors'
 * streams, so its items wait in a bounded backlog.
 */
import { isObservable, type Observable, Subject, Subscription, takeUntil } from 'rxjs';
import { shown } from '../../base/argument-checks.ts';
import { RingBuffer } from '../../base/ring-buffer.ts';
import type { Effect } from '../actor/effect.ts';
import type { StreamEndReason } from '../actor/failure.ts';
import type { StreamId } from '../actor/input.ts';
import { encodePayload, payloadBytes } from '../actor/payloads.ts';
import { describeError } from '../actor/thrown.ts';
import type { Downstream } from './actor-stream.ts';
import { isPromise } from './behaviour.ts';

/** Items that can wait for one subscriber, and their bytes. */
const backlogItemsMax = 100_000;
const backlogBytesMax = 64 * 1024 * 1024;

/** What the publications of one actor share. */
export interface Publisher {
  readonly emit: (effect: Effect) => void;
  /** The publication that the running code feeds. */
  downstream: Downstream | null;
}

type Items = Iterator<unknown> | AsyncIterator<unknown>;

export class Publication implements Downstream {
  readonly drained$ = new Subject<void>();
  /** Ends the source. It is closed when no more items can come. */
  readonly #source = new Subscription();
  readonly #publisher: Publisher;
  readonly #stream: StreamId;
  readonly #type: string;
  readonly #onEnd: () => void;
  readonly #backlog = new RingBuffer<{ readonly body: unknown; readonly bytes: number }>(backlogItemsMax);
  #backlogBytes = 0;
  #credit: number;
  /** The end of the stream, while it waits behind the backlog. */
  #end: Effect | null = null;

  constructor(publisher: Publisher, subscriber: { stream: StreamId; credit: number }, type: string, onEnd: () => void) {
    this.#publisher = publisher;
    this.#stream = subscriber.stream;
    this.#credit = subscriber.credit;
    this.#type = type;
    this.#onEnd = onEnd;
  }

  get isBacklogged(): boolean {
    return this.#backlog.length > 0 && !this.#source.closed;
  }

  feeding<T>(work: () => T): T {
    const outer = this.#publisher.downstream;
    this.#publisher.downstream = this;
    try {
      return work();
    } finally {
      this.#publisher.downstream = outer;
    }
  }

  /** Publishes the items that a handler returns. Its error ends only this stream. */
  open(handle: () => unknown): void {
    try {
      this.#publish(handle());
    } catch (error) {
      this.#finish('failed', error);
    }
  }

  grant(items: number): void {
    this.#credit += items;
    while (this.#credit > 0 && this.#backlog.length > 0) {
      const { body, bytes = 0 } = this.#backlog.shift() ?? {};
      this.#backlogBytes -= bytes;
      this.#send(body);
    }
    if (this.#backlog.length > 0) return;
    if (this.#end === null) this.drained$.next();
    else this.#sendEnd(this.#end);
  }

  /** Ends the source without telling the subscriber. */
  close(): void {
    this.#source.unsubscribe();
    // A piped stream can be shared with other publications, which must not wait for this one.
    this.drained$.next();
  }

  #publish(items: unknown): void {
    if (isObservable(items)) this.#push(items);
    else if (isPromise(items))
      items.then(
        (resolved) => this.open(() => resolved),
        (error: unknown) => this.#finish('failed', error),
      );
    else this.#pull(iteratorOf(items, this.#type)).catch((error: unknown) => this.#finish('failed', error));
  }

  #push(items$: Observable<unknown>): void {
    if (this.#source.closed) return;
    // A synchronous source must see the end of the subscription while it still emits.
    const until$ = new Subject<void>();
    this.#source.add(() => until$.next());
    this.feeding(() =>
      items$.pipe(takeUntil(until$)).subscribe({
        next: (item) => this.#offer(item),
        error: (error: unknown) => this.#finish('failed', error),
        complete: () => this.#finish('completed'),
      }),
    );
  }

  async #pull(items: Items): Promise<void> {
    let resume = (): void => {};
    this.#source.add(this.drained$.subscribe(() => resume()));
    this.#source.add(() => void items.return?.());
    while (!this.#source.closed) {
      const pending = items.next();
      const { done, value } = isPromise(pending) ? await pending : pending;
      if (done === true) return this.#finish('completed');
      this.#offer(value);
      if (this.isBacklogged) await new Promise<void>((resolve) => (resume = resolve));
    }
  }

  #offer(item: unknown): void {
    if (this.#source.closed) return;
    try {
      const body = encodePayload(item, `the item of ${this.#type}`);
      if (this.#credit > 0) this.#send(body);
      else this.#keep(body);
    } catch (error) {
      this.#finish('failed', error);
    }
  }

  #keep(body: unknown): void {
    const bytes = payloadBytes(body);
    if (this.#backlogBytes < backlogBytesMax && this.#backlog.push({ body, bytes })) this.#backlogBytes += bytes;
    else {
      const advice = 'read them faster, or publish them from a generator, which waits for its subscriber';
      this.#finish('overflow', new RangeError(`${this.#backlog.length} items of ${this.#type} are waiting: ${advice}`));
    }
  }

  #send(body: unknown): void {
    this.#credit -= 1;
    this.#publisher.emit({ type: 'emit', stream: this.#stream, body });
  }

  #finish(reason: StreamEndReason, error?: unknown): void {
    if (this.#source.closed) return;
    const cause = reason === 'completed' ? {} : { cause: describeError(error) };
    this.#end = { type: 'end', stream: this.#stream, reason, ...cause };
    if (this.#backlog.length === 0) this.#sendEnd(this.#end);
    this.close();
  }

  #sendEnd(end: Effect): void {
    this.#publisher.emit(end);
    this.#onEnd();
  }
}

function iteratorOf(items: unknown, type: string): Items {
  if (typeof items === 'object' && items !== null) {
    if (Symbol.asyncIterator in items) return (items as AsyncIterable<unknown>)[Symbol.asyncIterator]();
    if (Symbol.iterator in items) return (items as Iterable<unknown>)[Symbol.iterator]();
  }
  throw new TypeError(`the stream ${type} must return an Observable, a generator or an array, not ${shown(items)}`);
}
