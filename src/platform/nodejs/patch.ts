/** The one way to change a global object, a built-in module or a prototype of Node.js, and to undo the change. */
import { syncBuiltinESMExports } from 'node:module';

export type Restore = () => void;

/** Gives an object a property, until the result is called. If somebody else has replaced it by then, theirs stays. */
export function redefine(holder: object, name: PropertyKey, patched: PropertyDescriptor): Restore {
  const former = Object.getOwnPropertyDescriptor(holder, name);
  Object.defineProperty(holder, name, { configurable: true, enumerable: former?.enumerable ?? true, ...patched });
  return () => {
    const current = Object.getOwnPropertyDescriptor(holder, name);
    if (current?.value !== patched.value || current?.get !== patched.get) return;
    if (former === undefined) Reflect.deleteProperty(holder, name);
    else Object.defineProperty(holder, name, former);
  };
}

/** Does the same with a value. It stays an ordinary property, so a test can still spy on it. */
export function replace<Holder extends object, Name extends keyof Holder>(
  holder: Holder,
  name: Name,
  value: NoInfer<Holder[Name]>,
): Restore {
  return redefine(holder, name, { value, writable: true });
}

/** Lets the named imports of built-in modules see the patches so far. This is slow, so call it once for many. */
export function publishPatches(): void {
  syncBuiltinESMExports();
}

/** Undoes patches, the last one first, because several can be stacked on one member. */
export function restoreAll(restores: readonly Restore[]): void {
  for (const restore of restores.toReversed()) restore();
}

/** Returns a function that calls `install` for its first user. The last user to end undoes that. */
export function whileUsed(install: () => Restore): () => Restore {
  let users = 0;
  let restore: Restore;
  return () => {
    if (users === 0) restore = install();
    users += 1;
    return () => {
      users -= 1;
      if (users === 0) restore();
    };
  };
}
