/**
 * Compares the caches of informers with the committed log (the lab's record of every change in the store) during a
 * simulated run. A cache that has missed an event is right again after the object's next change, or after a relist, so
 * the final state would not show it.
 */

import type { KubeObject } from '../../../kubernetes/api/object-meta.ts';
import type { CommittedLog } from './committed-log.ts';
import { type Selection, type StoredObjects, versionsOf, versionsProblem, viewOf } from './view.ts';

interface Informer {
  readonly revision: number;
  readonly selection: Selection;
  readonly indexer: { values(): Iterable<KubeObject> };
}

const compareEveryMs = 250;

export class InformerCheck {
  readonly #log: CommittedLog;
  readonly #objects: StoredObjects;
  /** The revision at which each informer was last compared. */
  readonly #compared = new WeakMap<object, number>();
  #last = { atMs: -Infinity, revision: 0 };

  constructor(log: CommittedLog, objects: StoredObjects) {
    this.#log = log;
    this.#objects = objects;
  }

  /** Returns true at most once in each interval, and only if something was committed since the last time. */
  takeTurn(nowMs: number): boolean {
    const { revision } = this.#log;
    const isDue = nowMs >= this.#last.atMs + compareEveryMs && revision > this.#last.revision;
    if (isDue) this.#last = { atMs: nowMs, revision };
    return isDue;
  }

  /** Returns how the cache differs from the log at the informer's revision, or null. */
  problemOf(informer: Informer): string | null {
    const { revision, selection, indexer } = informer;
    if (revision <= this.#log.base || this.#compared.get(informer) === revision) return null;
    this.#compared.set(informer, revision);
    const view = viewOf(this.#log, this.#objects, selection);
    const problem = view && versionsProblem(versionsOf(view.prefix, indexer.values()), view.at(revision));
    return problem && `at revision ${revision} ${problem}`;
  }
}
