/**
 * Undoes the monkey patches of simulated containers. They all share one JavaScript heap, so a change to a built-in
 * class or prototype would otherwise reach the other containers and later runs.
 * Built-ins cannot be copied for each container, because Node.js creates their instances. Instead, their members are
 * compared before and after code that is likely to patch them: the loading of a file, and code that has just taken a
 * class from a built-in module. Where possible, a patched member becomes an accessor with a value for each container.
 * All changes, including those that were not noticed earlier, are undone after the run.
 */
import dns from 'node:dns';
import { EventEmitter } from 'node:events';
import net from 'node:net';
import stream from 'node:stream';
import { inspect } from 'node:util';
import { type Restore, redefine, restoreAll, whileUsed } from '../patch.ts';
import { currentSimulation } from './scope.ts';
import type { SimulatedProcess } from './simulated-process.ts';

type Members = ReadonlyMap<PropertyKey, PropertyDescriptor | undefined>;
type Overrides = WeakMap<SimulatedProcess, PropertyDescriptor>;

interface Change {
  readonly holder: object;
  readonly key: PropertyKey;
  readonly former: PropertyDescriptor | undefined;
  readonly now: PropertyDescriptor;
}

/**
 * The intrinsics of JavaScript, with the keys that pods have changed. Those stay plain values until the run ends,
 * because V8 and polyfills look at their descriptors.
 */
const intrinsicObjects = new Map(
  [Object, Function, Array, String, Number, BigInt, Symbol, Promise, RegExp, Error, Map, Set, JSON, Math, Reflect]
    .flatMap(withPrototype)
    .concat(Date.prototype)
    .map((object) => [object, new Set<PropertyKey>()]),
);
const globalClasses = [Buffer, URL, EventTarget].flatMap(withPrototype);
/** Programs seldom change these, so they are only compared after the run. */
const otherClasses = [
  Object.getPrototypeOf(Uint8Array),
  Uint8Array,
  ArrayBuffer,
  DataView,
  WeakMap,
  WeakSet,
  Boolean,
  URLSearchParams,
  AbortController,
].flatMap(withPrototype);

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
  setting(dns.getDefaultResultOrder, dns.setDefaultResultOrder),
  setting(
    () => ({ ...inspect.defaultOptions }),
    (value) => (inspect.defaultOptions = value),
  ),
  setting(net.getDefaultAutoSelectFamily, net.setDefaultAutoSelectFamily),
  setting(net.getDefaultAutoSelectFamilyAttemptTimeout, net.setDefaultAutoSelectFamilyAttemptTimeout),
];

const restores: Restore[] = [];
/** The per-process values of a member, by the getter that serves them. */
const overridesOf = new WeakMap<object, Overrides>();
const taken = new WeakMap<SimulatedProcess, Set<object>>();
/** The members of each object when this run first saw it. A class of one container must end with it. */
const originalMembers = new WeakMap<object, Members>();
const seen: WeakRef<object>[] = [];
/** The code that the containers of this run have loaded. */
const sources = new Set<string>();
let watched: { readonly process: SimulatedProcess; readonly before: Map<object, Members> } | null = null;

/** Must be called before a pod runs. Returns a release function, whose last call undoes all changes. */
export const undoChangesOfPods = whileUsed(() => {
  restores.push(...settings.map((save) => save()));
  for (const object of [...intrinsicObjects.keys(), ...globalClasses, ...otherClasses]) remember(object);
  return () => {
    settle();
    restoreAll(restores.splice(0));
    undoLateChanges();
  };
});

/** Returns whether the changes of an object are undone after the run. */
export function isWatched(object: unknown): boolean {
  return originalMembers.has(object as object);
}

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
  for (const object of objects) {
    known.add(object);
    remember(object);
  }
  watch(process, objects);
}

/** Must be called before a container evaluates a file. */
export function watchLoading(process: SimulatedProcess, code: string): void {
  sources.add(code);
  if (watched?.process === process && watched.before.has(Object)) return;
  watch(process, [...intrinsicObjects.keys(), ...globalClasses, ...(taken.get(process) ?? [])]);
}

/** Runs code whose changes are meant for the whole thread, such as the loading of `node:domain`. */
export function unwatched<Result>(run: () => Result): Result {
  const former = watched;
  settle();
  const result = run();
  if (former !== null) watch(former.process, [...former.before.keys()]);
  return result;
}

function remember(object: object): void {
  if (originalMembers.has(object)) return;
  originalMembers.set(object, membersOf(object));
  seen.push(new WeakRef(object));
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
  for (const change of changesSince(before)) takeChange(process, change);
}

function changesSince(before: ReadonlyMap<object, Members>): readonly Change[] {
  const changes = [];
  for (const [holder, members] of before) {
    for (const key of Reflect.ownKeys(holder)) {
      const now = Reflect.getOwnPropertyDescriptor(holder, key) as PropertyDescriptor;
      const former = members.get(key);
      if (former !== undefined && Object.is(former.value, now.value) && former.get === now.get) continue;
      if (now.configurable) changes.push({ holder, key, former, now });
    }
  }
  return changes;
}

/**
 * Undoes the changes that no comparison noticed during the run. The test may have made some of them, so a function is
 * only removed if its source text occurs in a file that a container has loaded.
 */
function undoLateChanges(): void {
  const objects = seen.splice(0).flatMap((each) => [each.deref()].filter((object) => object !== undefined));
  const before = new Map(objects.map((object) => [object, originalMembers.get(object) as Members]));
  for (const { holder, key, former, now } of changesSince(before)) {
    const member: unknown = now.get ?? now.set ?? now.value;
    const text = typeof member === 'function' ? Function.prototype.toString.call(member) : null;
    if (text?.endsWith('[native code] }')) continue;
    const isOfPod = text === null ? former?.writable === true : [...sources].some((code) => code.includes(text));
    if (isOfPod) putBack(holder, key, former);
  }
  for (const object of objects) originalMembers.delete(object);
  sources.clear();
}

function putBack(holder: object, key: PropertyKey, former: PropertyDescriptor | undefined): void {
  if (former === undefined) Reflect.deleteProperty(holder, key);
  else Reflect.defineProperty(holder, key, former);
}

function takeChange(process: SimulatedProcess, { holder, key, former, now }: Change): void {
  const known = former?.get && overridesOf.get(former.get);
  // Node.js replaces the getter of a lazy member with its value.
  if (former?.get !== undefined && now.get === undefined && known === undefined) return;
  const undo = (): void => putBack(holder, key, former);
  // An added member stays visible to all containers. If it were private to one, a package that adds it only when it is
  // missing would skip that in the others, and then find it undefined.
  const isAdded = former === undefined && !(key in Object(Object.getPrototypeOf(holder)));
  const changed = intrinsicObjects.get(holder);
  if (changed === undefined && isAdded) return afterRun(undo);
  if (changed === undefined) {
    undo();
    (known ?? separate(holder, key, former, now)).set(process, now);
  } else if (!changed.has(key)) {
    // Only the first change of a key is recorded. Undoing a later one would keep a dead container's code in memory.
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
