/**
 * Chooses the revision for compaction, so that the history of the last one to two intervals is kept. A watch or a read
 * from an older revision fails with `compacted`, and its client must list again. Follows etcd's periodic
 * auto-compaction, and kube-apiserver's compactor (5 minutes).
 */
import { assert } from '../../base/assert.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import { hasShortcut, type ShortcutSettings } from '../../base/shortcuts.ts';
import type { Revision } from '../mvcc/key-value.ts';

/** The interval while the store has no space. */
const shortIntervalMs = 10_000;

export class Retention {
  readonly #intervalMs: number;
  readonly #fullIntervalMs: number;
  #markedAtMs: MonotonicMs | null = null;
  #mark: Revision | null = null;
  #hadSpace = true;

  constructor(intervalMs: number, settings: ShortcutSettings = {}) {
    assert(intervalMs > 0, 'history is kept for some time', { intervalMs });
    this.#intervalMs = intervalMs;
    this.#fullIntervalMs = hasShortcut(settings, 'earlyCompaction')
      ? Math.min(intervalMs, shortIntervalMs)
      : intervalMs;
  }

  /**
   * Returns the revision for compaction once per interval: the revision that was current one interval ago. Otherwise
   * returns null. While the store is full, the interval can be shorter, so that deletions free space soon. One more
   * short interval follows when there is space again, because the user may still have been deleting.
   */
  due(nowMs: MonotonicMs, current: Revision, hasSpace = true): Revision | null {
    const intervalMs = hasSpace && this.#hadSpace ? this.#intervalMs : this.#fullIntervalMs;
    if (this.#markedAtMs !== null && nowMs - this.#markedAtMs < intervalMs) return null;
    const due = this.#mark;
    assert(due === null || current >= due, 'revisions only rise', { due, current });
    this.#markedAtMs = nowMs;
    this.#mark = current;
    this.#hadSpace = hasSpace;
    return due;
  }
}
