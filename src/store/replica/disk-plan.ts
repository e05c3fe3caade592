/**
 * Plans the files of a store replica: which write-ahead log segment each record goes to, when to start a segment, when
 * to take a snapshot, and which files are obsolete. It only produces names and bytes, such as `segment-0000000007.log`.
 * The host (the actor around the replica) writes and deletes the files.
 *
 * Each start begins a new segment, so a file that a crash may have torn is never appended to. The sequence number of
 * that segment therefore identifies the start. Each segment begins with a header, the newest snapshot mark (a record
 * with the snapshot's index, term and members) and the hard state. So the oldest segments can be deleted as soon as a
 * durable snapshot covers their entries. Follows etcd server/storage/wal (cut, ReleaseLockTo).
 */
import { assert } from '../../base/assert.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import { entryBytes } from '../raft/limits.ts';
import {
  type Entry,
  type HardState,
  type LogIndex,
  noReplica,
  type ReplicaId,
  type SnapshotMetadata,
  type Term,
} from '../raft/message.ts';
import { snapshotGainBytesMin } from './limits.ts';
import type { ReplayedSegment } from './log-replay.ts';
import type { DiskSpace } from './quota.ts';
import { encodeSegmentLengths, segmentLengthsFile } from './segment-lengths.ts';
import { type WalRecord, writeWalRecord } from './wal-record.ts';

/**
 * A write to a file.
 * - `create`: a new file with these bytes, which replaces a file of the same name.
 * - `append`: at the end of the file.
 * - `replace`: the whole file, written under another name, synced and renamed.
 */
export type DiskWrite =
  | { readonly type: 'create' | 'append'; readonly file: string; readonly bytes: Uint8Array }
  | { readonly type: 'replace'; readonly file: string; readonly chunks: readonly Uint8Array[] };

export interface DiskPlanOptions {
  readonly clusterId: string;
  readonly replica: ReplicaId;
  readonly segments: readonly ReplayedSegment[];
  readonly snapshot: SnapshotMetadata;
  /** The size of the state in the snapshot. Only a running replica needs it. */
  readonly snapshotBytes?: number;
  readonly hardState: HardState;
  readonly segmentBytesMax: number;
  readonly snapshotEveryEntries: number;
  readonly snapshotEveryBytes: number;
}

/**
 * For a state larger than `snapshotEveryBytes`, a snapshot is due when one half of its size was written since the last
 * snapshot.
 */
const rewriteFactor = 2;

interface Segment {
  readonly sequence: number;
  lastIndex: number;
  bytes: number;
}

export class DiskPlan {
  readonly #options: DiskPlanOptions;
  readonly #segments: Segment[];
  readonly #writer = new ByteWriter(64 * 1024);
  #snapshot: SnapshotMetadata;
  #hardState: HardState;
  #checksum = 0;
  #isStarted = false;
  #bytesSinceSnapshot = 0;
  /** The size of the state in the newest snapshot, which may still be incomplete. */
  #snapshotBytes: number;
  /** Whether the next write begins a new segment, so that a snapshot can replace the ones before it. */
  #isSegmentOver = false;
  /** The end of the log at the last call of `noteLengths`. */
  #noted = { sequence: 0, bytes: 0 };
  /** Snapshot files that were replaced by a newer one, the oldest first. */
  #oldSnapshots: SnapshotMetadata[] = [];

  constructor(options: DiskPlanOptions) {
    this.#options = options;
    this.#segments = options.segments.map((segment) => ({ ...segment }));
    this.#snapshot = options.snapshot;
    this.#hardState = options.hardState;
    this.#snapshotBytes = options.snapshotBytes ?? 0;
  }

  /** Returns the sequence of the first segment of this start. */
  static nextSequence(segments: readonly ReplayedSegment[]): number {
    return (segments[segments.length - 1]?.sequence ?? 0) + 1;
  }

  get snapshot(): SnapshotMetadata {
    return this.#snapshot;
  }

