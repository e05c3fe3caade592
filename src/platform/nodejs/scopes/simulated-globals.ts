/**
 * Installs and removes the patches that give simulated code virtual time, seeded randomness and its own `process` and
 * globals. They are reference-counted and stay in place while any simulation on this thread is open. Each patch checks
 * whether its caller is simulated, and all other callers get the real behaviour.
 */
import { requireInternals } from '../internals.ts';
import { publishPatches, type Restore, restoreAll, whileUsed } from '../patch.ts';
import { simulateDerivedClocks } from './derived-clocks.ts';
import { adoptWebAssembly } from './finite-work.ts';
import { watchCalls, watchResources } from './leaks.ts';
import { separateGlobals } from './process-globals.ts';
import { separateProcess } from './process-object.ts';
import { emptyScope, scopes, unscoped } from './scope.ts';
import { renewPatches } from './scoped-patch.ts';
import { simulateRandomness } from './simulated-randomness.ts';
import { simulateTime } from './simulated-time.ts';
import { followScopes } from './uncaught.ts';
import { simulateWebLocks } from './web-locks.ts';

/** Installs patches, and returns their undo functions. It pushes those of lazy patches onto `restores`. */
type Install = (restores: Restore[]) => Restore | readonly Restore[];

const installed = new Set<Install>();
const stack: Restore[] = [];

const patches: readonly Install[] = [
  simulateTime,
  simulateDerivedClocks,
  simulateRandomness,
  simulateWebLocks,
  adoptWebAssembly,
  watchCalls,
  separateProcess,
  separateGlobals,
];

/**
 * Patches the globals and returns a release function. A search over many seeds holds them across its runs, because
 * patching is slow.
 */
export const holdGlobals = whileUsed(() => {
  requireInternals('crypto jobs');
  requireInternals('zlib handles');
  addPatches(patches);
  return () => {
    installed.clear();
    restoreAll(stack.splice(0));
    scopes.run(undefined, publishPatches);
  };
});

/** Installs patches that only some simulations need, for as long as the others are held. */
export function addPatches(wanted: readonly Install[]): void {
  const missing = wanted.filter((install) => !installed.has(install));
  for (const install of missing) {
    installed.add(install);
    stack.push(...[unscoped(() => install(stack))].flat());
  }
  if (missing.length > 0) scopes.run(emptyScope, publishPatches);
}

/** Must be called for each new simulation, which then has the same patches whether or not an earlier one is open. */
export function refreshGlobals(): void {
  if (unscoped(renewPatches)) scopes.run(emptyScope, publishPatches);
}

/** Prepares this thread for code in a simulated scope. Call the returned function afterwards. */
export const enterSimulation = whileUsed(() => {
  const restores = [followScopes(), holdGlobals(), watchResources()];
  return () => restoreAll(restores);
});
