/**
 * Creates views of Node.js's built-in modules for the program of a pod in a simulation. A view has the members of the
 * real module, but an assignment to it changes only the view, so one pod cannot patch a module for the others.
 */
import { unwatched, watchShared } from '../../../platform/nodejs/scopes/shared-objects.ts';

const realModules = new Map<string, object | undefined>();
const { getBuiltinModule } = process;
const isClassName = (key: PropertyKey): boolean => typeof key === 'string' && /^[A-Z][A-Za-z\d]*[a-z]/.test(key);
const streamClasses = ['Readable', 'Writable', 'Duplex', 'Transform', 'PassThrough'];

/** Returns undefined if this Node.js has no such module. */
export function realModule(url: string): object | undefined {
  if (!realModules.has(url))
    realModules.set(
      url,
      unwatched(() => getBuiltinModule(url)),
    );
  return realModules.get(url);
}

/** `own` has the members that differ, which can be accessors. A module that is itself a class stays the real one. */
export function viewOf(real: object, own: object = {}): object {
  if (typeof real === 'function') {
    for (const shared of [real, ...streamClasses.map((name) => Reflect.get(real, name))])
      if (shared) watchShared(shared);
    return real;
  }
  const view: object = Object.create(Object.getPrototypeOf(real));
  const keys = Reflect.ownKeys(real);
  for (const key of keys) {
    const member = Object.getOwnPropertyDescriptor(own, key) ?? memberOf(real, key, view);
    Object.defineProperty(view, key, member);
  }
  return keys.some(isClassName) ? watchingClasses(view) : view;
}

/** Returns a module that notes which of the real classes a container takes from it. */
export function watchingClasses(module: object): object {
  return new Proxy(module, {
    get(target, key, receiver) {
      const value: unknown = Reflect.get(target, key, receiver);
      if (typeof value === 'function' && isClassName(key)) watchShared(value);
      else if (key === 'STATUS_CODES') watchShared(value as object);
      return value;
    },
  });
}

/** A getter stays lazy, because some load other modules or depend on the scope. */
export function memberOf(real: object, key: PropertyKey, view: object): PropertyDescriptor {
  const member = Object.getOwnPropertyDescriptor(real, key) as PropertyDescriptor;
  if (member.get === undefined) return member;
  const get = (): unknown => Reflect.get(real, key);
  const set = (value: unknown): void => void Object.defineProperty(view, key, { value, writable: true });
  return { get, ...(member.set && { set }), configurable: true, enumerable: member.enumerable === true };
}
