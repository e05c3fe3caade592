/** Notes the masters at which requests queue up during a stress run, so that the verdict can list them as slow. */

import type { Cluster } from '../../cluster/cluster.ts';
import type { SlowMaster } from './core/verdict.ts';

export class SlowMasters {
  readonly #cluster: Cluster;
  readonly #worst = new Map<string, SlowMaster>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Must be called about once a second. */
  async sample(): Promise<void> {
    const { status } = this.#cluster.inspection;
    const slow = await status.slowMasters();
    if (slow.size === 0) return;
    const leader = await status.leader();
    for (const [name, waitMs] of slow) {
      const known = this.#worst.get(name);
      const isLeader = name === leader || known?.isLeader === true;
      this.#worst.set(name, { name, waitMs: Math.max(waitMs, known?.waitMs ?? 0), isLeader });
    }
  }

  /** Returns the slow masters by name. */
  found(): readonly SlowMaster[] {
    return [...this.#worst.values()].toSorted((left, right) => (left.name < right.name ? -1 : 1));
  }
}
