/**
 * Updates the status of CustomResourceDefinitions, and deletes the objects of those that are being deleted. Runs one
 * flow at a time for each definition.
 *
 * Any API server can do this work. The one that handled the write of a definition starts at once. The others wait, and
 * do the work only if it is still needed. So usually one API server works, and another one takes over if it dies.
 */
import { nameOf } from '../../../../kubernetes/api/object-meta.ts';
import { hasCondition } from '../../../../kubernetes/kinds/customresourcedefinition/types.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { FlowRunner } from '../../../../runtime/actor/flow-runner.ts';
import type { CacheEvent } from '../../objects/cache/watch-cache.ts';
import { definitionWorkDelayMs, definitionWriterMs, requestTimeoutMs } from '../../objects/limits.ts';
import type { RequestEnvironment } from '../../requests/environment.ts';
import type { WatchHub } from '../../requests/watches/watch-hub.ts';
import { cleanUp, dueWork, establish } from './definition-flows.ts';
import { areRegistrationsDue, updateRegistrations } from './registrations.ts';

export const definitionTimer = 'definitions';

export class CrdController {
  readonly #environment: RequestEnvironment;
  readonly #runner: FlowRunner;
  readonly #hub: WatchHub;
  /** The names of the definitions for which a flow runs. */
  readonly #busy = new Set<string>();
  /** The names of the definitions that may need work. */
  readonly #pending = new Set<string>();
  #isTimed = false;
  #isRegistering = false;

  constructor(environment: RequestEnvironment, runner: FlowRunner, hub: WatchHub) {
    this.#environment = environment;
    this.#runner = runner;
    this.#hub = hub;
  }

  /**
   * Handles the changes that the cache has just applied. Must be called after the changes have been sent to watchers.
   */
  observe(changes: readonly CacheEvent[]): readonly Effect[] {
    const { catalog } = this.#environment;
    if (!changes.some((change) => (change.entry ?? change.previous)?.stored === catalog.definitions)) return [];
    const ended = this.#takeChanges();
    return [...ended, ...(this.#isAttentive() ? this.work() : this.#wait())];
  }

  /** Starts the flows for all definitions that need work. */
  work(): readonly Effect[] {
    const { catalog, cache } = this.#environment;
    this.#isTimed = false;
    if (!cache.isSynced) return this.#wait();
    const effects = [...this.#takeChanges()];
    const names = [...this.#pending].filter((name) => !this.#busy.has(name));
    for (const name of names) {
      this.#pending.delete(name);
      const custom = catalog.custom(name);
      const due = custom === undefined ? 'none' : dueWork(this.#environment, custom);
      if (due !== 'none') effects.push(...this.#start(name, due));
    }
    return [...effects, ...this.#register()];
  }

  /**
   * Ends the watches of definitions that have changed, and notes which definitions may need work: these, and those of
   * their groups that wait for a name.
   */
  #takeChanges(): readonly Effect[] {
    const { catalog } = this.#environment;
    const changed = [...catalog.takeChanged()];
    for (const { definition } of changed) this.#pending.add(nameOf(definition));
    for (const group of new Set(changed.map(({ definition }) => definition.spec.group))) {
      for (const { definition } of catalog.customsOf(group)) {
        if (!hasCondition(definition, 'NamesAccepted')) this.#pending.add(nameOf(definition));
      }
    }
    return changed.flatMap(({ stored }) => this.#hub.endStale(stored));
  }

  /** Creates the missing APIServices of custom groups, and deletes those that are no longer served. */
  #register(): readonly Effect[] {
    const environment = this.#environment;
    if (this.#isRegistering || !environment.hasPermissions || !areRegistrationsDue(environment)) return [];
    this.#isRegistering = true;
    return this.#runner.start(updateRegistrations(environment), requestTimeoutMs, () => {
      this.#isRegistering = false;
      return areRegistrationsDue(environment) ? this.#wait() : [];
    }).effects;
  }

  #start(name: string, due: 'status' | 'cleanup'): readonly Effect[] {
    this.#busy.add(name);
    const flow = due === 'status' ? establish(this.#environment, name) : cleanUp(this.#environment, name);
    return this.#runner.start(flow, requestTimeoutMs, (end) => {
      this.#busy.delete(name);
      this.#pending.add(name);
      if (end.type === 'returned' && end.result) return this.#isDue(name) ? this.#wait() : [];
      const message = end.type === 'threw' && end.error instanceof Error ? end.error.message : end.type;
      const log: Effect = {
        type: 'log',
        level: 'warn',
        message: 'a definition could not be brought on',
        fields: { name, due, message },
      };
      return end.type === 'returned' ? this.#wait() : [log, ...this.#wait()];
    }).effects;
  }

  #isDue(name: string): boolean {
    const custom = this.#environment.catalog.custom(name);
    return custom !== undefined && dueWork(this.#environment, custom) !== 'none';
  }

  #wait(): readonly Effect[] {
    if (this.#isTimed) return [];
    this.#isTimed = true;
    return [{ type: 'timer', key: definitionTimer, afterMs: definitionWorkDelayMs }];
  }

  #isAttentive(): boolean {
    const { stamp, definitionWriteAtMs } = this.#environment;
    return stamp.monotonicMs - definitionWriteAtMs < definitionWriterMs;
  }
}
