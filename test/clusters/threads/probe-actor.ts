/** An actor with a message for each promise of docs/reference/actors.md; see actor-semantics.slow.test.ts. */
import { EMPTY, finalize, firstValueFrom, map, NEVER, timer } from 'rxjs';
import { defineActor } from 'threemaster';

let ofModule = 0;

export default defineActor(import.meta.url, async ({ actor, api, args, sleep, scheduler }) => {
  const heard: unknown[] = [];
  let cancelled = 0;
  await sleep(1);
  return {
    tells: {
      hear: (word: unknown) => heard.push(word),
      crash: async (message: string) => {
        await sleep(1);
        throw new RangeError(message);
      },
    },
    asks: {
      args: () => args,
      heard: () => heard,
      count: () => ++ofModule,
      value: (value: unknown) => value,
      promise: async (value: unknown) => value,
      observable: (value: unknown) => timer(1, scheduler).pipe(map(() => value)),
      empty: () => EMPTY,
      never: () => NEVER.pipe(finalize(() => (cancelled += 1))),
      cancelled: () => cancelled,
      fail: () => Promise.reject(Object.assign(new RangeError('no money left'), { balance: 5n, retry: () => {} })),
      reject: (value: unknown) => Promise.reject(value),
      sleep: async (durationMs: number) => {
        const startMs = scheduler.now();
        await sleep(durationMs);
        return scheduler.now() - startMs;
      },
      read: async (reference: string) => {
        await Promise.resolve();
        return (await firstValueFrom(api.get$(reference))).metadata.name;
      },
      relay: ([to, type, timeoutMs = 30_000]: [string, string, number?]) => actor(to).ask(type, null, { timeoutMs }),
      pass: ([to, words]: [string, unknown[]]) => {
        for (const word of words) actor(to).tell('hear', word);
        return actor(to).ask('heard');
      },
    },
  };
});
