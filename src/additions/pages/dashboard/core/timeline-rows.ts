/**
 * Keeps the rows of the dashboard's timeline: the latest Kubernetes events, changes of the leader and log lines of a
 * cluster. Older rows are dropped.
 */
import type { TimelineEntry } from '../../../../cluster/reports/core/timeline-entry.ts';
import { timelineRowsKept } from './limits.ts';
import type { TimelineRow } from './messages.ts';

export class TimelineRows {
  #rows: TimelineRow[] = [];
  #lastId = 0;

  /** Adds an entry that `eventFeed` has emitted. Messages between actors are ignored. */
  add({ type, about, text }: Pick<TimelineEntry, 'type' | 'about' | 'text'>, wallMs: number): void {
    if (type === 'message') return;
    this.#lastId += 1;
    this.#rows.push({ id: this.#lastId, wallMs, type, about, text });
    if (this.#rows.length > 2 * timelineRowsKept) this.#rows = this.#rows.slice(-timelineRowsKept);
  }

  /** Returns the rows after the one with this `id`, or all for 0. */
  after(id: number): readonly TimelineRow[] {
    return this.#rows.slice(-timelineRowsKept).filter((row) => row.id > id);
  }
}
