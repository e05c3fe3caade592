/**
 * Passes uncaught errors, unhandled rejections and calls of `process.exit` to the scope (scope.ts) of the code that
 * caused them, so that they fail that actor or test instead of the whole process.
 */
import { type Restore, replace, restoreAll, whileUsed } from '../patch.ts';
import { currentSimulation, ProcessExit, scopes } from './scope.ts';
import { route } from './scoped-patch.ts';
import type { Callback } from './timer-functions.ts';

/** Routes uncaught errors to their scopes. Call the returned function when scoped code can no longer fail. */
export const followScopes = whileUsed(() => route(process, 'emit', emitting));

/** Routes `process.exit` to the scope of its caller. A simulation has its own patch for that. */
const guardExit = whileUsed(() => {
  const guarded = new Proxy(process.exit, {
    apply(real, self, [code]) {
      const onExit = scopes.getStore()?.onExit;
      if (onExit === undefined) return Reflect.apply(real, self, code === undefined ? [] : [code]);
      const error = new ProcessExit(Number(code ?? 0));
      onExit(error);
      throw error;
    },
  });
  return replace(process, 'exit', guarded);
});

/** Keeps the uncaught errors and exits of tests from ending this process. Returns the function that undoes it. */
export function containTests(): Restore {
  const restores = [followScopes(), guardExit()];
  return () => restoreAll(restores);
}

/** Wraps `process.emit`. A listener would not do, because the test runner's listener would still fail the test. */
function emitting(emit: Callback): Callback {
  return function (this: unknown, ...args) {
    const [event, error, promise] = args;
    const isFatal = event === 'uncaughtException' || event === 'unhandledRejection';
    const isAboutError = isFatal || event === 'uncaughtExceptionMonitor';
    if (isAboutError && error instanceof ProcessExit) return true;
    const take = isAboutError ? scopes.getStore()?.onUncaught : undefined;
    if (take === undefined) {
      const isHeard = currentSimulation()?.process?.events.emit(...(args as [string])) === true;
      return emit.apply(this, args) === true || isHeard;
    }
    if (isFatal) take(error, event === 'unhandledRejection' ? promise : undefined);
    return true;
  };
}
