/**
 * Finds the time of the first fault in a stress run, before which `zeroDowntime` allows no failed operation.
 */

import type { ClusterEvent } from '../../cluster/events.ts';
import type { InjectedFault } from '../../cluster/faults/core/report.ts';

const faultEvents: ReadonlySet<ClusterEvent['type']> = new Set([
  'faultBegan',
  'killed',
  'partitioned',
  'paused',
  'slowed',
]);

export class FirstFault {
  #eventMs = Infinity;

  /** Events also show the faults that `setup` or a workload injects. */
  take({ type }: ClusterEvent, nowMs: number): void {
    if (faultEvents.has(type)) this.#eventMs = Math.min(this.#eventMs, nowMs);
  }

  /** Returns Infinity for a run without a fault. `planned` is null if there are faults that no report lists. */
  atMs(planned: readonly InjectedFault[] | null): number {
    if (planned === null) return -Infinity;
    const first = planned.find(({ prevented }) => prevented === null);
    // An event can come later than the first effect of its fault, so it gives no time.
    return this.#eventMs < (first?.fromMs ?? Infinity) ? -Infinity : (first?.fromMs ?? Infinity);
  }
}
