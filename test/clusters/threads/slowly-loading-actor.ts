/** An actor whose module takes a while to load, so that `spawn` is already waiting when its function is called. */
import { defineActor } from 'threemaster';

await new Promise((resolve) => setTimeout(resolve, 100));

export default defineActor(import.meta.url, async () => {
  throw new RangeError('disk is full');
});
