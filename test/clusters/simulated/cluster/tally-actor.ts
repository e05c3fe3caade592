/** An actor that counts messages, sends them to others, and fails when it is told to. */
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, (context) => {
  let count = 0;
  return {
    tells: {
      add: () => void count++,
      forward: (to: string) => context.actor(to).tell('add'),
      fail: () => {
        throw new Error('as told');
      },
    },
    asks: { count: () => count },
  };
});
