/** Replaces the globals of this thread while it runs simulated code. All other callers get the real ones. */
import { requireInternals } from '../internals.ts';
import { publishPatches, type Restore, restoreAll, whileUsed } from '../patch.ts';
import { simulateDerivedClocks } from './derived-clocks.ts';
import { adoptWebAssembly } from './finite-work.ts';
import { watchCalls, watchResources } from './leaks.ts';
import { separateGlobals } from './process-globals.ts';
import { separateProcess } from './process-object.ts';
import { emptyScope, scopes, unscoped } from './scope.ts';
import { simulateChance } from './simulated-chance.ts';
import { simulateTime } from './simulated-time.ts';
import { simulateWebLocks } from './web-locks.ts';

const patches: readonly (() => Restore | readonly Restore[])[] = [
  simulateTime,
  simulateDerivedClocks,
  simulateChance,
  simulateWebLocks,
  adoptWebAssembly,
  watchCalls,
  separateProcess,
  separateGlobals,
];

/** Keeps the replacements until the result is called. A search holds them, because each change is slow. */
export const holdGlobals = whileUsed(() => {
  requireInternals('crypto jobs');
  requireInternals('zlib handles');
  const restores = unscoped(() => patches.flatMap((install) => install()));
  scopes.run(emptyScope, publishPatches);
  return () => {
    restoreAll(restores);
    scopes.run(undefined, publishPatches);
  };
});

/** Must be called before code runs in a simulated scope, and the result afterwards. */
export const enterSimulation = whileUsed(() => {
  const restores = [holdGlobals(), watchResources()];
  return () => {
    restoreAll(restores);
    // Node.js 20 runs promises more slowly while it follows scopes.
    scopes.disable();
  };
});