  /** Returns the writes that create the first segment of this start. They must come before all others. */
  start(): DiskWrite[] {
    assert(!this.#isStarted, 'a plan starts once');
    this.#isStarted = true;
    return [this.#openSegment()];
  }

  /** Returns the writes that make a hard state and entries durable. */
  persist(hardState: HardState | null, entries: readonly Entry[]): DiskWrite[] {
    const writes = this.#roll();
    if (hardState !== null) this.#changeHardState(hardState);
    let previousIndex = (entries[0]?.index ?? 0) - 1;
    assert(entries.length === 0 || previousIndex >= this.#snapshot.index, 'entries lie behind the snapshot', {
      previousIndex,
      snapshot: this.#snapshot.index,
    });
    for (const entry of entries) {
      assert(entry.index === previousIndex + 1, 'entries are contiguous', { index: entry.index, previousIndex });
      previousIndex = entry.index;
      this.#append({ type: 'entry', entry });
      this.#bytesSinceSnapshot += entryBytes(entry);
    }
    if (hardState !== null) this.#append({ type: 'hardState', hardState });
    const last = entries[entries.length - 1];
    if (last !== undefined) this.#current().lastIndex = Math.max(this.#current().lastIndex, last.index);
    writes.push(this.#flush('append'));
    return writes;
  }

  /** Returns the writes that install a snapshot from the leader: its file, then its mark in the log. */
  install(snapshot: SnapshotMetadata, chunks: readonly Uint8Array[]): DiskWrite[] {
    const marks = this.markSnapshot(snapshot);
    return hasFile(snapshot) ? [{ type: 'replace', file: snapshotFile(snapshot), chunks }, ...marks] : marks;
  }

  /** Returns the writes that make a snapshot the start of the log. The file of the snapshot must be durable. */
  markSnapshot(snapshot: SnapshotMetadata): DiskWrite[] {
    assert(snapshot.index > this.#snapshot.index, 'snapshots go forward', {
      from: this.#snapshot.index,
      to: snapshot.index,
    });
    if (hasFile(this.#snapshot)) this.#oldSnapshots.push(this.#snapshot);
    this.#snapshot = snapshot;
    this.#bytesSinceSnapshot = 0;
    const writes = this.#roll();
    this.#append({ type: 'snapshot', snapshot });
    writes.push(this.#flush('append'));
    return writes;
  }

  /**
   * Notes that a state of this size is being saved. If space is scarce, entries that follow it go to a new segment, so
   * that the snapshot replaces all others. Otherwise they are kept, in case that the snapshot is damaged later.
   */
  beginSnapshot(stateBytes: number, space: DiskSpace): void {
    this.#snapshotBytes = stateBytes;
    this.#isSegmentOver = space !== 'enough' && this.#current().lastIndex > 0;
  }

  /**
   * Returns whether a snapshot is due for a state that has applied `applied`. For a state larger than
   * `snapshotEveryBytes`, it is due only after a large part of that size was written. So the cost of snapshots stays
   * proportional to the cost of writes. On a disk that is almost full, it is also due when it frees space.
   */
  isSnapshotDue(applied: LogIndex, stateBytes: number, space: DiskSpace = 'enough'): boolean {
    const { snapshotEveryEntries, snapshotEveryBytes } = this.#options;
    const entries = applied - this.#snapshot.index;
    assert(entries >= 0, 'a snapshot holds what is applied', { applied, snapshot: this.#snapshot.index });
    if (entries === 0) return false;
    if (space === 'low') {
      const heldBytes = this.#segments.reduce((total, { bytes }) => total + bytes, this.#snapshotBytes);
      if (heldBytes - stateBytes >= Math.max(snapshotGainBytesMin, stateBytes / rewriteFactor)) return true;
    }
    if (entries < snapshotEveryEntries && this.#bytesSinceSnapshot < snapshotEveryBytes) return false;
    return stateBytes <= snapshotEveryBytes || this.#bytesSinceSnapshot * rewriteFactor >= stateBytes;
  }

  /**
   * Returns the files that `snapshot` made obsolete. Call it when the mark of the snapshot is durable. Delete the files
   * in this order and sync the directory after each, so that no gap between segments can appear.
   */
  takeObsolete(snapshot: SnapshotMetadata): string[] {
    assert(snapshot.index <= this.#snapshot.index, 'a durable mark was written', { index: snapshot.index });
    const files: string[] = [];
    while (this.#segments.length > 1 && (this.#segments[0] as Segment).lastIndex <= snapshot.index) {
      files.push(segmentFile((this.#segments.shift() as Segment).sequence));
    }
    const isOld = (old: SnapshotMetadata): boolean => old.index < snapshot.index;
    for (const old of this.#oldSnapshots.filter(isOld)) files.push(snapshotFile(old));
    this.#oldSnapshots = this.#oldSnapshots.filter((old) => !isOld(old));
    return files;
  }

  /**
   * Returns the write that records the current length of the segments, or null if the last recorded lengths are the
   * same.
   */
  noteLengths(): DiskWrite | null {
    const { sequence, bytes } = this.#current();
    if (this.#noted.sequence === sequence && this.#noted.bytes === bytes) return null;
    this.#noted = { sequence, bytes };
    return { type: 'create', file: segmentLengthsFile, bytes: encodeSegmentLengths(this.#segments) };
  }

  /**
   * Sets a new hard state. The rules of Raft are checked here, because a wrong hard state on disk cannot be corrected
   * later.
   */
  #changeHardState(next: HardState): void {
    const { term, votedFor, commit } = this.#hardState;
    assert(next.term >= term && next.commit >= commit, 'term and commit only rise', { from: this.#hardState, next });
    const isVoteKept = next.term > term || votedFor === noReplica || next.votedFor === votedFor;
    assert(isVoteKept, 'a replica votes once in a term', { term, votedFor, next: next.votedFor });
    this.#hardState = next;
  }

  #roll(): DiskWrite[] {
    assert(this.#isStarted, 'a plan is started before it writes');
    const isOver = this.#isSegmentOver || this.#current().bytes >= this.#options.segmentBytesMax;
    return isOver ? [this.#openSegment()] : [];
  }

  #openSegment(): DiskWrite {
    assert(this.#writer.length === 0, 'all records of the segment before are written');
    const sequence = DiskPlan.nextSequence(this.#segments as ReplayedSegment[]);
    this.#segments.push({ sequence, lastIndex: 0, bytes: 0 });
    this.#isSegmentOver = false;
    this.#checksum = 0;
    const { clusterId, replica } = this.#options;
    this.#append({ type: 'header', header: { clusterId, replica, sequence } });
    this.#append({ type: 'snapshot', snapshot: this.#snapshot });
    this.#append({ type: 'hardState', hardState: this.#hardState });
    return this.#flush('create');
  }

  #current(): Segment {
    return this.#segments[this.#segments.length - 1] as Segment;
  }

  #append(record: WalRecord): void {
    this.#checksum = writeWalRecord(this.#writer, record, this.#checksum);
  }

  #flush(type: 'create' | 'append'): DiskWrite {
    const bytes = this.#writer.finish();
    this.#writer.clear();
    this.#current().bytes += bytes.length;
    return { type, file: segmentFile(this.#current().sequence), bytes };
  }
}

/**
 * Returns whether a snapshot has a state file. An empty store has none: index 0 is a replica that joins, and index 1 a
 * new cluster.
 */
export function hasFile(snapshot: SnapshotMetadata): boolean {
  return snapshot.index > 1;
}

export function segmentFile(sequence: number): string {
  return `segment-${String(sequence).padStart(10, '0')}.log`;
}

export function snapshotFile(snapshot: { readonly index: number; readonly term: number }): string {
  return `snapshot-${String(snapshot.index).padStart(16, '0')}-${snapshot.term}.state`;
}

/**
 * Returns the name of the file with the torn end of a segment that was cut at `bytes`. It is deleted after its segment.
 */
export function tornFile(sequence: number, bytes: number): string {
  return `${segmentFile(sequence)}.torn-at-${bytes}`;
}

/** Returns the name of the file that keeps a damaged segment before it is cut. It is never deleted. */
export function damagedFile(sequence: number): string {
  return `${segmentFile(sequence)}.damaged`;
}

/** The files in the directory of a replica, by their names. */
export interface DirectoryContents {
  /** The segments in ascending order. */
  readonly segments: readonly { readonly file: string; readonly sequence: number }[];
  /** The state files, the newest first. */
  readonly snapshots: readonly { readonly file: string; readonly index: LogIndex; readonly term: Term }[];
  /** Torn ends of deleted segments, which can also be deleted. */
  readonly needless: readonly string[];
}

export function readDirectory(names: readonly string[]): DirectoryContents {
  const numbered = (pattern: RegExp): { file: string; sequence: number }[] =>
    names.flatMap((file) => {
      const sequence = pattern.exec(file)?.[1];
      return sequence === undefined ? [] : [{ file, sequence: Number(sequence) }];
    });
  const segments = numbered(/^segment-(\d{10})\.log$/).sort((left, right) => left.sequence - right.sequence);
  const torn = numbered(/^segment-(\d{10})\.log\.torn-at-\d+$/);
  const first = segments[0]?.sequence ?? 0;
  const snapshots = names.flatMap((file) => {
    const [, index, term] = /^snapshot-(\d{16})-(\d+)\.state$/.exec(file) ?? [];
    return index === undefined ? [] : [{ file, index: Number(index) as LogIndex, term: Number(term) as Term }];
  });
  return {
    segments,
    snapshots: snapshots.sort((left, right) => right.index - left.index || right.term - left.term),
    needless: torn.filter(({ sequence }) => sequence < first).map(({ file }) => file),
  };
}
