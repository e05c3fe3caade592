/** Replaces the globals of this thread while it runs simulated code. All other callers get the real ones. */
import { syncBuiltinESMExports } from 'node:module';
import { patch, type Restore, route } from './patch.ts';
import { noticeRealIo } from './real-io.ts';
import { emptyScope, guardedMicrotask, scopes } from './scope.ts';
import { simulateChance } from './simulated-chance.ts';
import { simulateTime } from './simulated-time.ts';
import type { Callback } from './timer-functions.ts';

/** Keeps the replacements until the result is called. A search holds them, because each change is slow. */
export const holdGlobals = shared(() => {
  const restores = [...simulateTime(), ...simulateChance(), ...noticeRealIo(), ...catchUncaught()];
  scopes.run(emptyScope, syncBuiltinESMExports);
  return () => {
    for (const restore of restores) restore();
    scopes.run(undefined, syncBuiltinESMExports);
  };
});

/** Must be called before code runs in a simulated scope, and the result afterwards. */
export const enterSimulation = shared(() => {
  const release = holdGlobals();
  return () => {
    release();
    // Node.js 20 runs promises more slowly while it follows scopes.
    scopes.disable();
  };
});

/** Returns a function that calls `apply` for its first user. The last user to end undoes that. */
function shared(apply: () => Restore): () => Restore {
  let users = 0;
  let restore: Restore;
  return () => {
    users += 1;
    if (users === 1) restore = apply();
    return () => {
      users -= 1;
      if (users === 0) restore();
    };
  };
}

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
