/**
 * In a simulation, all pods run in one real process and share its global objects. This file keeps the program of a pod
 * from defining a property on such an object in a way that could never be undone.
 */
import { type Restore, redefine } from '../../../platform/nodejs/patch.ts';
import { currentSimulation } from '../../../platform/nodejs/scopes/scope.ts';
import { isWatched } from '../../../platform/nodejs/scopes/shared-objects.ts';
import type { Callback } from '../../../platform/nodejs/scopes/timer-functions.ts';
import { notSimulated } from './not-simulated.ts';

export function guardDefinitions(): readonly Restore[] {
  const one = (holder: object, key: PropertyKey, member: PropertyDescriptor): unknown[] => [
    holder,
    key,
    guarded(holder, key, member),
  ];
  const all = (holder: object, members: PropertyDescriptorMap): unknown[] => {
    const own = { ...members } as Record<PropertyKey, PropertyDescriptor>;
    for (const key of Reflect.ownKeys(own)) own[key] = guarded(holder, key, own[key] as PropertyDescriptor);
    return [holder, own];
  };
  return [
    guard(Object, 'defineProperty', one),
    guard(Reflect, 'defineProperty', one),
    guard(Object, 'defineProperties', all),
  ];
}

function guard(module: object, name: string, change: (...args: never[]) => unknown[]): Restore {
  const apply = (real: Callback, self: unknown, args: never[]): unknown =>
    Reflect.apply(real, self, isWatched(args[0]) && currentSimulation()?.process?.isPod ? change(...args) : args);
  return redefine(module, name, { value: new Proxy(Reflect.get(module, name), { apply }), writable: true });
}

/** A member stays configurable, so that the next start of the pod can define it again. */
function guarded(holder: object, key: PropertyKey, member: PropertyDescriptor): PropertyDescriptor {
  const former = Reflect.getOwnPropertyDescriptor(holder, key);
  if (Object(member) !== member || former?.configurable === false) return member;
  // The objects of the cluster would have it, too. Assertion libraries add `should`, which is known to be harmless.
  const isForAll = holder === Object.prototype && former === undefined && typeof key === 'string' && key !== 'should';
  if (isForAll && (member.get ?? member.set) !== undefined) throw notSimulated(`the accessor Object.prototype.${key}`);
  return Object.create(member, { configurable: { value: true } });
}
