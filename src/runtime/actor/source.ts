/**
 * An Observable whose values come from calls of `feed`. It delivers the inputs of actors. It is like a Subject of RxJS,
 * but never ends, and is faster with one subscriber, which is the usual case.
 */
import { Observable, type Subscriber } from 'rxjs';

export class Source<T> extends Observable<T> {
  #subscribers: readonly Subscriber<T>[] = [];

  constructor() {
    super((subscriber) => {
      this.#subscribers = [...this.#subscribers, subscriber];
      return () => {
        this.#subscribers = this.#subscribers.filter((each) => each !== subscriber);
      };
    });
  }

  get hasSubscribers(): boolean {
    return this.#subscribers.length > 0;
  }

  /** Passes a value to all current subscribers, in the order in which they subscribed. */
  feed(value: T): void {
    for (const subscriber of this.#subscribers) subscriber.next(value);
  }
}
