/** Patches whose effect depends on the scope of their caller. */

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

/** Replaces a function for callers in a simulation. */
export function patch(holder: object, name: string, simulate: Simulate): Restore {
  const members = holder as Record<string, object>;
  return replace(members, name, simulating(members[name] as object, simulate));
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
