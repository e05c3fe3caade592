/**
 * Detects real timers that a simulated cluster has outrun, so that the user can be told why a test fails. For example,
 * an operator that runs directly in a test's body waits five real seconds before a retry, while minutes of virtual time
 * pass in its cluster. The timer is then still pending, long after it was due in virtual time.
 */
import { createHook, type HookCallbacks } from 'node:async_hooks';
import type { TimerWatch } from '../../../runtime/ports/actor-scopes.ts';
import { type CapturedStack, captureStack } from '../../system/stack-frames.ts';
import { type NativeTimer, requireInternals } from '../internals.ts';
import { originOf } from './origin.ts';
import { scopes } from './scope.ts';

interface Started {
  readonly timer: NativeTimer;
  readonly stack: CapturedStack;
  readonly atMs: number;
}

interface Watched {
  readonly nowMs: () => number;
  readonly timers: Set<Started>;
}

/** A timer can be this late on a busy machine, too. */
const toleranceMs = 1_000;
const timersMax = 100;
const framesMax = 16;

/** The references are weak, because a simulated cluster need not be stopped. */
const watches = new Set<WeakRef<Watched>>();
const hook = createHook({ init: onResource, trackPromises: false } as HookCallbacks);

export function watchRealTimers(nowMs: () => number): TimerWatch {
  requireInternals('timers');
  const watched: Watched = { nowMs, timers: new Set() };
  const reference = new WeakRef(watched);
  watches.add(reference);
  hook.enable();
  return { takeOutrun: () => takeOutrun(watched), close: () => remove(reference) };
}

function onResource(_id: number, type: string, _trigger: number, resource: object): void {
  if (type !== 'Timeout' || scopes.getStore() !== undefined) return;
  const stack = captureStack(framesMax, onResource);
  for (const reference of watches) {
    const watched = reference.deref();
    if (watched === undefined) remove(reference);
    else if (watched.timers.size < timersMax)
      watched.timers.add({ timer: resource as NativeTimer, stack, atMs: watched.nowMs() });
  }
}

function takeOutrun({ nowMs, timers }: Watched): string | null {
  for (const started of timers) {
    const { timer, stack, atMs } = started;
    const isAwaited = !timer._destroyed && timer.hasRef();
    if (isAwaited && nowMs() < atMs + timer._idleTimeout + toleranceMs) continue;
    timers.delete(started);
    const origin = isAwaited ? originOf([stack]) : null;
    if (origin !== null)
      return `${origin.caller} calls ${origin.call} for a real timer of ${timer._idleTimeout} ms, which the simulated cluster has outrun. Wait with cluster.sleep, or run the code as an actor or as the controller of a test, where timers are simulated`;
  }
  return null;
}

function remove(reference: WeakRef<Watched>): void {
  watches.delete(reference);
  if (watches.size === 0) hook.disable();
}
