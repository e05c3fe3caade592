/** A client that updates keys and notes the outcomes, as a function for programs and as an actor. */
import { firstValueFrom, tap } from 'rxjs';
import { defineActor, type Fence, type KeyValue, type StoreClient, textOf, type ValueChange } from 'threemaster';

export interface Call {
  readonly key: string;
  readonly fence: Fence | null;
  /** For each call of the change: the revision that it saw, and its result. */
  readonly attempts: { readonly basedOn: number; readonly value: string }[];
  readonly outcome: 'applied' | 'refused' | 'indeterminate';
  readonly code?: string;
  readonly written?: KeyValue;
}

export type Update = (key: string, change: ValueChange) => Promise<KeyValue>;

const short = { timeoutMs: 300 };

/** The real call, and two mistakes that the checks must notice. */
export const ways: Record<string, (store: StoreClient) => Update> = {
  update: (store) => (key, change) => store.update(key, change, short),
  'get and put': (store) => async (key, change) => {
    const value = await change(await store.get(key, short));
    return { modRevision: await store.put(key, value, short) } as KeyValue;
  },
  'retry of any error': (store) => (key, change) =>
    store.update(key, change, short).catch(() => store.update(key, change, short)),
};

/** Increments a counter, so that rivals write equal values. */
export async function increment(update: Update, key: string, fence: Fence | null = null): Promise<Call> {
  const attempts: Call['attempts'] = [];
  const change: ValueChange = (found) => {
    const value = String(found ? Number(textOf(found)) + 1 : 1);
    attempts.push({ basedOn: found?.modRevision ?? 0, value });
    return value;
  };
  return update(key, change).then(
    (written) => ({ key, fence, attempts, outcome: 'applied', written }),
    ({ code, definite, message }) => {
      if (typeof definite !== 'boolean') throw new Error(`not an error of the store: ${message}`);
      return { key, fence, attempts, outcome: definite ? 'refused' : 'indeterminate', code };
    },
  );
}

export default defineActor(import.meta.url, ({ args, store, leadership$ }) => {
  // It keeps its last leadership, like an actor that has not noticed the loss.
  let last = null;
  return {
    run: () => leadership$('counters', { ttlSeconds: 1 }).pipe(tap((handle) => (last = handle ?? last))),
    asks: {
      plain: (key: string) => increment(ways[args as string](store), key),
      fenced(key: string) {
        const held = last;
        return held && increment((...call) => firstValueFrom(held.update$(...call)), key, held.fence);
      },
    },
  };
});
