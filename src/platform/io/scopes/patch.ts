/** Replaces functions of the runtime for as long as some code needs that. */
import { syncBuiltinESMExports } from 'node:module';
import { timerScopes } from './timer-scope.ts';

export type Callback = (...args: unknown[]) => unknown;
export type Restore = () => void;

let holders = 0;

/** Returns a function that applies the patches. They stay until each of its callers has called what it returns. */
export function sharedPatches(apply: () => readonly Restore[]): () => Restore {
  let users = 0;
  let undo: readonly Restore[] = [];
  return () => {
    users += 1;
    holders += 1;
    if (users === 1) undo = apply();
    syncBuiltinESMExports();
    return () => {
      users -= 1;
      holders -= 1;
      if (users > 0) return;
      for (const restore of undo) restore();
      syncBuiltinESMExports();
      // Node.js 20 runs promises more slowly while it follows a scope.
      if (holders === 0) timerScopes.disable();
    };
  };
}

export function patch(holder: object, name: string, handler: ProxyHandler<Callback>): Restore {
  const functions = holder as Record<string, Callback>;
  const real = functions[name] as Callback;
  const patched = new Proxy(real, handler);
  functions[name] = patched;
  return () => {
    // A later patch, such as the fake timers of a test runner, must stay.
    if (functions[name] === patched) functions[name] = real;
  };
}
