/** Counts the tells that it gets, and sends one to another actor on request. */
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, ({ actor }) => {
  let count = 0;
  return {
    tells: { note: () => void (count += 1) },
    asks: { count: () => count, send: (to: string) => actor(to).tell('note') },
  };
});
