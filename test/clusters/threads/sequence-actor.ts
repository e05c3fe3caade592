/** An actor that tells another one increasing numbers, and keeps those that it is told. */
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, (context) => {
  const received: number[] = [];
  let next = 0;
  return {
    tells: { number: (number: number) => void received.push(number) },
    asks: {
      send: (to: string) => {
        for (const last = next + 20; next < last; next += 1) context.actor(to).tell('number', next);
      },
      take: () => received.splice(0),
    },
  };
});
