/**
 * Keeps a simulation deterministic although the user's code in it uses real Promises: modules that load, and actors
 * that await. `SimulatedFabric` lets these Promises settle between two events, and their results enter the simulation
 * just before the next event and in a fixed order, so real time has no effect on a run. A leak is a use of real I/O
 * that escapes the simulation.
 */

import type { SimulatedPods } from '../../kubernetes/ports/simulated-pods.ts';
import type { OpenPort } from '../../runtime/actor/port.ts';
import type { Role } from '../../runtime/actor/role.ts';
import type { FabricEnvironment } from '../../runtime/fabric/environment.ts';
import { TimeoutLog } from '../../runtime/host/timeout-log.ts';
import type { ActorScopes, Leak, ScopeSimulation, TimerWatch } from '../../runtime/ports/actor-scopes.ts';
import type { ModulesArgs, ModulesEvent } from '../../runtime/ports/modules-port.ts';
import type { OpenServices } from '../../runtime/spawned/services.ts';
import { spawnedRole } from '../../runtime/spawned/spawned-role.ts';

interface VirtualTime {
  readonly nowMs: number;
  schedule(delayMs: number, run: () => void): void;
}

export class SimulatedUserCode {
  /** Absent unless the cluster has the runtime `worker`. */
  readonly pods: SimulatedPods | undefined;
  readonly timeouts = new TimeoutLog();
  readonly #environment: FabricEnvironment;
  readonly #scopes: ActorScopes;
  readonly #imports: (() => Promise<void>)[] = [];
  readonly #results: (() => void)[] = [];
  readonly #realTimers: TimerWatch | undefined;
  /** The first leak with each name. */
  readonly #leaks = new Map<string, Leak>();
  readonly #warnings = new Set<string>();
  #listener: ((leak: Leak) => void) | null = null;
  #hasRun = false;

  constructor(
    environment: FabricEnvironment,
    time: VirtualTime,
    openPods?: (simulation: ScopeSimulation) => SimulatedPods,
  ) {
    const after: ScopeSimulation['after'] = (delayMs, run) => {
      let isCancelled = false;
      time.schedule(delayMs, () => isCancelled || run());
      return () => (isCancelled = true);
    };
    const nowMs = (): number => time.nowMs;
    const willRun = (): void => void (this.#hasRun = true);
    this.#environment = environment;
    this.#realTimers = environment.watchRealTimers?.(nowMs);
    const onLeak = (leak: Leak): void => this.#leak(leak);
    const { noteOfProgram: noteTimeout, pending: pendingTimers } = this.timeouts;
    const simulation = { after, nowMs, machine: time, willRun, onLeak, noteTimeout, pendingTimers };
    this.#scopes = environment.actorScopes(simulation);
    this.pods = openPods?.(simulation);
  }

  /**
   * Passes all past and future leaks to `listener`, instead of showing them as warnings. Returns a function that
   * removes the listener.
   */
  takeLeaks(listener: (leak: Leak) => void): () => void {
    this.#listener = listener;
    for (const leak of this.#leaks.values()) listener(leak);
    return () => (this.#listener = null);
  }

  /**
   * Warns if virtual time has overtaken a real timer of the program. Must be called when the program has waited for
   * virtual time. There is no warning during a test, because real timers then belong to the test runner.
   */
  checkRealTimers(): void {
    const warning = this.#realTimers?.takeOutrun();
    if (typeof warning === 'string' && this.#listener === null) this.warn(warning);
  }

  /** Shows a warning, unless one with this key was shown before. */
  warn(text: string, key = text): void {
    if (!this.#warnings.has(key)) this.#environment.warn(text, 'SimulationWarning');
    this.#warnings.add(key);
  }

  /** True if `settle` must be awaited before the next event. */
  get isUnsettled(): boolean {
    return this.#hasRun || this.#imports.length > 0;
  }

  readonly openModules: OpenPort<ModulesEvent, ModulesArgs> = (emit, _self, { modules = [] }) => {
    const inContext = this.#environment.captureContext();
    const load = async (): Promise<void> => {
      const event = await new Promise<ModulesEvent>((resolve) =>
        inContext(() => resolve(this.#environment.importModules(modules))),
      );
      this.#results.push(() => emit(event));
    };
    if (modules.length > 0) this.#imports.push(load);
    return { handle: () => {}, close: () => {} };
  };

  /** Returns the role of spawned actors. The library hosts them itself, so that errors have the classes they import. */
  spawnedRole(openServices: OpenServices): Role {
    const role = spawnedRole(this.openModules, this.#scopes, openServices);
    const start: Role['start'] = (args, context) => {
      const incarnation = role.start(args, { ...context, wake: () => this.#results.push(() => context.wake?.()) });
      // After `process.exit`, the host finishes its turn.
      const isDead = (): boolean => context.host?.life?.isAlive() === false;
      return {
        get wantsTurnEnds() {
          return incarnation.wantsTurnEnds;
        },
        takeEffects: () => incarnation.takeEffects?.() ?? [],
        endTurn: (stamp) => incarnation.endTurn(stamp),
        feed: (input) => {
          this.#hasRun = true;
          return isDead() ? [] : incarnation.feed(input);
        },
        end: (isKilled) => {
          this.#hasRun = true;
          incarnation.end?.(isKilled || isDead());
        },
      };
    };
    return { ...role, start };
  }

  /** Must be called after all actors have ended. */
  close(): void {
    this.#scopes.close();
    this.pods?.close();
    this.#realTimers?.close();
  }

  async settle(): Promise<void> {
    this.#hasRun = false;
    for (const load of this.#imports.splice(0)) await load();
    await this.#environment.nextTurn();
  }

  /** Must be called before each event. */
  deliver(): void {
    while (this.#results.length > 0) this.#results.shift()?.();
    this.pods?.deliver();
  }

  #leak(leak: Leak): void {
    if (!this.#leaks.has(leak.name)) this.#leaks.set(leak.name, leak);
    if (this.#listener === null) this.warn(leak.text, leak.caller);
    else this.#listener(leak);
  }
}
