/**
 * The log of one replica in memory, from its first index on. Replication uses this copy. The copy on disk is only for
 * recovery.
 *
 *   compacted |  applied   applying |  committed  |  uncommitted
 *   .. offset | offset+1 ..         |             |        lastIndex
 *
 * `stable` and `handedOut` (write-marks.ts) do not depend on the commit index: other replicas can commit an entry
 * before it is durable here.
 *
 * Invariants: offset <= applied <= applying <= committed <= lastIndex. Terms never decrease along the log. Entries up
 * to `committed` are never replaced. The term at `offset` is kept, so that an append directly after the compacted part
 * can be checked. Follows etcd-io/raft log.go and log_unstable.go; Raft §5.3, §7.
 */
import { assert, must } from '../../base/assert.ts';
import { ownBytes } from '../../base/bytes.ts';
import { mark } from '../../base/marks.ts';
import { entryBytes } from './limits.ts';
import { maxIndex, minIndex, nextIndex, previousIndex } from './log-index.ts';
import type { Entry, LogIndex, Membership, SnapshotMetadata, Term } from './message.ts';
import { WriteMarks } from './write-marks.ts';

/**
 * The log that a replica reads from its disk. Its entries are contiguous and ascending. Entries up to the index of the
 * snapshot are skipped.
 */
export interface RestoredLog {
  readonly snapshot: { readonly index: LogIndex; readonly term: Term };
  readonly entries: readonly Entry[];
}

export interface LogPosition {
  readonly index: LogIndex;
  readonly term: Term;
}

/** The limits for entries that are kept although a snapshot covers them. */
export interface KeptTail {
  readonly entries: number;
  readonly bytes: number;
}

export class RaftLog {
  readonly marks: WriteMarks;
  committed: LogIndex;
  /** The last entry that was returned for application. */
  applying: LogIndex;
  applied: LogIndex;
  /** The newest snapshot that can be sent to a follower. Null while its membership is unknown. */
  snapshot: SnapshotMetadata | null;
  /**
   * A snapshot from the leader that the host has not installed yet. `write` is null until the snapshot was returned to
   * the host.
   */
  #install: { readonly snapshot: SnapshotMetadata; write: number | null } | null = null;
  #entries: Entry[];
  #offset: LogIndex;
  #offsetTerm: Term;

