/**
 * Keeps what a container changes in a class or a prototype from outliving it. Those objects cannot be copied, because
 * Node.js creates their instances. So they are compared before and after the code that is likely to change them: the
 * loading of a file, and code that has just taken a class from a built-in module.
 */
import { EventEmitter } from 'node:events';
import net from 'node:net';
import stream from 'node:stream';
import { type Restore, redefine, restoreAll, whileUsed } from '../patch.ts';
import { currentSimulation } from './scope.ts';
import type { SimulatedProcess } from './simulated-process.ts';

type Members = ReadonlyMap<PropertyKey, PropertyDescriptor | undefined>;
type Overrides = WeakMap<SimulatedProcess, PropertyDescriptor>;

/**
 * The objects of JavaScript itself, with the keys that pods have changed. Those stay plain values until the run ends,
 * because V8 and polyfills look at their descriptors.
 */
const ofLanguage = new Map(
  [Object, Function, Array, String, Number, BigInt, Symbol, Promise, RegExp, Error, Map, Set, JSON, Math, Reflect]
    .flatMap(withPrototype)
    .concat(Date.prototype)
    .map((object) => [object, new Set<PropertyKey>()]),
);
const globalClasses = [Buffer, URL, EventTarget].flatMap(withPrototype);

/** Node.js keeps these in variables of its own. Each returns a function that brings back the current value. */
const settings: readonly (() => Restore)[] = [
  ...(['defaultMaxListeners', 'captureRejections'] as const).map((name) =>
    setting(
      () => EventEmitter[name],
      (value) => Reflect.set(EventEmitter, name, value),
    ),
  ),
  ...[false, true].map((isOfObjects) =>
    setting(
      () => stream.getDefaultHighWaterMark(isOfObjects),
      (value) => stream.setDefaultHighWaterMark(isOfObjects, value),
    ),
  ),
  setting(net.getDefaultAutoSelectFamily, net.setDefaultAutoSelectFamily),
  setting(net.getDefaultAutoSelectFamilyAttemptTimeout, net.setDefaultAutoSelectFamilyAttemptTimeout),
];

const restores: Restore[] = [];
/** By the getter that serves them. */
const overridesOf = new WeakMap<object, Overrides>();
const taken = new WeakMap<SimulatedProcess, Set<object>>();
let watched: { readonly process: SimulatedProcess; readonly before: Map<object, Members> } | null = null;

/** Must be called before a pod runs. When the last user has called the result, all changes are undone. */
export const undoChangesOfPods = whileUsed(() => {
  restores.push(...settings.map((remember) => remember()));
  return () => {
    settle();
    restoreAll(restores.splice(0));
  };
});

export function afterRun(restore: Restore): void {
  restores.push(restore);
}

/** Must be called when a container gets a class or another shared object of Node.js. */
export function watchShared(value: object): void {
  const process = currentSimulation()?.process;
  if (process === undefined) return;
  const objects = withPrototype(value);
  const known = taken.get(process) ?? new Set();
  taken.set(process, known);
  for (const object of objects) known.add(object);
  watch(process, objects);
}

/** Must be called before a container evaluates a file. */
export function watchLoading(process: SimulatedProcess): void {
  if (watched?.process === process && watched.before.has(Object)) return;
  watch(process, [...ofLanguage.keys(), ...globalClasses, ...(taken.get(process) ?? [])]);
}

/** Runs code whose changes are meant for the whole thread, such as the loading of `node:domain`. */
export function unwatched<Result>(run: () => Result): Result {
  const former = watched;
  settle();
  const result = run();
  if (former !== null) watch(former.process, [...former.before.keys()]);
  return result;
}

function watch(process: SimulatedProcess, objects: readonly object[]): void {
  if (watched?.process !== process) {
    settle();
    watched = { process, before: new Map() };
    void Promise.resolve().then(settle);
  }
  for (const object of objects) if (!watched.before.has(object)) watched.before.set(object, membersOf(object));
}

function settle(): void {
  if (watched === null) return;
  const { process, before } = watched;
  watched = null;
  for (const [holder, members] of before) {
    for (const key of Reflect.ownKeys(holder)) {
      const now = Reflect.getOwnPropertyDescriptor(holder, key) as PropertyDescriptor;
      const former = members.get(key);
      if (former !== undefined && Object.is(former.value, now.value) && former.get === now.get) continue;
      if (now.configurable) takeChange(process, holder, key, former, now);
    }
  }
}

function takeChange(
  process: SimulatedProcess,
  holder: object,
  key: PropertyKey,
  former: PropertyDescriptor | undefined,
  now: PropertyDescriptor,
): void {
  const known = former?.get && overridesOf.get(former.get);
  // Node.js replaces the getter of a lazy member with its value.
  if (former?.get !== undefined && now.get === undefined && known === undefined) return;
  const undo = (): unknown =>
    former ? Reflect.defineProperty(holder, key, former) : Reflect.deleteProperty(holder, key);
  // A package that adds a member only if it is missing would skip that in all other containers.
  const isAdded = former === undefined && !(key in Object(Object.getPrototypeOf(holder)));
  const changed = ofLanguage.get(holder);
  if (changed === undefined && isAdded) return afterRun(undo);
  if (changed === undefined) {
    undo();
    (known ?? separate(holder, key, former, now)).set(process, now);
  } else if (!changed.has(key)) {
    // A later change would keep the code of a dead container in memory.
    changed.add(key);
    restores.push(undo, () => changed.delete(key));
  }
}

/** Makes a member depend on the process that uses it. */
function separate(
  holder: object,
  key: PropertyKey,
  former: PropertyDescriptor | undefined,
  { enumerable = false }: PropertyDescriptor,
): Overrides {
  const overrides: Overrides = new WeakMap();
  let common = former;
  const current = (): PropertyDescriptor | undefined => overrides.get(currentSimulation()?.process as never) ?? common;
  function get(this: object): unknown {
    const member = current();
    if (member === undefined) return Reflect.get(Object.getPrototypeOf(holder) ?? {}, key, this);
    return member.get === undefined ? member.value : member.get.call(this);
  }
  function set(this: object, value: unknown): void {
    const assigned = { value, configurable: true, writable: true, enumerable: true };
    const process = currentSimulation()?.process;
    const setter = current()?.set;
    if (setter !== undefined) setter.call(this, value);
    else if (this !== holder) Reflect.defineProperty(this, key, assigned);
    else if (process?.isPod) overrides.set(process, assigned);
    else common = assigned;
  }
  overridesOf.set(get, overrides);
  const restore = redefine(holder, key, { get, set, enumerable });
  restores.push(() => {
    restore();
    if (common !== former) Reflect.set(holder, key, common?.value);
  });
  return overrides;
}

function membersOf(object: object): Members {
  const members = new Map<PropertyKey, PropertyDescriptor | undefined>();
  for (const key of Reflect.ownKeys(object)) members.set(key, Reflect.getOwnPropertyDescriptor(object, key));
  return members;
}

function withPrototype(value: object): object[] {
  const { prototype } = value as { readonly prototype?: object };
  return prototype ? [value, prototype] : [value];
}

function setting<Value>(read: () => Value, write: (value: Value) => unknown): () => Restore {
  return () => {
    const value = read();
    return () => void (read() === value || write(value));
  };
}
