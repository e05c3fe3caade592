/**
 * Faults of single actors. They belong to paths, so they also apply to actors that start later. A pause or a slowdown
 * also applies to the descendants of its actor, on any thread.
 */
import { parentOf } from '../../actor/address.ts';
import { type DutyCycle, restMs, slowestOf } from './slow-processor.ts';

/** A `kill` rule applies only to children, because the cluster itself keeps its top-level actors down. */
export type ActorFaultRule =
  | { readonly type: 'kill' | 'pause'; readonly path: string }
  | ({ readonly type: 'slow'; readonly path: string } & DutyCycle);

export class ActorFaultRules {
  /** The actors that were paused by a call to this host. Such a pause ends with a kill of the actor. */
  readonly suspended = new Set<string>();
  #rules: readonly ActorFaultRule[] = [];
  /** Is built at the first use, because many changes of the rules can come between two inputs of a thread. */
  #byPath: ReadonlyMap<string, readonly ActorFaultRule[]> | undefined;
  #hasPauses = false;

  get hasPauses(): boolean {
    return this.#hasPauses;
  }

  /** Replaces the rules. Returns false if there were none and are none. */
  set(rules: readonly ActorFaultRule[]): boolean {
    const isChange = rules.length + this.#rules.length > 0;
    this.#rules = rules;
    this.#byPath = undefined;
    this.#hasPauses = rules.some(({ type }) => type === 'pause');
    return isChange;
  }

  isKilled(path: string): boolean {
    return this.#rules.length > 0 && this.#rulesAt(path).some(({ type }) => type === 'kill');
  }

  isPaused(path: string): boolean {
    return this.suspended.has(path) || (this.#hasPauses && this.#covering(path).some(({ type }) => type === 'pause'));
  }

  /** Returns how long an actor has to rest from now on, or 0 if it can run. */
  restMs(path: string, nowMs: number): number {
    return this.#rules.length === 0 ? 0 : restMs(this.#cyclesOf(path), nowMs);
  }

  /** Returns how long a slowed actor runs in each period. */
  runMs(path: string): number {
    return slowestOf(this.#cyclesOf(path)).runMs;
  }

  #cyclesOf(path: string): readonly DutyCycle[] {
    return this.#covering(path).filter((rule) => rule.type === 'slow');
  }

  /** Returns the rules of a path and of its ancestors. */
  #covering(path: string): readonly ActorFaultRule[] {
    const parent = parentOf(path);
    return parent === undefined ? this.#rulesAt(path) : [...this.#covering(parent), ...this.#rulesAt(path)];
  }

  #rulesAt(path: string): readonly ActorFaultRule[] {
    this.#byPath ??= Map.groupBy(this.#rules, (rule) => rule.path);
    return this.#byPath.get(path) ?? [];
  }
}
