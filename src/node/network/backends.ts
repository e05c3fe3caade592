/**
 * Chooses the API server (backend) for each connection that the cluster's load balancer accepts. It prefers the one on
 * the same master as the store's Raft leader, because writes need the fewest hops there, and otherwise uses
 * round-robin. An API server that cannot reach the store is used only if none can.
 */
import { assert } from '../../base/assert.ts';

export interface Backend {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

export interface BackendState {
  readonly isAtLeader: boolean;
  readonly hasStore: boolean;
}

export class Backends {
  readonly #ready = new Map<string, Backend>();
  readonly #withoutStore = new Set<string>();
  #turn = 0;
  #atLeader: string | null = null;

  /** Returns the backends that get connections now, in the order in which they became ready. */
  ready(): readonly Backend[] {
    const all = [...this.#ready.values()];
    const serving = all.filter(({ name }) => !this.#withoutStore.has(name));
    return serving.length > 0 ? serving : all;
  }

  setReady(backend: Backend, { isAtLeader, hasStore }: BackendState): void {
    this.#ready.set(backend.name, backend);
    if (hasStore) this.#withoutStore.delete(backend.name);
    else this.#withoutStore.add(backend.name);
    if (isAtLeader) this.#atLeader = backend.name;
    else if (this.#atLeader === backend.name) this.#atLeader = null;
  }

  /** Returns whether the backend was ready until now. */
  setNotReady(name: string): boolean {
    return this.#ready.delete(name);
  }

  /** Chooses the backend of the next connection, or null when none is ready. Those in `avoided` are the last resort. */
  next(avoided: readonly string[] = []): Backend | null {
    const others = this.ready().filter(({ name }) => !avoided.includes(name));
    const ready = others.length > 0 ? others : this.ready();
    const nearest = ready.find(({ name }) => name === this.#atLeader);
    if (nearest !== undefined) return nearest;
    const chosen = ready[this.#turn % Math.max(1, ready.length)] ?? null;
    this.#turn += 1;
    assert(chosen !== null || this.#ready.size === 0, 'a connection gets a backend if one is ready');
    return chosen;
  }
}
