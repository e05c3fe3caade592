/**
 * Helpers for patching functions of Node.js so that they behave differently for simulated code. A patch looks at the
 * scope of its caller (scope.ts), and all other callers get the original behaviour.
 */

import { type Restore, redefine, replace } from '../patch.ts';
import { currentSimulation, type Simulated, scopes } from './scope.ts';
import type { Callback } from './timer-functions.ts';

/** Replaces a function for callers in a simulation. `real` calls the original. */
export type Simulate = (simulated: Simulated, args: unknown[], real: () => unknown, self: never) => unknown;

/** Returns a function that looks like `real`, and calls it unless the caller is in a simulation. */
export function simulating<Real extends object>(real: Real, simulate: Simulate): Real {
  return new Proxy(real, {
    apply(target, self, args) {
      const simulated = currentSimulation();
      if (simulated === undefined) return Reflect.apply(target as Callback, self, args);
      return simulate(simulated, args, () => Reflect.apply(target as Callback, self, args), self as never);
    },
  });
}

interface Patch {
  readonly isLost: () => boolean;
  readonly install: () => void;
}

/** In the order of their installation, because several can be stacked on one function. */
const patches = new Set<Patch>();
const replacements = new WeakSet<object>();

/** Replaces a function for callers in a simulation. */
export function patch(holder: object, name: string, simulate: Simulate): Restore {
  const members = holder as Record<string, object>;
  let restore: Restore;
  const install = (): void => {
    const replacement = simulating(members[name] as object, simulate);
    replacements.add(replacement);
    restore = replace(members, name, replacement);
  };
  const isLost = (): boolean => {
    const value: unknown = Object.getOwnPropertyDescriptor(holder, name)?.value;
    return typeof value === 'function' && !replacements.has(value);
  };
  const installed = { isLost, install };
  install();
  patches.add(installed);
  return () => {
    patches.delete(installed);
    restore();
  };
}

/**
 * Patches those functions again that the program has assigned since, as Vitest does with `process.exit` after each
 * file. Returns whether there were any.
 */
export function renewPatches(): boolean {
  const lost = Array.from(patches).filter(({ isLost }) => isLost());
  for (const { install } of lost) install();
  return lost.length > 0;
}
/**
 * Replaces a member that others replace, too, as fake timers and exit hooks do. Code outside of all scopes reads and
 * assigns it as ever, and code in a scope reads the result of `inScope`, whatever was assigned. `takes` can keep an
 * assignment to its scope.
 */
export function route(
  holder: object,
  name: string,
  inScope: (assigned: never) => unknown,
  takes?: (value: unknown) => boolean,
): Restore {
  const first: unknown = Reflect.get(holder, name);
  const former = Object.getOwnPropertyDescriptor(holder, name);
  const ordinary = { configurable: true, writable: true, enumerable: former?.enumerable ?? true };
  let assigned = first;
  const read = (): unknown => (assigned === first && former?.get ? former.get.call(holder) : assigned);
  const get = (): unknown => (scopes.getStore() === undefined ? read() : inScope(read() as never));
  function set(this: object, value: unknown): void {
    // Other objects can inherit this property, or copy its descriptor.
    if (this !== holder) Object.defineProperty(this, name, { ...ordinary, value });
    else if (takes?.(value) !== true) assigned = value;
  }
  const restore = redefine(holder, name, { get, set });
  return () => {
    const isCurrent = Object.getOwnPropertyDescriptor(holder, name)?.get === get;
    restore();
    if (isCurrent && assigned !== first) redefine(holder, name, { ...ordinary, value: assigned });
  };
}
