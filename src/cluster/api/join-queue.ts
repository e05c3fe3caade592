/**
 * Lets only some callers of a program join locks and elections at the same time, in the order of their calls. The
 * requests of a thousand would wait for each other for so long that they are sent again, and their leases expire.
 */
import { Observable, tap } from 'rxjs';

const joiningMax = 32;

export class JoinQueue {
  readonly #waiting = new Set<() => void>();
  readonly #joining = new Set<() => void>();

  /** Subscribes to `events$` when there is room. It takes that room until its first event. */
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
