/** The rows of the timeline of a dashboard. Only the latest are kept. */
import type { TimelineEntry } from '../../../../cluster/reports/core/timeline-entry.ts';
import { happeningsKept } from './limits.ts';
import type { TimelineRow } from './messages.ts';

export class Happenings {
  #rows: TimelineRow[] = [];
  #lastId = 0;

  /** Takes an entry of `eventFeed`. */
  add({ type, about, text }: Pick<TimelineEntry, 'type' | 'about' | 'text'>, wallMs: number): void {
    if (type === 'message') return;
    this.#lastId += 1;
    this.#rows.push({ id: this.#lastId, wallMs, type, about, text });
    if (this.#rows.length > 2 * happeningsKept) this.#rows = this.#rows.slice(-happeningsKept);
  }

  /** Returns the rows after the one with this `id`, or all for 0. */
  after(id: number): readonly TimelineRow[] {
    return this.#rows.slice(-happeningsKept).filter((row) => row.id > id);
  }
}
