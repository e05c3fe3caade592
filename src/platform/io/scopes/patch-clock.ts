/** Replaces the timers and clocks of this thread by ones that ask the scope of their caller. */

import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import { type Callback, patch, type Restore, sharedPatches } from './patch.ts';
import { ScopedTimer } from './scoped-timer.ts';
import { type TimerScope, timerScopes } from './timer-scope.ts';

export const patchTimers = sharedPatches(() => [
  ...[globalThis, timers].flatMap(patchCallbackTimers),
  patchCall(AbortSignal, 'timeout', 'timers', timeoutSignal),
  patchCall(timerPromises, 'setTimeout', 'timers', sleep),
  patchCall(timerPromises, 'setInterval', 'timers', ticks),
]);

const patchDates = sharedPatches(() => [
  patchCall(Date, 'now', 'dates', ({ dates }) => Math.floor(dates.wallMs())),
  patchCall(performance, 'now', 'dates', ({ dates }) => dates.monotonicMs()),
  patch(globalThis, 'Date', {
    construct: (real, args, type) => {
      const scope = args.length === 0 ? scopeWith('dates', 'new Date') : undefined;
      return Reflect.construct(real, scope === undefined ? args : [Math.floor(scope.dates.wallMs())], type);
    },
  }),
]);

/** Patches timers and dates until the returned function is called. */
export function patchClock(): Restore {
  const restores = [patchTimers(), patchDates()];
  return () => {
    for (const restore of restores) restore();
  };
}

function patchCallbackTimers(holder: object): readonly Restore[] {
  const starts = ['setTimeout', 'setInterval'].map((name) =>
    patchCall(holder, name, 'timers', (scope, run, delayMs, ...args) => {
      return new ScopedTimer(scope, () => (run as Callback)(...args), delayMs, name === 'setInterval');
    }),
  );
  const ends = ['clearTimeout', 'clearInterval'].map((name) =>
    patch(holder, name, {
      apply: (real, self, [timer]) => (ScopedTimer.clear(timer) ? undefined : real.call(self, timer)),
    }),
  );
  return [...starts, ...ends];
}

function timeoutSignal(scope: TimerScope, delayMs: unknown): AbortSignal {
  const timeout = new AbortController();
  const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
  void new ScopedTimer(scope, () => timeout.abort(reason), delayMs, false);
  return timeout.signal;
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
    const timer = new ScopedTimer(scope, end, delayMs, false);
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}

async function* ticks(scope: TimerScope, delayMs: unknown, value: unknown, options: unknown): AsyncGenerator<unknown> {
  for (;;) yield await sleep(scope, delayMs, value, options);
}

type Part = 'timers' | 'dates';
type ScopeWith<Name extends Part> = TimerScope & { readonly [Key in Name]: NonNullable<TimerScope[Key]> };

/** Replaces a function for callers whose scope has timers or dates of its own. */
function patchCall<Name extends Part>(
  holder: object,
  name: string,
  part: Name,
  fake: (scope: ScopeWith<Name>, ...args: unknown[]) => unknown,
): Restore {
  return patch(holder, name, {
    apply: (real, self, args) => {
      const scope = scopeWith(part, name === 'now' ? 'a clock' : name);
      return scope === undefined ? real.apply(self, args) : fake(scope, ...args);
    },
  });
}

function scopeWith<Name extends Part>(part: Name, used: string): ScopeWith<Name> | undefined {
  const scope = timerScopes.getStore();
  if (scope === undefined || scope.ended.aborted) return undefined;
  if (scope[part] !== null) return scope as ScopeWith<Name>;
  scope.onRealClock(used);
  return undefined;
}
