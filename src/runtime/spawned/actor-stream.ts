/**
 * The subscriber's end of a stream between spawned actors, or from one to the program. The publisher may send one
 * window of items ahead, and the subscriber grants more as it consumes them.
 */
import { Observable, Subject } from 'rxjs';

/**
 * A stream of another actor. Each subscription, and each `for await` loop, opens a stream of its own. A loop applies
 * backpressure, because it takes the next item only when its body has finished. A subscriber takes each item as soon as
 * it arrives, so an operator that queues items, such as `concatMap`, applies none. If the stream does not complete,
 * both get a StreamEndedError.
 */
export interface ActorStream<Item> extends Observable<Item>, AsyncIterable<Item> {}

/** A stream that an actor publishes, and into which it pipes the streams of other actors. */
export interface Downstream {
  /** True while items wait for its subscriber. The piped streams get no more credit then. */
  readonly isBacklogged: boolean;
  readonly drained$: Observable<void>;
  /** Runs code whose subscriptions feed this stream. */
  feeding<T>(work: () => T): T;
}

export interface StreamEnd {
  /** Subscribes to the stream. `more$` emits further credit. */
  readonly open$: (credit: number, more$: Observable<number>) => Observable<unknown>;
  /** Returns the stream that the running code feeds, if any. */
  readonly downstream: () => Downstream | null;
  /** See Fabric.drive. */
  readonly drive: (promise: Promise<void>) => Promise<void>;
  /** See Fabric.observable. */
  readonly observable: (source$: Observable<unknown>) => Observable<unknown>;
}

const windowItems = 64;

export function actorStream(end: StreamEnd): ActorStream<unknown> {
  return Object.assign(end.observable(pushed$(end)), { [Symbol.asyncIterator]: () => pulled(end) });
}

/** Grants credit for a quarter of the window at a time. A grant for each item would double the number of messages. */
class Credit {
  readonly more$ = new Subject<number>();
  consumed = 0;

  grant(): void {
    const { consumed } = this;
    if (consumed * 4 < windowItems) return;
    this.consumed = 0;
    this.more$.next(consumed);
  }
}

function pushed$({ open$, downstream }: StreamEnd): Observable<unknown> {
  return new Observable((subscriber) => {
    const credit = new Credit();
    const fed = downstream();
    subscriber.add(fed?.drained$.subscribe(() => credit.grant()));
    return open$(windowItems, credit.more$).subscribe({
      next: (item) => {
        if (fed === null) subscriber.next(item);
        else fed.feeding(() => subscriber.next(item));
        credit.consumed += 1;
        if (fed?.isBacklogged !== true) credit.grant();
      },
      error: (error: unknown) => subscriber.error(error),
      complete: () => subscriber.complete(),
    });
  });
}

async function* pulled({ open$, drive }: StreamEnd): AsyncGenerator<unknown, void> {
  const credit = new Credit();
  const items: unknown[] = [];
  let failure = null as { readonly error: unknown } | null;
  let wake = (): void => {};
  const subscription = open$(windowItems, credit.more$).subscribe({
    next: (item) => {
      items.push(item);
      wake();
    },
    error: (error: unknown) => {
      failure = { error };
    },
  });
  subscription.add(() => wake());
  try {
    while (items.length > 0 || !subscription.closed) {
      if (items.length === 0) await drive(new Promise((resolve) => (wake = resolve)));
      else {
        credit.consumed += 1;
        credit.grant();
        yield items.shift();
      }
    }
    if (failure !== null) throw failure.error;
  } finally {
    subscription.unsubscribe();
  }
}
