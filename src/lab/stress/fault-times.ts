/**
 * Records when faults are in force during a stress run, whether a plan, a function or a workload has injected them. The
 * checks of container crashes and of recovery use these times.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterEvent } from '../../cluster/events.ts';

const beginnings: ReadonlySet<ClusterEvent['type']> = new Set([
  'faultBegan',
  'killed',
  'paused',
  'slowed',
  'partitioned',
  'restarted',
]);
const endings: ReadonlySet<ClusterEvent['type']> = new Set(['faultHealed', 'resumed', 'healed']);

export class FaultTimes {
  /** The moments at which a fault began, ended, or was seen in force. */
  readonly momentsMs: number[] = [];
  readonly #cluster: Cluster;
  readonly #paused = new Set<string>();
  #planned = 0;
  #wasInForce = false;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  get lastMs(): number {
    return this.momentsMs.at(-1) ?? -Infinity;
  }

  isInForce(): boolean {
    this.sample();
    return this.#wasInForce;
  }

  take(event: ClusterEvent): void {
    if (event.type === 'faultBegan' && event.isInstant !== true) this.#planned += 1;
    if (event.type === 'faultHealed') this.#planned = Math.max(0, this.#planned - 1);
    if (event.type === 'paused' || event.type === 'slowed') this.#paused.add(event.name);
    if (event.type === 'resumed' || event.type === 'killed') this.#paused.delete(event.name);
    if (beginnings.has(event.type)) this.#wasInForce = true;
    if (beginnings.has(event.type) || endings.has(event.type)) this.sample();
  }

  /** Must also be called now and then, because `disturb` has no event. */
  sample(): void {
    const { faults, roster, clock } = this.#cluster.inspection;
    // A fault of a member begins with an event, so a large cluster is not searched without one.
    const members = this.#wasInForce ? [...roster.members(), ...this.#cluster.nodes()] : [];
    const isInForce =
      this.#planned + this.#paused.size + faults.rules.length > 0 || members.some((name) => faults.isImpaired(name));
    if (isInForce || this.#wasInForce) this.momentsMs.push(clock.trueMs());
    this.#wasInForce = isInForce;
  }
}
