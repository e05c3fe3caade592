/**
 * Records when faults are in force during a stress run, whether a plan, a function or a workload has injected them.
 * These times decide which incidents have an explanation.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterEvent } from '../../cluster/events.ts';
import type { InjectedFault } from '../../cluster/faults/core/report.ts';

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
  #assumed = 0;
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
    if (!beginnings.has(event.type) && !endings.has(event.type)) return;
    this.#wasInForce = true;
    this.sample();
  }

  /** Counts the time until this promise settles as a fault, for faults of which the cluster knows nothing. */
  assumeUntil(end: Promise<unknown>): void {
    const change = (by: number): void => {
      this.#assumed += by;
      this.sample();
    };
    change(1);
    const release = (): void => change(-1);
    end.then(release, release);
  }

  /** Adds the starts of these faults, which can have had an effect long before their events. */
  addStarts(faults: readonly InjectedFault[]): void {
    for (const { prevented, fromMs } of faults) if (prevented === null) this.momentsMs.push(fromMs);
    this.momentsMs.sort((one, other) => one - other);
  }

  /** Returns the longest time without a fault between this moment and now. */
  longestCalmMs(fromMs: number): number {
    this.sample();
    const moments = [fromMs, ...this.momentsMs.filter((atMs) => atMs > fromMs), this.#cluster.nowMs()];
    return moments.reduce((longest, atMs, index) => Math.max(longest, atMs - (moments[index - 1] ?? atMs)), 0);
  }

  /** Must also be called now and then, because `disturb` has no event. */
  sample(): void {
    const { faults, roster, clock } = this.#cluster.inspection;
    // A fault of a member begins with an event, so a large cluster is not searched without one.
    const members = this.#wasInForce ? [...roster.members(), ...this.#cluster.nodes()] : [];
    const isInForce =
      this.#planned + this.#assumed + this.#paused.size + faults.rules().length > 0 ||
      members.some((name) => faults.isImpaired(name));
    const nowMs = clock.trueMs();
    if ((isInForce || this.#wasInForce) && nowMs > this.lastMs) this.momentsMs.push(nowMs);
    this.#wasInForce = isInForce;
  }
}
