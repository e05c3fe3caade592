/** The part of src/waiting/real-timers.ts that only Node.js has. */
import { original } from '../../waiting/real-timers.ts';

export const setImmediate = original(globalThis, 'setImmediate');
export const clearImmediate = original(globalThis, 'clearImmediate');
export const nextTick = original(process, 'nextTick');
