/**
 * Limits how many callers in the user's program join the queue of a lock or election at the same time, and admits them
 * in the order of their calls. Without this limit, the requests of a thousand callers would delay each other for so
 * long that they would be retried, and their leases would expire.
 */
import { Observable, tap } from 'rxjs';

const joiningMax = 32;

export class JoinQueue {
  readonly #waiting = new Set<() => void>();
  readonly #joining = new Set<() => void>();

  /** Subscribes to `events$` as soon as a slot is free. The subscription keeps that slot until its first event. */
  admit$<Event>(events$: Observable<Event>): Observable<Event> {
    return new Observable((subscriber) => {
      const join = (): void => void events$.pipe(tap(leave)).subscribe(subscriber);
      const leave = (): void => {
        this.#waiting.delete(join);
        if (this.#joining.delete(join)) this.#admitNext();
      };
      this.#waiting.add(join);
      this.#admitNext();
      return leave;
    });
  }

  #admitNext(): void {
    const [join] = this.#waiting;
    if (join === undefined || this.#joining.size >= joiningMax) return;
    this.#waiting.delete(join);
    this.#joining.add(join);
    join();
  }
}
