/**
 * Tells one waiting consumer that there is work. If the event is set while there is no consumer, it stays set. If it is
 * set several times, it counts once.
 */
import { Observable, type Subscriber } from 'rxjs';

export class AutoResetEvent {
  #isSet = false;
  #consumer: Subscriber<void> | undefined;

  /** Emits when the event is set, resets the event, and completes. */
  readonly next$: Observable<unknown> = new Observable<void>((subscriber) => {
    this.#consumer = subscriber;
    if (this.#isSet) this.set();
  });

  set(): void {
    const consumer = this.#consumer;
    this.#consumer = undefined;
    this.#isSet = consumer?.closed ?? true;
    consumer?.next();
    consumer?.complete();
  }
}
