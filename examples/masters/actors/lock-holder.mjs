// An actor that competes for a lock for as long as it lives.
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, ({ lock$ }) => ({ run: () => lock$('primary', { ttlSeconds: 5 }) }));
