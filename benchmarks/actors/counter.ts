/** The small actor of the benchmark `actors`. */
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, () => {
  let count = 0;
  return { asks: { add: ({ amount }: { readonly amount: number }) => ({ count: (count += amount) }) } };
});
