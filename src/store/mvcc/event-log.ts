/**
 * All changes in the order of their revisions, from the last compaction to now. Watchers read it. Compaction reads it,
 * too: the events since the last compaction identify the versions that become unreachable, so compaction does not
 * search the keyspace.
 *
 * Invariant: there are no gaps between revisions, and each has at least one event. So the position of a revision
 * follows from its number.
 */
import { assert } from '../../base/assert.ts';
import type { Revision } from './key-value.ts';
import { type StoredVersion } from './stored-version.ts';

export class EventLog {
  /**
   * Slot i holds the events of revision #firstRevision + i - #head. Slots before #head were dropped. Most revisions
   * have one event, which is kept without an array to save memory.
   */
  #batches: (StoredVersion | readonly StoredVersion[])[] = [];
  #head = 0;
  #firstRevision: Revision;

  /** `firstRevision` is the revision of the first append. */
  constructor(firstRevision: Revision) {
    this.#firstRevision = firstRevision;
  }

  /** The oldest revision in the log, or the next one if the log is empty. */
  get firstRevision(): Revision {
    return this.#firstRevision;
  }

  /** The revision of the next append. */
  get nextRevision(): Revision {
    return (this.#firstRevision + this.#batches.length - this.#head) as Revision;
  }

  append(revision: Revision, events: readonly StoredVersion[]): void {
    assert(revision === this.nextRevision, 'event log is dense', { revision, next: this.nextRevision });
    assert(events.length > 0, 'a revision has events', { revision });
    this.#batches.push(events.length === 1 ? (events[0] as StoredVersion) : events);
  }

  /** Returns the events of `revision` in the order of the transaction. The log must contain the revision. */
  at(revision: Revision): readonly StoredVersion[] {
    const events = this.#batches[this.#head + revision - this.#firstRevision];
    assert(events !== undefined && revision >= this.#firstRevision, 'revision is in the event log', {
      revision,
      first: this.#firstRevision,
      next: this.nextRevision,
    });
    return 'key' in events ? [events] : events;
  }

  /** Drops the revisions below `revision`. The cost depends on their number, not on the length of the log. */
  dropBefore(revision: Revision): void {
    assert(revision <= this.nextRevision, 'drop within the event log', { revision, next: this.nextRevision });
    while (this.#firstRevision < revision) {
      this.#batches[this.#head] = [];
      this.#head += 1;
      this.#firstRevision = (this.#firstRevision + 1) as Revision;
    }
    if (this.#head > 1024 && this.#head * 2 > this.#batches.length) {
      this.#batches = this.#batches.slice(this.#head);
      this.#head = 0;
    }
  }
}
