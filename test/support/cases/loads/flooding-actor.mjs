/** An actor that logs in a synchronous loop, or writes without waiting. The store refuses its puts for their lease. */
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, ({ args, log, store, sleep }) => ({
  asks: {
    async flood() {
      if (args === 'logs') for (let index = 0; index < 5_000_000; index += 1) log(`line ${index}`, { index });
      else {
        const value = new Uint8Array(args === 'puts' ? 10 : 1_000_000);
        for (let round = 0; round < 40; round += 1) {
          for (let index = 0; index < (args === 'puts' ? 5_000 : 50); index += 1)
            store.put('flood', value, { lease: 1 }).catch(() => {});
          await sleep(100);
        }
      }
    },
  },
}));