  constructor(restored: RestoredLog, committed: LogIndex, applied: LogIndex, membership: Membership) {
    const { index, term } = restored.snapshot;
    this.#offset = index;
    this.#offsetTerm = term;
    this.#entries = restored.entries.filter((entry) => entry.index > index);
    checkContiguous({ index, term }, this.#entries);
    this.marks = new WriteMarks(this.lastIndex);
    this.committed = maxIndex(maxIndex(committed, applied), index);
    this.applied = applied;
    this.applying = applied;
    assert(index <= applied, 'a replica starts with its snapshot applied', { snapshot: index, applied });
    assert(this.committed <= this.lastIndex, 'committed entries are missing from the log', {
      committed: this.committed,
      lastIndex: this.lastIndex,
    });
    const changed = this.slice(nextIndex(index), applied).some((entry) => entry.type === 'membership');
    this.snapshot = index === 0 || changed ? null : { index, term, membership };
  }

  /** The index of the first entry in the log. Without entries, it is one more than lastIndex. */
  get firstIndex(): LogIndex {
    return nextIndex(this.#offset);
  }

  get lastIndex(): LogIndex {
    return (this.#offset + this.#entries.length) as LogIndex;
  }

  get lastTerm(): Term {
    return this.#entries.at(-1)?.term ?? this.#offsetTerm;
  }

  /** Returns whether the host still has to install a received snapshot. */
  isInstalling(): boolean {
    return this.#install !== null;
  }

  /** Returns the term of the entry at `index`. Null if the entry is compacted or does not exist yet. */
  termAt(index: LogIndex): Term | null {
    if (index === this.#offset) return this.#offsetTerm;
    return this.#entries[index - this.#offset - 1]?.term ?? null;
  }

  matches(position: LogPosition): boolean {
    return this.termAt(position.index) === position.term;
  }

  /**
   * Returns whether a log that ends at `position` is at least as up to date as this one, by the rule for votes (Raft
   * §5.4.1).
   */
  isUpToDate(position: LogPosition): boolean {
    return position.term > this.lastTerm || (position.term === this.lastTerm && position.index >= this.lastIndex);
  }

  /**
   * Returns the entries from `from` to `to`, including both. Entries beyond the end are missing. `from` must not be
   * compacted.
   */
  slice(from: LogIndex, to: LogIndex): readonly Entry[] {
    assert(from > this.#offset, 'entries are compacted', { from, firstIndex: this.firstIndex });
    return from > to ? [] : this.#entries.slice(from - this.#offset - 1, to - this.#offset);
  }

  /** Returns the entries from `from` to `to`, up to `bytesMax`, but at least one if there is one. */
  page(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[] {
    assert(from > this.#offset, 'entries are compacted', { from, firstIndex: this.firstIndex });
    const start = from - this.#offset - 1;
    const end = Math.min(to - this.#offset, this.#entries.length);
    let bytes = 0;
    let stop = start;
    while (stop < end) {
      bytes += entryBytes(must(this.#entries[stop], 'entry of a page'));
      if (stop > start && bytes > bytesMax) break;
      stop += 1;
    }
    return start === stop ? [] : this.#entries.slice(start, stop);
  }

  /** Returns the index after which the entries up to `index` are within `keep`. */
  tailStart(index: LogIndex, keep: KeptTail): LogIndex {
    const lowest = Math.max(this.#offset, index - keep.entries);
    let start = index as number;
    let bytes = 0;
    while (start > lowest) {
      bytes += entryBytes(must(this.#entries[start - this.#offset - 1], 'entry of a tail'));
      if (bytes > keep.bytes) break;
      start -= 1;
    }
    return start as LogIndex;
  }

  /** Appends a leader's own entries, which must follow the last one. */
  append(entries: readonly Entry[]): void {
    checkContiguous({ index: this.lastIndex, term: this.lastTerm }, entries);
    for (const entry of entries) this.#entries.push(entry);
  }

  /**
   * Appends entries of a leader after `previous`. Returns the last index up to which both logs are now equal, or null
   * if the logs differ at `previous`. Entries are removed only after a real conflict, because a delayed, shorter append
   * must not remove entries of a later one.
   */
  maybeAppend(previous: LogPosition, entries: readonly Entry[]): LogIndex | null {
    if (!this.matches(previous)) return null;
    checkContiguous(previous, entries);
    const fresh = entries.findIndex((entry) => !this.matches(entry));
    if (fresh !== -1) {
      const first = must(entries[fresh], 'first new entry');
      assert(first.index > this.committed, 'a committed entry would be replaced', {
        index: first.index,
        committed: this.committed,
      });
      if (first.index <= this.lastIndex) this.#truncate(previousIndex(first.index));
      for (let at = fresh; at < entries.length; at += 1) this.#entries.push(must(entries[at], 'new entry'));
    }
    return entries.at(-1)?.index ?? previous.index;
  }

  /**
   * Returns the last position at or before `index` whose term is at most `term`. Another log with `term` at `index` can
   * be equal to this one only up to there. If the position is compacted, returns the end of the compacted part. Terms
   * ascend, so the search is binary.
   */
  findConflictByTerm(index: LogIndex, term: Term): LogPosition {
    let low: number = this.#offset;
    let high: number = Math.max(low, minIndex(index, this.lastIndex));
    while (low < high) {
      const middle = Math.ceil((low + high) / 2) as LogIndex;
      if (must(this.termAt(middle), 'term of a held entry') <= term) low = middle;
      else high = middle - 1;
    }
    const found = low as LogIndex;
    return { index: found, term: must(this.termAt(found), 'term of a held entry') };
  }

  /** Increases the commit index, but never decreases it. Returns whether it changed. */
  commitTo(index: LogIndex): boolean {
    if (index <= this.committed) return false;
    assert(index <= this.lastIndex, 'commit beyond the log', { index, lastIndex: this.lastIndex });
    this.committed = index;
    return true;
  }

  /** Returns whether there are committed entries to return for application. */
  hasCommitted(): boolean {
    return this.committed > this.applying && this.#install === null;
  }

  /** Returns the next committed entries to apply, up to `bytesMax`. Each entry is returned exactly once. */
  takeCommitted(bytesMax: number): readonly Entry[] {
    if (!this.hasCommitted()) return [];
    const entries = this.page(nextIndex(this.applying), this.committed, bytesMax);
    this.applying = must(entries.at(-1), 'last entry of a page').index;
    return entries;
  }

  /** Notes that the state contains everything up to `index`. */
  applyTo(index: LogIndex): void {
    assert(index <= this.applying, 'applied what was not handed out', { index, applying: this.applying });
    this.applied = maxIndex(this.applied, index);
  }

  /** Returns whether there is something to write that was not returned yet. */
  hasUnwritten(): boolean {
    return this.lastIndex > this.marks.handedOut || this.#install?.write === null;
  }

  /** Returns everything that the host has not been given to write yet, as write `number`. */
  takeUnwritten(number: number): { readonly entries: readonly Entry[]; readonly snapshot: SnapshotMetadata | null } {
    if (!this.hasUnwritten()) return { entries: [], snapshot: null };
    const entries = this.slice(nextIndex(this.marks.handedOut), this.lastIndex);
    this.marks.begin(number, this.lastIndex);
    if (this.#install?.write !== null) return { entries, snapshot: null };
    this.#install.write = number;
    return { entries, snapshot: this.#install.snapshot };
  }

  /** Notes that all writes up to `number` are durable. Returns whether more of the log is stable now. */
  completeWrites(number: number): boolean {
    const install = this.#install;
    if (install !== null && install.write !== null && install.write <= number) {
      this.applied = install.snapshot.index;
      this.#install = null;
    }
    return this.marks.complete(number);
  }

  /**
   * Replaces the whole log with a snapshot from the leader. The snapshot counts as applied when the host has installed
   * it.
   */
  restore(snapshot: SnapshotMetadata): void {
    assert(snapshot.index > this.committed, 'a snapshot goes forward', {
      snapshot: snapshot.index,
      committed: this.committed,
    });
    this.marks.restore(this.committed, snapshot.index);
    this.#entries = [];
    this.#offset = snapshot.index;
    this.#offsetTerm = snapshot.term;
    this.committed = snapshot.index;
    this.applying = snapshot.index;
    this.snapshot = snapshot;
    this.#install = { snapshot, write: null };
  }

  /**
   * Sets the host's snapshot at `index` as the one to send, and drops the entries up to `dropTo`, which is at or before
   * it. The log must be durable up to `index`. Otherwise the disk could still have entries behind the snapshot that
   * unfinished writes were going to remove.
   */
  compact(index: LogIndex, membership: Membership, dropTo: LogIndex): void {
    assert(index <= this.marks.stable, 'a snapshot ahead of the durable log', { index, stable: this.marks.stable });
    assert(index <= this.applied && dropTo <= index, 'compaction bounds', { index, dropTo, applied: this.applied });
    if (index > (this.snapshot?.index ?? 0)) {
      const term = must(this.termAt(index), 'term of a snapshot');
      this.snapshot = { index, term, membership };
    }
    if (dropTo <= this.#offset) return;
    this.#offsetTerm = must(this.termAt(dropTo), 'term of the last dropped entry');
    this.#entries = this.#entries.slice(dropTo - this.#offset).map(ownedEntry);
    this.#offset = dropTo;
    assert(this.#offset <= this.committed && this.committed <= this.lastIndex, 'log bounds', {
      offset: this.#offset,
      lastIndex: this.lastIndex,
    });
  }

  #truncate(lastKept: LogIndex): void {
    mark('logTruncated');
    assert(lastKept >= this.committed && lastKept >= this.#offset, 'truncation of the committed part', {
      lastKept,
      committed: this.committed,
    });
    this.#entries.length = lastKept - this.#offset;
    this.marks.truncate(lastKept);
  }
}

/**
 * Returns the entry with its own copy of the data. The data of recovered entries are views, which would keep whole
 * files in memory.
 */
function ownedEntry(entry: Entry): Entry {
  const { data } = entry;
  return data.byteLength === data.buffer.byteLength ? entry : { ...entry, data: ownBytes(data) };
}

function checkContiguous(previous: LogPosition, entries: readonly Entry[]): void {
  let { index, term } = previous;
  for (const entry of entries) {
    assert(entry.index === index + 1, 'a gap in the log', { after: index, index: entry.index });
    assert(entry.term >= term, 'terms go back along the log', { term, entry: entry.term, index: entry.index });
    ({ index, term } = entry);
  }
}
