/**
 * The Promises of the user's code inside of a simulated cluster: modules that load, and actors that await. They settle
 * between two events of the simulation. Their results enter it just before the next event and in a fixed order, so
 * real time has no effect on a run.
 */

import type { OpenPort } from '../actor/port.ts';
import type { Role } from '../actor/role.ts';
import type { ActorScopes, ScopeSimulation } from '../ports/actor-scopes.ts';
import type { ModulesArgs, ModulesEvent } from '../ports/modules-port.ts';
import type { OpenServices } from '../spawned/services.ts';
import { spawnedRole } from '../spawned/spawned-role.ts';
import type { FabricEnvironment } from './environment.ts';

export class SimulatedUserCode {
  readonly #environment: FabricEnvironment;
  readonly #scopes: ActorScopes;
  readonly #imports: (() => Promise<void>)[] = [];
  readonly #results: (() => void)[] = [];
  readonly #warnings = new Set<string>();
  #listener: ((warning: string) => void) | null = null;
  #hasRun = false;

  constructor(environment: FabricEnvironment, schedule: (delayMs: number, run: () => void) => void) {
    const after: ScopeSimulation['after'] = (delayMs, run) => {
      let isCancelled = false;
      schedule(delayMs, () => {
        if (isCancelled) return;
        this.#hasRun = true;
        run();
      });
      return () => (isCancelled = true);
    };
    this.#environment = environment;
    this.#scopes = environment.actorScopes({ after, warn: (text) => this.#warn(text) });
  }

  /** Until the result is called, passes warnings about real I/O to `listener` instead of showing them. */
  takeWarnings(listener: (warning: string) => void): () => void {
    this.#listener = listener;
    return () => (this.#listener = null);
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
      return {
        get wantsTurnEnds() {
          return incarnation.wantsTurnEnds;
        },
        takeEffects: () => incarnation.takeEffects?.() ?? [],
        endTurn: (stamp) => incarnation.endTurn(stamp),
        feed: (input) => {
          this.#hasRun = true;
          return incarnation.feed(input);
        },
        end: (isKilled) => {
          this.#hasRun = true;
          incarnation.end?.(isKilled);
        },
      };
    };
    return { ...role, start };
  }

  /** Must be called after all actors have ended. */
  close(): void {
    this.#scopes.close();
  }

  async settle(): Promise<void> {
    this.#hasRun = false;
    for (const load of this.#imports.splice(0)) await load();
    await this.#environment.nextTurn();
  }

  /** Must be called before each event. */
  deliver(): void {
    while (this.#results.length > 0) this.#results.shift()?.();
  }

  #warn(text: string): void {
    if (this.#listener !== null) return this.#listener(text);
    if (!this.#warnings.has(text)) this.#environment.warn(text, 'SimulationWarning');
    this.#warnings.add(text);
  }
}
