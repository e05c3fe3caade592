/**
 * A reference model of actor supervision as docs/reference/actors.md describes it, against which the stress workload
 * `actors` checks restarts and their backoff. It shares no code with the runtime's supervision.
 */
import type { ActorSettings, Limits } from './episode.ts';

export type Expected =
  { readonly type: 'restart'; readonly minMs: number; readonly maxMs: number } | { readonly type: 'stop' | 'escalate' };

/** A thread takes a moment to run a timer, and an actor to load its module. */
export const slackMs = 2;

const defaults: Limits = {
  backoffMinMs: 20,
  backoffMaxMs: 5_000,
  jitter: 0.2,
  resetAfterMs: 30_000,
  restartsMax: 10,
  windowMs: 60_000,
};

/** Follows the crashes of one spawned actor. */
export class SupervisorModel {
  readonly #policy: ActorSettings['supervision'];
  /** Only for a top-level actor. */
  readonly #cluster: SupervisorModel | null;
  #crashesMs: number[] = [];
  /** The delay without jitter. It has two values if the quiet period was too close to its limit to tell. */
  #delayMs = { least: 0, most: 0 };
  /** When the actor started after the last crash that this supervisor has handled. Null until that is known. */
  #restartedMs: number | null = null;

  constructor(policy: ActorSettings['supervision'], isTopLevel: boolean) {
    this.#policy = policy;
    this.#cluster = isTopLevel ? new SupervisorModel(defaults, false) : null;
  }

  started(atMs: number): void {
    this.#restartedMs ??= atMs;
    this.#cluster?.started(atMs);
  }

  crashed(atMs: number): Expected {
    const policy = this.#policy;
    if (policy === 'stop') return { type: 'stop' };
    const limits = typeof policy === 'object' ? policy : defaults;
    const quietMs = this.#crashesMs.length === 0 ? Infinity : atMs - (this.#restartedMs ?? atMs);
    this.#restartedMs = null;
    const next = (delayMs: number, ranMs: number): number =>
      Math.min(limits.backoffMaxMs, ranMs >= limits.resetAfterMs ? limits.backoffMinMs : delayMs + delayMs);
    this.#delayMs = { least: next(this.#delayMs.least, quietMs + slackMs), most: next(this.#delayMs.most, quietMs) };
    this.#crashesMs.push(atMs);
    const recent = this.#crashesMs.filter((earlierMs) => atMs - earlierMs < limits.windowMs);
    if (policy !== 'escalate' && recent.length <= limits.restartsMax)
      return { type: 'restart', minMs: this.#delayMs.least * (1 - limits.jitter), maxMs: this.#delayMs.most };
    if (this.#cluster === null) return { type: 'escalate' };
    this.#crashesMs = [];
    const restart = typeof policy === 'object' ? null : this.#cluster.crashed(atMs);
    return restart?.type === 'restart' ? restart : { type: 'stop' };
  }
}
