/**
 * Makes the work that Node.js does on other threads deterministic in a simulation: crypto, zlib and WebAssembly. Such
 * work ends by itself, so virtual time waits for it (real-work.ts). Where possible the patch is at the native object,
 * which all functions and streams of a module share.
 */
import { createHook, type HookCallbacks } from 'node:async_hooks';
import { clearTimeout, setTimeout } from '../../../waiting/real-timers.ts';
import type { Restore } from '../patch.ts';
import { deliverAfter, holdTimeFor, inNextTurn, inOrder, isFree } from './real-work.ts';
import { currentSimulation, type Simulated, unscoped } from './scope.ts';
import { patch } from './scoped-patch.ts';
import type { Callback } from './timer-functions.ts';

interface CryptoJob {
  /** Returns the result of a synchronous job, and in newer versions a Promise for that of `crypto.subtle`. */
  run: () => unknown;
  ondone?: Callback;
}

type ZlibHandle = Record<'init' | 'write' | 'writeSync' | 'close', Callback>;

interface WebAssemblyApi {
  compile(bytes: ArrayBuffer): Promise<unknown>;
  instantiate(bytes: ArrayBuffer, imports: unknown): Promise<unknown>;
}

/**
 * The longest real time to wait for a file callback, because reading a pipe can block forever. The call has already
 * been reported as a leak, so the simulation may continue without it.
 */
const callbackWaitMaxMs = 2_000;

/** The functions that end the waits for callbacks, by the ID of the resource. */
const awaited = new Map<number, () => void>();
const endWait = (id: number): void => awaited.get(id)?.();
const callbacks = createHook({ after: endWait, trackPromises: false } as HookCallbacks);

export function adoptCryptoJob(simulated: Simulated, resource: object): void {
  const job = resource as CryptoJob;
  const { run } = job;
  job.run = (): unknown => {
    const { ondone } = job;
    const result = run.call(job);
    if (result instanceof Promise) return inOrder(simulated, result);
    if (ondone === undefined) return result;
    let results: unknown[] = [];
    const done = new Promise((resolve) => (job.ondone = (...given) => resolve((results = given))));
    deliverAfter(simulated, done, () => ondone.apply(job, results));
    return result;
  };
}

/** Replaces the asynchronous writes of a handle with synchronous ones in later tasks. */
export function adoptZlibHandle(resource: object): void {
  const handle = resource as ZlibHandle;
  const { init, write, close } = handle;
  let onWritten: Callback | undefined;
  let isClosed = false;
  handle.init = (...args): unknown => {
    onWritten = args.find((each) => typeof each === 'function') as Callback;
    return init.apply(handle, args);
  };
  handle.close = (): unknown => {
    isClosed = true;
    return close.call(handle);
  };
  handle.write = (...args): unknown => {
    const simulated = currentSimulation();
    if (simulated === undefined) return write.apply(handle, args);
    return deliverAfter(simulated, null, () => {
      const wasClosed = isClosed;
      if (!wasClosed) handle.writeSync(...args);
      // An error closes the handle, and takes the place of the callback.
      if (isClosed === wasClosed) onWritten?.call(handle);
    });
  };
}

/** WebAssembly compilation creates no async resource that a hook could see, so its functions are patched instead. */
export function adoptWebAssembly(): readonly Restore[] {
  const { WebAssembly } = globalThis as { readonly WebAssembly?: WebAssemblyApi };
  if (WebAssembly === undefined) return [];
  return (['compile', 'instantiate'] as const).flatMap((name) => [
    patch(WebAssembly, name, (simulated, _, real) => inOrder(simulated, real() as Promise<unknown>)),
    // The response may only arrive after some virtual time, so time is not held while it is awaited.
    patch(WebAssembly, `${name}Streaming`, async (_, [response, imports]) =>
      WebAssembly[name](await ((await response) as Response).arrayBuffer(), imports),
    ),
  ]);
}

/** Holds virtual time until a resource has called back. Returns false if its owner seems to be in an endless loop. */
export function awaitCallback(simulated: Simulated, id: number): boolean {
  if (!isFree(simulated)) return false;
  const wait = (resolve: (value: null) => void): void => {
    const limit = setTimeout(endWait, callbackWaitMaxMs, id);
    awaited.set(id, () => {
      clearTimeout(limit);
      awaited.delete(id);
      if (awaited.size === 0) callbacks.disable();
      resolve(null);
    });
  };
  callbacks.enable();
  void unscoped(() => holdTimeFor(new Promise(wait)));
  return true;
}

/** Does the same for a real immediate, which runs in the next turn unless it is cleared. */
export function awaitImmediate(simulated: Simulated): boolean {
  if (!isFree(simulated)) return false;
  void unscoped(() => holdTimeFor(new Promise<void>(inNextTurn)));
  return true;
}
