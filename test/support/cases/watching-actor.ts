/** An actor that watches and writes with its own client of the store. */
import { firstValueFrom, ignoreElements, map, mergeMap, take, timer, toArray } from 'rxjs';
import { defineActor, textOf } from 'threemaster';

export default defineActor(import.meta.url, ({ store, scheduler }) => ({
  tells: {
    /** Writes through both followers for a few seconds, without waiting for the outcomes. */
    flood: (prefix: string) =>
      timer(0, 25, scheduler).pipe(
        take(200),
        mergeMap((index) =>
          store.put(prefix + index, '', { replica: `master-${1 + (index % 2)}/store` }).catch(String),
        ),
        ignoreElements(),
      ),
  },
  asks: {
    async watchOwnWrites(key: string) {
      const changes$ = store.watch(key).pipe(map(({ type, previous }) => [type, previous && textOf(previous)]));
      const changes = firstValueFrom(changes$.pipe(take(2), toArray()));
      await store.put(key, 'bright');
      await store.delete(key);
      return changes;
    },
  },
}));
