/**
 * Diagnostics channels, async hooks and performance observers for the program of a pod in a simulation. All pods run in
 * one real process, so these are limited to the activity of their own container.
 */
import { createHook, type HookCallbacks } from 'node:async_hooks';
import channels, { type Channel } from 'node:diagnostics_channel';
import http2 from 'node:http2';
import type { PerformanceEntry } from 'node:perf_hooks';
import { promiseHooks } from 'node:v8';
import { currentSimulation } from '../../../platform/nodejs/scopes/scope.ts';
import { afterRun } from '../../../platform/nodejs/scopes/shared-objects.ts';
import { newEntry, type SimulatedProcess } from '../../../platform/nodejs/scopes/simulated-process.ts';

type Name = string | symbol;
type Listener = (message: unknown, name: Name) => void;
type Entry = Pick<PerformanceEntry, 'name' | 'startTime' | 'duration'> & { readonly entryType: string };

const ofNode = /^(tracing:)?(http2?|net|udp|console)\./;
const traceEvents = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'];
const channelsOf = new WeakMap<SimulatedProcess, Map<Name, Channel>>();
const forwarded = new Set<string>();

/** Returns a container's members of `node:diagnostics_channel`. */
export function ownChannels(process: SimulatedProcess): object {
  const own = new Map<Name, Channel>();
  channelsOf.set(process, own);
  function channel(name: Name): Channel {
    // Node.js throws its own error for anything else.
    if (typeof name !== 'string' && typeof name !== 'symbol') return channels.channel(name);
    const found = own.get(name) ?? Object.assign(channels.channel(Symbol()), { name });
    own.set(name, found);
    if (typeof name === 'string' && ofNode.test(name)) forward(name);
    return found;
  }
  const channelsFor = (name: string): object =>
    Object.fromEntries(traceEvents.map((event) => [event, channel(`tracing:${name}:${event}`)]));
  return {
    channel,
    subscribe: (name: Name, listener: Listener) => channel(name).subscribe(listener),
    unsubscribe: (name: Name, listener: Listener) => channel(name).unsubscribe(listener),
    hasSubscribers: (name: Name) => own.get(name)?.hasSubscribers ?? false,
    tracingChannel: (name: unknown) =>
      channels.tracingChannel((typeof name === 'string' ? channelsFor(name) : name) as never),
  };
}

/** Passes what Node.js publishes to the process for which it works. */
function forward(name: string): void {
  if (forwarded.has(name)) return;
  const listener: Listener = (message) =>
    channelsOf
      .get(currentSimulation()?.process as SimulatedProcess)
      ?.get(name)
      ?.publish(message);
  forwarded.add(name);
  channels.subscribe(name, listener);
  afterRun(() => {
    forwarded.delete(name);
    channels.unsubscribe(name, listener);
  });
}

/** Returns a container's members of `node:async_hooks`. */
export function ownHooks(process: SimulatedProcess): object {
  function createOwnHook(callbacks: HookCallbacks): object {
    // Node.js checks the arguments.
    createHook(callbacks);
    const call = (name: keyof HookCallbacks, args: unknown[]): void =>
      (callbacks[name] as ((...args: unknown[]) => void) | undefined)?.(...args);
    const ifOwn = (name: keyof HookCallbacks) => (id: number) => {
      const simulated = currentSimulation();
      if (simulated?.process === process && simulated.isAlive()) call(name, [id]);
    };
    const hook = createHook({
      init(id, ...rest) {
        if (currentSimulation()?.process !== process) return;
        call('init', [id, ...rest]);
      },
      before: ifOwn('before'),
      after: ifOwn('after'),
      promiseResolve: ifOwn('promiseResolve'),
      // `destroy` is left out, because the garbage collector decides when it is called.
    });
    afterRun(() => hook.disable());
    return hook;
  }
  return { createHook: createOwnHook };
}

/** Returns a container's `v8.promiseHooks`. */
export function ownPromiseHooks(process: SimulatedProcess): object {
  const ifOwn = (hook: unknown): unknown =>
    typeof hook === 'function'
      ? (...args: unknown[]) => currentSimulation()?.process === process && hook(...args)
      : hook;
  function createHook(hooks: object = {}): unknown {
    const own = Object.entries(hooks).map(([name, hook]) => [name, ifOwn(hook)]);
    const stop = promiseHooks.createHook(Object.fromEntries(own)) as () => void;
    afterRun(stop);
    return stop;
  }
  return {
    createHook,
    onInit: (init: unknown) => createHook({ init }),
    onBefore: (before: unknown) => createHook({ before }),
    onAfter: (after: unknown) => createHook({ after }),
    onSettled: (settled: unknown) => createHook({ settled }),
  };
}

/** Returns a container's `http2.connect`. The entries of Node.js have real times, and do not say whose they are. */
export function observedConnect({ events }: SimulatedProcess): object {
  function connect(...args: Parameters<typeof http2.connect>): object {
    const startTime = performance.now();
    const entry = { name: 'Http2Session', entryType: 'http2', startTime, detail: { type: 'client' } };
    const session = http2.connect(...args);
    if (events.listenerCount(newEntry) === 0) return session;
    return session.once('close', () => events.emit(newEntry, { duration: performance.now() - startTime, ...entry }));
  }
  return Object.defineProperties(connect, Object.getOwnPropertyDescriptors(http2.connect));
}

interface Observed {
  readonly type?: string;
  readonly entryTypes?: readonly string[];
  readonly buffered?: boolean;
}

/** Returns a container's `PerformanceObserver`. */
export function observerClass({ events }: SimulatedProcess, warn: (message: string) => void): object {
  return class PerformanceObserver {
    static readonly supportedEntryTypes = ['gc', 'http2', 'mark', 'measure'];
    readonly #callback: (list: object, observer: object) => void;
    readonly #types = new Set<string>();
    readonly #entries: Entry[] = [];

    constructor(callback: (list: object, observer: object) => void) {
      this.#callback = callback;
    }

    observe({ type, entryTypes, buffered }: Observed): void {
      if (entryTypes !== undefined) this.#types.clear();
      for (const wanted of entryTypes ?? [String(type)]) {
        if (PerformanceObserver.supportedEntryTypes.includes(wanted)) this.#types.add(wanted);
        else warn(`a pod in simulation has no performance entries of the type ${wanted}`);
      }
      events.off(newEntry, this.#take).on(newEntry, this.#take);
      if (buffered) for (const entry of performance.getEntriesByType(type as never)) this.#take(entry);
    }

    disconnect(): void {
      events.off(newEntry, this.#take);
      this.#types.clear();
      this.takeRecords();
    }

    takeRecords(): Entry[] {
      return this.#entries.splice(0);
    }

    readonly #take = (entry: Entry): void => {
      if (!this.#types.has(entry.entryType) || this.#entries.push(entry) > 1) return;
      setImmediate(() => this.#entries.length > 0 && this.#callback(entryList(this.takeRecords()), this));
    };
  };
}

function entryList(entries: Entry[]): object {
  entries.sort((one, other) => one.startTime - other.startTime);
  return {
    getEntries: () => [...entries],
    getEntriesByType: (type: string) => entries.filter(({ entryType }) => entryType === type),
    getEntriesByName: (name: string, type?: string) =>
      entries.filter((entry) => entry.name === name && entry.entryType === (type ?? entry.entryType)),
  };
}
