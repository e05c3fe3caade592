/**
 * Implements actor scopes (scope.ts) for a simulation. The code of a user's actor runs in its scope, which gives it
 * virtual timers and clocks and seeded random numbers, and routes its uncaught errors to the actor.
 */
import { must } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import type { ThreadLife } from '../../../runtime/actor/actor.ts';
import type { ActorScope, ActorScopes, ScopeOwner, ScopeSimulation } from '../../../runtime/ports/actor-scopes.ts';
import { type Restore, restoreAll } from '../patch.ts';
import { busyClock } from './busy-clock.ts';
import { Delays } from './delays.ts';
import { inNextTurn } from './real-work.ts';
import { attempt, ProcessExit, type Realm, type Scope, scopes, unscoped } from './scope.ts';
import { enterSimulation, refreshGlobals } from './simulated-globals.ts';
import { SimulatedProcess } from './simulated-process.ts';
import { simulatedTimers, type TimerOwner } from './simulated-timer.ts';
import type { StartTimer } from './timer-functions.ts';

type Simulation = ScopeSimulation & Realm;

interface Thread {
  readonly process: SimulatedProcess;
  readonly running: Set<ActorScope>;
}

const threads = new WeakMap<ThreadLife, Thread>();

/** Replaces no global until the first scope opens. */
export function simulatedScopes(given: ScopeSimulation): ActorScopes {
  refreshGlobals();
  const simulation = { isOver: false, ...given };
  let leave: Restore | undefined;
  return {
    open(owner) {
      leave ??= enterSimulation();
      return new SimulatedScope(owner, simulation);
    },
    unscoped,
    close() {
      const restore = leave;
      leave = undefined;
      if (restore === undefined) return;
      // Work that the end of the actors has aborted rejects before the next turn.
      inNextTurn(() => {
        simulation.isOver = true;
        restore();
      });
    },
  };
}

/** A timer lives as long as the code that has started it: an incarnation, a thread, or the whole simulation. */
class SimulatedScope implements ActorScope {
  readonly #scope: Scope;
  readonly #owner: ScopeOwner;
  readonly #simulation: Simulation;
  readonly #ownDelays: Delays;
  readonly #packageDelays: Delays;
  readonly #sharedDelays: Delays;
  readonly #running: Set<ActorScope>;
  #isLoading = true;
  #isClosed = false;

  constructor(owner: ScopeOwner, simulation: Simulation) {
    const { host, random, after, onError } = owner;
    const thread = must(host.life, 'a simulated thread has a life');
    const { process, running } = threads.get(thread) ?? this.#startProcess(thread);
    this.#running = running.add(this);
    const nowMs = (): number => host.now().monotonicMs;
    let generator: Random | undefined;
    this.#owner = owner;
    this.#simulation = simulation;
    this.#ownDelays = new Delays(nowMs, after);
    this.#packageDelays = new Delays(nowMs, evenWhileHeld(owner));
    this.#sharedDelays = new Delays(simulation.nowMs, simulation.after);
    const ofPackages = this.#timers(this.#packageDelays, thread.isAlive);
    const ofSharedPackages = this.#timers(this.#sharedDelays, () => true);
    this.#scope = {
      startOwnTimer: this.#timers(this.#ownDelays, () => !this.#isClosed && thread.isAlive()),
      onUncaught(error, rejected) {
        if (error instanceof ProcessExit || !thread.isAlive()) return;
        onError(error);
        try {
          if (rejected === undefined) process.events.emit('uncaughtException', error, 'uncaughtException');
          else process.events.emit('unhandledRejection', error, rejected);
        } catch {
          thread.exit();
        }
      },
      // Virtual time waits while a module loads, so real timers and files cannot affect the run and are not reported.
      onLeak: (leak) => (this.#isLoading && leak.type === 'timing' ? undefined : simulation.onLeak(leak)),
      simulated: {
        realm: simulation,
        process,
        now: busyClock(host.now, host.spend),
        random: () => (generator ??= generatorOf(random, nowMs())),
        startTimer: (...timer) => (process.isSharedCall?.() ? ofSharedPackages : ofPackages)(...timer),
        ...thread,
      },
    };
  }

  run<T>(work: () => T): T {
    return scopes.run(this.#scope, work);
  }

  loaded(): void {
    this.#isLoading = false;
    for (const delays of [this.#ownDelays, this.#packageDelays, this.#sharedDelays]) delays.loaded();
  }

  close(): void {
    const { host } = this.#owner;
    this.loaded();
    this.#isClosed = true;
    this.#running.delete(this);
    this.#ownDelays.close();
    if (host.life?.isAlive()) this.#packageDelays.moveTo(host.after);
    else this.#packageDelays.close();
  }

  /** As on a real thread, `exit` listeners run after the last actor has stopped, but not at a kill. */
  #startProcess(life: ThreadLife): Thread {
    const process = new SimulatedProcess();
    const running = new Set<ActorScope>();
    life.atDeath(() => {
      if (running.size === 0 && !process.isExiting) this.run(() => attempt(() => process.events.emit('exit', 0)));
    });
    threads.set(life, { process, running });
    return { process, running };
  }

  #timers({ after }: Delays, isAlive: () => boolean): StartTimer {
    // A timer runs before the next event of the simulation, and after the microtasks of earlier timers.
    const dispatch = (fire: () => unknown): void => {
      this.#simulation.willRun();
      inNextTurn(() => isAlive() && this.run(() => attempt(fire)));
    };
    const { noteTimeout, nowMs, pendingTimers } = this.#simulation;
    return simulatedTimers({ after, dispatch, noteTimeout, program: { nowMs, pendingTimers, isAlive } });
  }
}

/** The timers of packages keep their order among those of the actor, but wait only if the whole thread is paused. */
function evenWhileHeld({ host, after }: ScopeOwner): TimerOwner['after'] {
  return (delayMs, run) => {
    const cancels = [after(delayMs, run), host.after(delayMs, () => host.isHeld() && run())];
    return () => restoreAll(cancels);
  };
}

/** An actor that is spawned again under its name has the same seed, but must not repeat its UUIDs. */
function generatorOf(random: Random, nowMs: number): Random {
  const generator = random.fork('globals');
  generator.reseed(Math.round(nowMs * 1_000));
  return generator;
}
