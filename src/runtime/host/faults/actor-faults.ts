/**
 * Faults of single actors. They belong to paths, so they also apply to actors that start later. A pause or a slowdown
 * also applies to the descendants of its actor, on any thread.
 */
import { isWithin } from '../../actor/address.ts';
import { type DutyCycle, restMs, slowestOf } from './slow-processor.ts';

/** A `kill` rule applies only to children, because the cluster itself keeps its top-level actors down. */
export type ActorFaultRule =
  | { readonly type: 'kill' | 'pause'; readonly path: string }
  | ({ readonly type: 'slow'; readonly path: string } & DutyCycle);

export class ActorFaultRules {
  /** The actors that were paused by a call to this host. Such a pause ends with a kill of the actor. */
  readonly suspended = new Set<string>();
  #rules: readonly ActorFaultRule[] = [];
  #slow: readonly Extract<ActorFaultRule, { type: 'slow' }>[] = [];

  /** Replaces the rules. Returns false if there were none and are none. */
  set(rules: readonly ActorFaultRule[]): boolean {
    const isChange = rules.length + this.#rules.length > 0;
    this.#rules = rules;
    this.#slow = rules.filter((rule) => rule.type === 'slow');
    return isChange;
  }

  isKilled(path: string): boolean {
    return this.#rules.some((rule) => rule.type === 'kill' && rule.path === path);
  }

  isPaused(path: string): boolean {
    return this.suspended.has(path) || this.#rules.some((rule) => rule.type === 'pause' && isWithin(path, rule.path));
  }

  /** Returns how long an actor has to rest from now on, or 0 if it can run. */
  restMs(path: string, nowMs: number): number {
    return this.#slow.length === 0 ? 0 : restMs(this.#cyclesOf(path), nowMs);
  }

  /** Returns how long a slowed actor runs in each period. */
  runMs(path: string): number {
    return slowestOf(this.#cyclesOf(path)).runMs;
  }

  #cyclesOf(path: string): readonly DutyCycle[] {
    return this.#slow.filter((rule) => isWithin(path, rule.path));
  }
}
