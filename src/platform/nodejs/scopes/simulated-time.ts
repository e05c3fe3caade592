/**
 * Patches the timers and clocks of Node.js, so that simulated code gets virtual time from its scope (scope.ts). All
 * other code gets the real ones.
 */
import { performance } from 'node:perf_hooks';
import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import { original } from '../../../waiting/real-timers.ts';
import type { Restore } from '../patch.ts';
import { currentSimulation, type Simulated, scopes } from './scope.ts';
import { patch, route, type Simulate, simulating } from './scoped-patch.ts';
import { SimulatedTimer } from './simulated-timer.ts';
import { callbackTimers, promiseTimers, type StartTimer, timerScheduler } from './timer-functions.ts';

type Members = Record<string, object>;

const startTimer: StartTimer = (...timer) => (currentSimulation() as Simulated).startTimer(...timer);
const timeOrigin = performance.timeOrigin;
const RealDate = original(globalThis, 'Date');

const SimulatedDate = new Proxy(
  simulating(RealDate, (simulated) => new RealDate(wallMs(simulated)).toString()),
  {
    construct(_, args, type) {
      const simulated = args.length === 0 ? currentSimulation() : undefined;
      return Reflect.construct(RealDate, simulated === undefined ? args : [wallMs(simulated)], type);
    },
  },
);

const realHrtime = original(process, 'hrtime');
const simulatedHrtime = simulating(realHrtime, (simulated, [since]) => {
  const [seconds, rest] = (since ?? [0, 0]) as [number, number];
  const passed = nanoseconds(simulated) - BigInt(seconds) * 1_000_000_000n - BigInt(rest);
  return [Number(passed / 1_000_000_000n), Number(passed % 1_000_000_000n)];
});

const clear: Simulate = (_, [timer], real) => (SimulatedTimer.clear(timer) ? undefined : real());
const ofCallbacks = replacements(timers, {
  ...calling(callbackTimers(startTimer)),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
});
const ofPromises = replacements(timerPromises, calling(promiseTimers(startTimer)));

export function simulateTime(): readonly Restore[] {
  // Code that saves and restores a global in a simulation, as Vitest does, must not leave the simulated one behind.
  const routeAll = (holder: object, members: Members): readonly Restore[] =>
    Object.entries(members).map(([name, member]) =>
      route(
        holder,
        name,
        () => member,
        (value) => value === member && scopes.getStore() !== undefined,
      ),
    );
  return [
    ...routeAll(globalThis, { ...ofCallbacks, Date: SimulatedDate, performance }),
    ...routeAll(timers, ofCallbacks),
    ...routeAll(timerPromises, ofPromises),
    ...routeAll(RealDate.prototype, { constructor: SimulatedDate }),
    ...routeAll(process, { hrtime: simulatedHrtime }),
    ...Object.entries(calling(timerScheduler(startTimer))).map(([name, call]) =>
      patch(timerPromises.scheduler, name, call),
    ),
    patch(RealDate, 'now', wallMs),
    patch(performance, 'now', ({ now }) => now().monotonicMs),
    route(performance, 'timeOrigin', simulatedOrigin),
    patch(realHrtime, 'bigint', nanoseconds),
    patch(process, 'uptime', ({ now }) => now().monotonicMs / 1_000),
    patch(AbortSignal, 'timeout', timeoutSignal),
  ];
}

function calling(functions: Readonly<Record<string, (...args: unknown[]) => unknown>>): Record<string, Simulate> {
  return Object.fromEntries(Object.entries(functions).map(([name, call]) => [name, (_, args) => call(...args)]));
}

function replacements(module: object, calls: Readonly<Record<string, Simulate>>): Members {
  const replace = (name: string, call: Simulate): object => simulating(original(module as Members, name), call);
  return Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, replace(name, call)]));
}

function wallMs({ now }: Simulated): number {
  return Math.floor(now().wallMs);
}

function nanoseconds({ now, uptimeAtOriginMs = 0 }: Simulated): bigint {
  return BigInt(uptimeAtOriginMs) * 1_000_000n + BigInt(Math.round(now().monotonicMs * 1e6));
}

function simulatedOrigin(): number {
  const now = currentSimulation()?.now();
  return now === undefined ? timeOrigin : now.wallMs - now.monotonicMs;
}

function timeoutSignal({ startTimer: start }: Simulated, [delayMs]: unknown[], real: () => unknown): unknown {
  // Node.js throws its own error for anything else.
  if (!Number.isInteger(delayMs) || (delayMs as number) < 0) return real();
  const timeout = new AbortController();
  const abort = (): void => timeout.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  start('setTimeout', abort, delayMs, []).unref();
  return timeout.signal;
}
