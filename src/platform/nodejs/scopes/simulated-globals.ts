/** Replaces the globals of this thread while it runs simulated code. All other callers get the real ones. */

import { publishPatches, type Restore, restoreAll, whileUsed } from '../patch.ts';
import { noticeRealIo } from './real-io.ts';
import { emptyScope, guardedMicrotask, scopes } from './scope.ts';
import { patch, route } from './scoped-patch.ts';
import { simulateChance } from './simulated-chance.ts';
import { simulateTime } from './simulated-time.ts';
import type { Callback } from './timer-functions.ts';

/** Keeps the replacements until the result is called. A search holds them, because each change is slow. */
export const holdGlobals = whileUsed(() => {
  const restores = [...simulateTime(), ...simulateChance(), ...noticeRealIo(), ...catchUncaught()];
  scopes.run(emptyScope, publishPatches);
  return () => {
    restoreAll(restores);
    scopes.run(undefined, publishPatches);
  };
});

/** Must be called before code runs in a simulated scope, and the result afterwards. */
export const enterSimulation = whileUsed(() => {
  const release = holdGlobals();
  return () => {
    release();
    // Node.js 20 runs promises more slowly while it follows scopes.
    scopes.disable();
  };
});

/** A listener would not do, because that of a test runner would still fail the test. */
function catchUncaught(): readonly Restore[] {
  const emitting = (emit: Callback): Callback =>
    function (this: unknown, ...args) {
      const [event, error] = args;
      const isFatal = event === 'uncaughtException' || event === 'unhandledRejection';
      const take = isFatal || event === 'uncaughtExceptionMonitor' ? scopes.getStore()?.onUncaught : undefined;
      if (take === undefined) return emit.apply(this, args);
      if (isFatal) take(error);
      return true;
    };
  return [
    route(process, 'emit', emitting),
    patch(globalThis, 'queueMicrotask', (_, args, real) => {
      args[0] = guardedMicrotask(args[0]);
      return real();
    }),
  ];
}
