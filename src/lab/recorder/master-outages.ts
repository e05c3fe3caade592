/**
 * Tracks which parts of the masters are down or paused, whatever name a fault has used for them. `RunRecorder` shows
 * this in the timeline chart of a run.
 */
import type { ClusterEvent } from '../../cluster/events.ts';
import type { ClusterView } from '../../cluster/inspection.ts';
import type { Outage } from '../reports/core/picture/recording.ts';

export class MasterOutages {
  readonly #cluster: ClusterView;
  /** The actors that are just being killed, or have ended by themselves. */
  readonly #ended = new Set<string>();

  constructor(cluster: ClusterView) {
    this.#cluster = cluster;
  }

  /** Returns whether the event can have changed the state of a master. */
  take(event: ClusterEvent): boolean {
    const name = 'name' in event ? event.name : 'path' in event ? event.path : 'thread' in event ? event.thread : '';
    if (!/^(masters?-\d+(\/\w+)?|cluster)$/.test(name)) return false;
    if (event.type === 'killed') for (const path of this.#cluster.faults.partsOf(name)) this.#ended.add(path);
    if (event.type === 'actorEnded') this.#ended.add(name);
    if (event.type === 'actorStarted') this.#ended.delete(name);
    return true;
  }

  /** Returns null if the actor works. */
  of(path: string): Outage | null {
    const { faults } = this.#cluster;
    if (!this.#cluster.hasActor(path)) return 'absent';
    if (this.#ended.has(path) || faults.downParts(path).length > 0) return 'down';
    return faults.isStopped(path) ? 'paused' : null;
  }
}
