/** Two ways to replace a member of a global object or a built-in module, until the returned function is called. */
import { currentSimulation, type Simulated, scopes } from './scope.ts';
import type { Callback } from './timer-functions.ts';

export type Restore = () => void;

/** Replaces a function for callers in a simulation. `real` calls the original. */
export type Simulate = (simulated: Simulated, args: unknown[], real: () => unknown) => unknown;

/** Returns a function that looks like `real`, and calls it unless the caller is in a simulation. */
export function simulating<Real extends object>(real: Real, simulate: Simulate): Real {
  return new Proxy(real, {
    apply(target, self, args) {
      const simulated = currentSimulation();
      if (simulated === undefined) return Reflect.apply(target as Callback, self, args);
      return simulate(simulated, args, () => Reflect.apply(target as Callback, self, args));
    },
  });
}

/** Replaces a function by assignment. It stays an ordinary property, so a test can still spy on it. */
export function patch(holder: object, name: string, simulate: Simulate): Restore {
  const members = holder as Record<string, object>;
  const isOwn = Object.hasOwn(holder, name);
  const real = members[name] as object;
  const patched = simulating(real, simulate);
  members[name] = patched;
  return () => {
    // A later patch must stay.
    if (members[name] !== patched) return;
    if (isOwn) members[name] = real;
    else delete members[name];
  };
}

/**
 * Replaces a member that others replace, too, as fake timers and exit hooks do. Code outside of all scopes reads and
 * assigns it as ever, and code in a scope reads the result of `inScope`, whatever was assigned.
 */
export function route(holder: object, name: string, inScope: (assigned: never) => unknown): Restore {
  const first: unknown = Reflect.get(holder, name);
  const former = Object.getOwnPropertyDescriptor(holder, name);
  const ordinary = { configurable: true, writable: true, enumerable: former?.enumerable ?? true };
  let assigned = first;
  const read = (): unknown => (assigned === first && former?.get ? former.get.call(holder) : assigned);
  const get = (): unknown => (scopes.getStore() === undefined ? read() : inScope(read() as never));
  function set(this: object, value: unknown): void {
    // Other objects can inherit this property, or copy its descriptor.
    if (this === holder) assigned = value;
    else Object.defineProperty(this, name, { ...ordinary, value });
  }
  Object.defineProperty(holder, name, { get, set, configurable: true, enumerable: ordinary.enumerable });
  return () => {
    if (Object.getOwnPropertyDescriptor(holder, name)?.get !== get) return;
    if (assigned !== first) Object.defineProperty(holder, name, { ...ordinary, value: assigned });
    else if (former === undefined) Reflect.deleteProperty(holder, name);
    else Object.defineProperty(holder, name, former);
  };
}
