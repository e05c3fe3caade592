/** An actor that competes for a lock and for a leadership for as long as it lives. */
import { merge } from 'rxjs';
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, ({ lock$, leadership$ }) => ({
  run: () => merge(lock$('primary', { ttlSeconds: 2 }), leadership$('boss', { ttlSeconds: 2 })),
}));
