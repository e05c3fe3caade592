/**
 * Knows which actors and clients believe that they hold each lock and leadership. The store grants one to only one of
 * them, but a holder that is paused, or whose clock is slow, learns of its loss late.
 */
import { defer, type Observable, Subject, startWith } from 'rxjs';
import { isWithin } from '../../runtime/actor/address.ts';
import type { HoldReport } from '../../store/coordination/hold-report.ts';
import type { ClusterEvent } from '../events.ts';

export interface Holders {
  readonly title: string;
  /** The paths of actors and the names of clients, in the order in which they won. */
  readonly holders: readonly string[];
}

export class Holds {
  readonly #holders = new Map<string, readonly string[]>();
  readonly #changes$ = new Subject<Holders>();
  /** Emits the holders of all that is held now, and then each change. */
  readonly holders$: Observable<Holders> = defer(() =>
    this.#changes$.pipe(startWith(...Array.from(this.#holders, ([title, holders]) => ({ title, holders })))),
  );

  /** In a fork, takes over the holds of the actors of the original. Its clients stay with the original. */
  restoreFrom(former: Holds, isActor: (holder: string) => boolean): void {
    for (const [title, holders] of former.#holders) this.#set(title, holders.filter(isActor));
  }

  note({ title, holder, isHeld }: HoldReport & { readonly holder: string }): void {
    const former = this.#holders.get(title) ?? [];
    if (isHeld) this.#set(title, [...former, holder]);
    else if (former.includes(holder)) this.#set(title, former.toSpliced(former.indexOf(holder), 1));
  }

  /** Ends the holds of actors that have died, because those report nothing. */
  take(event: ClusterEvent): void {
    const dead = deadIn(event);
    if (dead === null) return;
    for (const [title, former] of this.#holders) {
      const alive = former.filter((holder) => !isWithin(holder, dead));
      if (alive.length < former.length) this.#set(title, alive);
    }
  }

  #set(title: string, holders: readonly string[]): void {
    if (holders.length === 0) this.#holders.delete(title);
    else this.#holders.set(title, holders);
    this.#changes$.next({ title, holders });
  }
}

/** An actor that starts again may have ended with its thread, which reports no end. */
function deadIn(event: ClusterEvent): string | null {
  if (event.type === 'actorEnded' || event.type === 'actorStarted') return event.path;
  if (event.type === 'threadCrashed') return event.thread;
  return event.type === 'killed' ? event.name : null;
}
