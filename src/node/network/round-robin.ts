/** The decisions of a load balancer like HAProxy: health checks decide which backends are up, and these take turns. */

export interface LoadBalancerOptions {
  /** The path whose status 200 means that an API server is healthy. Default: `/readyz`. */
  readonly healthPath?: string;
  /** The time between two checks, and the timeout of each. HAProxy calls it `inter`. Default: 2,000. */
  readonly intervalMs?: number;
  /** An API server is down after this number of failed checks in a row. HAProxy calls it `fall`. Default: 3. */
  readonly failures?: number;
  /** It is up again after this number of passed checks in a row. HAProxy calls it `rise`. Default: 2. */
  readonly successes?: number;
  /**
   * The number of connections that `cluster.api`, and each client of an experiment, keeps open and uses in turn.
   * Default: 0, so that each request has a new one.
   */
  readonly connections?: number;
}

export function withUsualChecks(options: LoadBalancerOptions): Required<LoadBalancerOptions> {
  const { healthPath = '/readyz', intervalMs = 2_000, failures = 3, successes = 2, connections = 0 } = options;
  return { healthPath, intervalMs, failures, successes, connections };
}

interface Health {
  isUp: boolean;
  /** The number of checks in a row that contradict `isUp`. */
  contrary: number;
}

export class RoundRobin {
  readonly #checks: Required<LoadBalancerOptions>;
  /** The backends that have ever passed a check, the next one in turn first. */
  readonly #backends = new Map<string, Health>();

  constructor(checks: Required<LoadBalancerOptions>) {
    this.#checks = checks;
  }

  up(): readonly string[] {
    return [...this.#backends].flatMap(([name, { isUp }]) => (isUp ? [name] : []));
  }

  /** Returns whether a backend has never passed a check. It is up as soon as it passes one. */
  isNew(name: string): boolean {
    return !this.#backends.has(name);
  }

  /** Takes the result of a check. Returns whether the backend has gone up or down. */
  noteCheck(name: string, hasPassed: boolean): boolean {
    const health = this.#backends.get(name);
    if (health === undefined && !hasPassed) return false;
    if (health !== undefined) {
      health.contrary = hasPassed === health.isUp ? 0 : health.contrary + 1;
      if (health.contrary < (health.isUp ? this.#checks.failures : this.#checks.successes)) return false;
    }
    this.#backends.set(name, { isUp: hasPassed, contrary: 0 });
    return true;
  }

  keepOnly(names: readonly string[]): void {
    for (const name of this.#backends.keys()) if (!names.includes(name)) this.#backends.delete(name);
  }

  /** Chooses the backend of the next connection, or null if all are down. */
  next(): string | null {
    for (const [name, health] of this.#backends) {
      if (!health.isUp) continue;
      this.#backends.delete(name);
      this.#backends.set(name, health);
      return name;
    }
    return null;
  }
}
