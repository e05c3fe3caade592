/**
 * Runs in the worker of the playground. It reads the dashboard views that the page is watching again and again, and
 * sends the page those that have changed.
 */
import type { Query, Update } from '../dashboard/core/source.ts';
import type { SimulationViews } from './views.ts';

interface Watch {
  readonly query: Query;
  readonly listener: (update: Update<unknown>) => void;
  /** The last update as JSON, so that an equal one is not sent. */
  sent: string;
}

/** These views change all the time, so they are read for each frame. The others are read less often. */
const moving: ReadonlySet<Query['type']> = new Set(['board', 'timeline', 'recording', 'faults']);

export class Watches {
  readonly #views: SimulationViews;
  readonly #watches = new Map<number, Watch>();

  constructor(views: SimulationViews) {
    this.#views = views;
  }

  add(id: number, query: Query, listener: Watch['listener']): void {
    this.#watches.set(id, { query, listener, sent: '' });
  }

  remove(id: number): void {
    this.#watches.delete(id);
  }

  async refresh(which: 'all' | 'moving'): Promise<void> {
    for (const watch of this.#watches.values()) {
      if (which === 'moving' && !moving.has(watch.query.type)) continue;
      const update = await this.#views.read(watch.query).then(
        (view): Update<unknown> => ({ type: 'view', view }),
        ({ message }: Error): Update<unknown> => ({ type: 'failed', message }),
      );
      const text = JSON.stringify(update);
      if (text !== watch.sent) watch.listener(update);
      watch.sent = text;
    }
  }
}
