/**
 * A singleton that issues numbered tickets. One candidate runs on each master, and the elected one serves. The last
 * number is in the store, so the next leader continues where the former one stopped. No number is issued twice, but one
 * is skipped if the reply to its write is lost.
 */
import { firstValueFrom, Subject, tap } from 'rxjs';
import { type ActorLockHandle, defineActor, textOf } from 'threemaster';

const key = 'tickets/last';

export default defineActor(import.meta.url, ({ name, leadership$ }) => {
  const issued$ = new Subject<{ number: number; office: string }>();
  let leadership: ActorLockHandle | null = null;

  async function issue(): Promise<number | null> {
    const fenced = leadership;
    if (fenced === null) return null;
    // The write has no effect if another office has taken over, or if it arrives after a later one of this office.
    const written = await firstValueFrom(fenced.update$(key, (last) => String(last ? Number(textOf(last)) + 1 : 1)));
    const number = Number(textOf(written));
    issued$.next({ number, office: name });
    return number;
  }

  return {
    // Concurrent updates would be safe too, but would retry each other's conflicts.
    concurrency: 1,
    asks: { issue },
    streams: { issued: () => issued$ },
    run: () => leadership$('ticket-office').pipe(tap((handle) => (leadership = handle))),
  };
});
