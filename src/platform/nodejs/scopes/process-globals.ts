/**
 * Isolates global variables between simulated processes (threads and containers), which all share one real global
 * object. The files of a process get a proxy as `globalThis`, so `globalThis.cache = …` is stored for that process
 * alone. A bare `cache` bypasses that proxy. It is served by a second one, which is installed as the prototype of the
 * real global object and so is only asked for names that this lacks.
 */
import type { Restore } from '../patch.ts';
import { currentSimulation, unscoped } from './scope.ts';
import { route } from './scoped-patch.ts';
import type { SimulatedProcess } from './simulated-process.ts';

type Key = string | symbol;

/** The other globals of Node.js are not enumerable, unlike those that a program assigns. */
const enumerableBuiltIn =
  /^((set|clear)(Timeout|Interval|Immediate)|queueMicrotask|structuredClone|atob|btoa|performance|fetch|crypto|navigator|(local|session)Storage|gc|global)$/;

/** The real globals for which some process has its own value. Null while the patch is not installed. */
let routes: { readonly keys: Set<Key>; readonly restores: Restore[] } | null = null;

/** Later patches are added to `restores`. */
export function separateGlobals(restores: Restore[]): Restore {
  const real = Object.getPrototypeOf(globalThis) as object;
  const added = new Proxy(Object.create(real) as object, {
    has: (target, key) => key in (holderOf(key) ?? target),
    get: (target, key, receiver) => Reflect.get(holderOf(key) ?? target, key, receiver),
    set(target, key, value, receiver) {
      const own = receiver === globalThis && !isProcessWide(key) ? currentSimulation()?.process?.globals : undefined;
      return own === undefined ? Reflect.set(target, key, value, receiver) : Reflect.set(own, key, value);
    },
  });
  routes = { keys: new Set(), restores };
  Object.setPrototypeOf(globalThis, added);
  return () => {
    routes = null;
    Object.setPrototypeOf(globalThis, real);
  };
}

/** Returns the global object as the files of a process see it. It lacks what the main program has added. */
export function globalViewOf(process: SimulatedProcess): typeof globalThis {
  // Shared packages are loaded outside of any process, and their globals look like those of the main program.
  const isVisible = (key: Key): boolean => process.isSharedCall !== undefined || !isOfMainProgram(key, process);
  const target = (key: Key): object => (isProcessWide(key, process) ? globalThis : process.globals);
  const view: object = new Proxy(process.globals, {
    has: (own, key) => key in own || (isVisible(key) && key in globalThis),
    get(own, key) {
      if (key in own) return Reflect.get(own, key, view);
      const value: unknown = isVisible(key) ? Reflect.get(globalThis, key) : undefined;
      return value === globalThis ? view : value;
    },
    set(_, key, value) {
      routeBareName(key);
      return Reflect.set(target(key), key, value);
    },
    defineProperty(own, key, descriptor) {
      routeBareName(key);
      // A proxy can report success only if its own target has the property.
      return Reflect.defineProperty(target(key), key, descriptor) && Reflect.defineProperty(own, key, descriptor);
    },
    getOwnPropertyDescriptor(own, key) {
      if (key in own || !isVisible(key)) return Reflect.getOwnPropertyDescriptor(own, key);
      const real = Reflect.getOwnPropertyDescriptor(globalThis, key);
      return real && { ...real, configurable: true };
    },
    ownKeys: (own) => [...new Set([...Reflect.ownKeys(globalThis).filter(isVisible), ...Reflect.ownKeys(own)])],
    getPrototypeOf: () => Object.prototype,
  });
  return view as typeof globalThis;
}

/** Returns the globals of the current process, if they have this one. */
function holderOf(key: Key): SimulatedProcess['globals'] | undefined {
  const globals = currentSimulation()?.process?.globals;
  return globals !== undefined && key in globals ? globals : undefined;
}

function routeBareName(key: Key): void {
  if (typeof key === 'symbol' || routes === null || routes.keys.has(key)) return;
  if (Reflect.getOwnPropertyDescriptor(globalThis, key)?.configurable !== true) return;
  const read = (real: unknown): unknown => (holderOf(key) ?? { [key]: real })[key];
  const write = (value: unknown): boolean => {
    const own = holderOf(key);
    return own !== undefined && Reflect.set(own, key, value);
  };
  routes.keys.add(key);
  routes.restores.push(unscoped(() => route(globalThis, key, read, write)));
}

/** The loader and the `fetch` of Node.js keep their state in globals, and serve all simulated threads. */
function isProcessWide(key: Key, process?: SimulatedProcess): boolean {
  const owner = typeof key === 'symbol' ? key.description?.split('.')[0] : undefined;
  return owner === 'threemaster' || owner === 'Symbol' || (owner === 'undici' && process?.isPod !== true);
}

function isOfMainProgram(key: Key, process: SimulatedProcess): boolean {
  if (typeof key === 'symbol') return !isProcessWide(key, process);
  return Object.prototype.propertyIsEnumerable.call(globalThis, key) && !enumerableBuiltIn.test(key);
}
