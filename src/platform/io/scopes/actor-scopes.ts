/**
 * Ties the code of a spawned actor to that actor, across awaits and callbacks: its timers run on the actor's clock and
 * end with it, and its uncaught errors and unhandled rejections reach neither the process nor a test runner.
 */
import type { ActorScope, ActorScopes, ScopeOwner } from '../../../runtime/ports/actor-scopes.ts';
import { clearTimeout, setTimeout } from '../../../waiting/real-timers.ts';
import { setImmediate } from '../../system/real-immediates.ts';
import { type Callback, patch, type Restore, sharedPatches } from './patch.ts';
import { patchTimers } from './patch-clock.ts';
import { type TimerOwner, type TimerScope, timerScopes, unscoped } from './timer-scope.ts';

const uncaughtEvents: ReadonlySet<unknown> = new Set(['uncaughtException', 'unhandledRejection']);

const patchErrors = sharedPatches(() => [
  patch(process, 'emit', {
    apply: (real, self, args) => {
      const actor = uncaughtEvents.has(args[0]) || args[0] === 'uncaughtExceptionMonitor' ? currentActor() : undefined;
      if (actor === undefined) return real.apply(self, args);
      if (uncaughtEvents.has(args[0])) actor.onError(args[1]);
      return true;
    },
  }),
  // Node.js leaves the scope of these callbacks before it reports their errors.
  patchCallback(globalThis, 'setImmediate'),
  patchCallback(globalThis, 'queueMicrotask'),
  patchCallback(process, 'nextTick'),
  // All users of fetch share its timers and connections, so those must not end with one actor.
  patch(globalThis, 'fetch', {
    apply: (real, self, args) => (currentActor() ? unscoped(() => real.apply(self, args)) : real.apply(self, args)),
  }),
]);

/** Returns the scopes for the actors of one thread or one simulation. Patches nothing until the first one opens. */
export function actorScopes(): ActorScopes {
  let restores: readonly Restore[] = [];
  return {
    open(owner) {
      if (restores.length === 0) restores = [patchTimers(), patchErrors()];
      return new OpenScope(owner);
    },
    unscoped,
    close() {
      // Work that the end of the actors has aborted rejects before the next turn.
      for (const restore of restores) setImmediate(restore);
      restores = [];
    },
  };
}

class OpenScope implements ActorScope {
  readonly #owner: ScopeOwner;
  readonly #scope: TimerScope;
  readonly #signal = { aborted: false };
  /** The real timers that stand in for the actor's while its module loads. Null afterwards. */
  #loadTimers: NodeJS.Timeout[] | null = [];

  constructor(owner: ScopeOwner) {
    this.#owner = owner;
    const around = timerScopes.getStore();
    this.#scope = {
      timers: { after: (delayMs, run) => this.#after(delayMs, run), drive: ignore },
      dates: around?.ended.aborted === false ? around.dates : null,
      onRealClock: ignore,
      ended: never,
      owner: { whenRunning, onError: owner.onError, catchesAll: true, signal: this.#signal },
    };
  }

  run<T>(work: () => T): T {
    return timerScopes.run(this.#scope, work);
  }

  loaded(): void {
    for (const timer of this.#loadTimers ?? []) clearTimeout(timer);
    this.#loadTimers = null;
  }

  close(): void {
    this.loaded();
    this.#signal.aborted = true;
  }

  /** A simulation stands still while a module loads, so a top-level await of a timer needs real time. */
  #after(delayMs: number, run: () => void): () => void {
    if (this.#signal.aborted) return ignore;
    const cancelOwn = this.#owner.after(delayMs, run);
    if (this.#loadTimers === null) return cancelOwn;
    const real = unscoped(() => setTimeout(run, delayMs));
    this.#loadTimers.push(real);
    return () => {
      cancelOwn();
      clearTimeout(real);
    };
  }
}

const never = { aborted: false };

function ignore(): void {}

async function whenRunning(): Promise<void> {}

function currentActor(): TimerOwner | undefined {
  const owner = timerScopes.getStore()?.owner;
  return owner?.catchesAll === true ? owner : undefined;
}

/** An immediate is a timer, so it does not run after the end of its actor. */
function patchCallback(holder: object, name: string): Restore {
  return patch(holder, name, {
    apply: (real, self, args) => {
      const actor = currentActor();
      if (actor === undefined || typeof args[0] !== 'function') return real.apply(self, args);
      const [callback, ...rest] = args as [Callback];
      const guarded = (): void => {
        if (name === 'setImmediate' && actor.signal?.aborted === true) return;
        try {
          callback(...rest);
        } catch (error) {
          actor.onError(error);
        }
      };
      return real.call(self, guarded);
    },
  });
}
