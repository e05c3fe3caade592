/** Replaces the timers and clocks of this thread by ones that ask the scope of their caller. */

import { syncBuiltinESMExports } from 'node:module';
import timerPromises from 'node:timers/promises';
import { SimulatedTimer } from './simulated-timer.ts';
import { type TimerScope, timerScopes } from './timer-scope.ts';

type Callback = (...args: unknown[]) => unknown;

let users = 0;
let undo: readonly (() => void)[] = [];

/** The replacements stay until each caller has called the returned function. */
export function patchClock(): () => void {
  users += 1;
  if (users === 1) undo = [...patchTimers(), ...patchDates()];
  syncBuiltinESMExports();
  return () => {
    users -= 1;
    if (users > 0) return;
    for (const restore of undo) restore();
    syncBuiltinESMExports();
    // Node.js 20 runs promises more slowly while it follows a scope.
    timerScopes.disable();
  };
}

function patchTimers(): readonly (() => void)[] {
  const starts = ['setTimeout', 'setInterval'].map((name) =>
    patchCall(globalThis, name, (scope, run, delayMs, ...args) => {
      return new SimulatedTimer(scope, () => (run as Callback)(...args), delayMs, name === 'setInterval');
    }),
  );
  const ends = ['clearTimeout', 'clearInterval'].map((name) =>
    patch(globalThis, name, {
      apply: (real, self, [timer]) => (timer instanceof SimulatedTimer ? void timer.close() : real.call(self, timer)),
    }),
  );
  const timeoutSignal = patchCall(AbortSignal, 'timeout', (scope, delayMs) => {
    const timeout = new AbortController();
    const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
    void new SimulatedTimer(scope, () => timeout.abort(reason), delayMs, false);
    return timeout.signal;
  });
  return [...starts, ...ends, timeoutSignal, patchCall(timerPromises, 'setTimeout', sleep)];
}

function sleep(scope: TimerScope, delayMs: unknown, value: unknown, options: unknown): Promise<unknown> {
  const { signal } = (options ?? {}) as { readonly signal?: AbortSignal };
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      timer.close();
      reject(new DOMException('The operation was aborted', { name: 'AbortError', cause: signal?.reason }));
    };
    const end = (): void => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    };
    const timer = new SimulatedTimer(scope, end, delayMs, false);
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}

function patchDates(): readonly (() => void)[] {
  return [
    patchCall(Date, 'now', ({ clock }) => Math.floor(clock.wallMs())),
    patchCall(performance, 'now', ({ clock }) => clock.monotonicMs()),
    patch(globalThis, 'Date', {
      construct: (real, args, type) => {
        const scope = args.length === 0 ? fakeScope('new Date') : undefined;
        return Reflect.construct(real, scope === undefined ? args : [Math.floor(scope.clock.wallMs())], type);
      },
    }),
  ];
}

/** Replaces a function for callers that have fake timers. */
function patchCall(holder: object, name: string, fake: (scope: TimerScope, ...args: unknown[]) => unknown): () => void {
  return patch(holder, name, {
    apply: (real, self, args) => {
      const scope = fakeScope(name === 'now' ? 'a clock' : name);
      return scope === undefined ? real.apply(self, args) : fake(scope, ...args);
    },
  });
}

function fakeScope(name: string): TimerScope | undefined {
  const scope = timerScopes.getStore();
  if (scope === undefined || scope.ended.aborted) return undefined;
  if (!scope.isFake) scope.onRealClock(name);
  return scope.isFake ? scope : undefined;
}

/** Returns a function that restores the original. */
function patch(holder: object, name: string, handler: ProxyHandler<Callback>): () => void {
  const functions = holder as Record<string, Callback>;
  const real = functions[name] as Callback;
  functions[name] = new Proxy(real, handler);
  return () => {
    functions[name] = real;
  };
}
