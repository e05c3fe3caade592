/**
 * A singleton that issues numbered tickets. One candidate runs on each master, and the elected one serves. The last
 * number is in the store, so the next leader continues where the former one stopped.
 */
import { firstValueFrom, Subject, tap } from 'rxjs';
import { type ActorLockHandle, defineActor, textOf } from 'threemaster';

const key = 'tickets/last';

export default defineActor(import.meta.url, ({ name, store, leadership$ }) => {
  const issued$ = new Subject<{ number: number; office: string }>();
  let leadership: ActorLockHandle | null = null;

  async function issue(): Promise<number | null> {
    const fenced = leadership;
    if (fenced === null) return null;
    const last = await store.get(key);
    const number = last === undefined ? 1 : Number(textOf(last)) + 1;
    // The write fails if another office has taken over since the read.
    await firstValueFrom(fenced.put$(key, String(number)));
    issued$.next({ number, office: name });
    return number;
  }

  return {
    // Two requests must not read the same last number.
    concurrency: 1,
    asks: { issue },
    streams: { issued: () => issued$ },
    run: () => leadership$('ticket-office').pipe(tap((handle) => (leadership = handle))),
  };
});
