/** An actor that spawns counters as its children. */
import { defineActor } from 'threemaster';
import tally from './tally-actor.ts';

export default defineActor(import.meta.url, (context) => ({
  asks: {
    open: async ({ name, thread }: { name: string; thread?: string }) => {
      await context.spawn(name, tally, thread === undefined ? {} : { thread });
    },
    count: (name: string) =>
      context.actor<typeof tally>(`${context.name}/${name}`).ask('count', undefined, { timeoutMs: 500 }),
  },
}));
