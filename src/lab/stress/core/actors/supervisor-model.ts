/** Supervision as docs/reference/actors.md describes it. It shares no code with the runtime's. */
import type { ActorSettings, Limits } from './episode.ts';

export type Expected =
  | { readonly type: 'restart'; readonly minMs: number; readonly maxMs: number }
  | { readonly type: 'stop' | 'escalate' };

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
  #delayMs = 0;

  constructor(policy: ActorSettings['supervision'], isTopLevel: boolean) {
    this.#policy = policy;
    this.#cluster = isTopLevel ? new SupervisorModel(defaults, false) : null;
  }

  crashed(atMs: number): Expected {
    const policy = this.#policy;
    if (policy === 'stop') return { type: 'stop' };
    const limits = typeof policy === 'object' ? policy : defaults;
    const isFresh = atMs - (this.#crashesMs.at(-1) ?? -Infinity) >= limits.resetAfterMs;
    this.#delayMs = Math.min(limits.backoffMaxMs, isFresh ? limits.backoffMinMs : this.#delayMs + this.#delayMs);
    this.#crashesMs.push(atMs);
    const recent = this.#crashesMs.filter((earlierMs) => atMs - earlierMs < limits.windowMs);
    if (policy !== 'escalate' && recent.length <= limits.restartsMax)
      return { type: 'restart', minMs: this.#delayMs * (1 - limits.jitter), maxMs: this.#delayMs };
    if (this.#cluster === null) return { type: 'escalate' };
    this.#crashesMs = [];
    const restart = typeof policy === 'object' ? null : this.#cluster.crashed(atMs);
    return restart?.type === 'restart' ? restart : { type: 'stop' };
  }
}
