/** The scopes of the actors of one simulation. */
import type { Random } from '../../../base/random.ts';
import type { ActorScope, ActorScopes, ScopeOwner } from '../../../runtime/ports/actor-scopes.ts';
import { setImmediate } from '../../system/real-immediates.ts';
import type { Restore } from '../patch.ts';
import { busyClock } from './busy-clock.ts';
import { Delays } from './delays.ts';
import { type Scope, scopes, unscoped } from './scope.ts';
import { enterSimulation } from './simulated-globals.ts';
import { simulatedTimers, type TimerOwner } from './simulated-timer.ts';

/** What the actors of a simulation share. */
interface Realm {
  isOver: boolean;
  /** Runs the timers of packages after their actor has ended. */
  readonly after: TimerOwner['after'];
  readonly onRealIo: (call: string) => void;
}

/** Replaces no global until the first scope opens. */
export function simulatedScopes(after: Realm['after'], onRealIo: Realm['onRealIo']): ActorScopes {
  const realm: Realm = { isOver: false, after, onRealIo };
  let leave: Restore | undefined;
  return {
    open(owner) {
      leave ??= enterSimulation();
      return new SimulatedScope(owner, realm);
    },
    unscoped,
    close() {
      const restore = leave;
      leave = undefined;
      if (restore === undefined) return;
      // Work that the end of the actors has aborted rejects before the next turn.
      setImmediate(() => {
        realm.isOver = true;
        restore();
      });
    },
  };
}

class SimulatedScope implements ActorScope {
  readonly #scope: Scope;
  readonly #realm: Realm;
  readonly #ownDelays: Delays;
  /** A package can share a timer among its callers, so it must outlive the one that has started it. */
  readonly #packageDelays: Delays;
  /** The simulation waits for all that a module does while it loads. */
  #warnsOfIo = false;
  #isClosed = false;

  constructor({ host, random, after, onError }: ScopeOwner, realm: Realm) {
    const nowMs = (): number => host.now().monotonicMs;
    // An immediate runs before the next event of the simulation, and after the microtasks of earlier timers.
    const dispatch = (fire: () => unknown): void => void setImmediate(() => attempt(fire, onError));
    let generator: Random | undefined;
    this.#realm = realm;
    this.#ownDelays = new Delays(nowMs, after);
    this.#packageDelays = new Delays(nowMs, after);
    this.#scope = {
      startOwnTimer: simulatedTimers({
        after: this.#ownDelays.after,
        dispatch: (fire) => dispatch(() => this.#isClosed || fire()),
      }),
      onUncaught: onError,
      simulated: {
        realm,
        now: busyClock(host.now, host.spend),
        random: () => (generator ??= generatorOf(random, nowMs())),
        startTimer: simulatedTimers({ after: this.#packageDelays.after, dispatch }),
        onRealIo: (call) => {
          if (!this.#warnsOfIo) return;
          this.#warnsOfIo = false;
          realm.onRealIo(call);
        },
      },
    };
  }

  run<T>(work: () => T): T {
    return scopes.run(this.#scope, work);
  }

  loaded(): void {
    this.#warnsOfIo = true;
    this.#ownDelays.loaded();
    this.#packageDelays.loaded();
  }

  close(): void {
    this.loaded();
    this.#isClosed = true;
    this.#ownDelays.close();
    this.#packageDelays.moveTo(this.#realm.after);
  }
}

/** An actor that is spawned again under its name has the same seed, but must not repeat its UUIDs. */
function generatorOf(random: Random, nowMs: number): Random {
  const generator = random.fork('globals');
  generator.divert(Math.round(nowMs * 1_000));
  return generator;
}

function attempt(run: () => unknown, onError: (error: unknown) => void): void {
  try {
    run();
  } catch (error) {
    onError(error);
  }
}
