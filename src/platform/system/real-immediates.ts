/**
 * The original `setImmediate`, `clearImmediate` and `nextTick`, which neither fake timers nor a simulation replace.
 * They complement src/waiting/real-timers.ts with the functions that only Node.js has.
 */
import { original } from '../../waiting/real-timers.ts';

export const setImmediate = original(globalThis, 'setImmediate');
export const clearImmediate = original(globalThis, 'clearImmediate');
export const nextTick = original(process, 'nextTick');
