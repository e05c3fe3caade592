/**
 * Finds the parts of a damaged log that can be kept. This is only for the single replica of a cluster whose user
 * accepts the loss of the rest. With other replicas, a forgotten vote or acknowledgement could cause inconsistencies.
 *
 * Damage rarely affects the whole rest of a log. The records after it have valid checksums again (torn-write.ts), and a
 * snapshot can cover the entries before it. So the entries are collected in runs without gaps, and the combination of
 * snapshot and run that reaches furthest is chosen:
 *
 *     snapshot 20,001       |============|
 *     runs                  5 .. 900   902 .................... 25,002      the damaged record held entry 901
 *     kept                  snapshot 20,001, then entries 20,002 to 25,002: nothing is lost
 */
import { assert } from '../../base/assert.ts';
import { concatBytes } from '../../base/bytes.ts';
import type { Entry, HardState, LogIndex, SnapshotMetadata, Term } from '../raft/message.ts';
import { noReplica } from '../raft/message.ts';
import { DiskPlan, hasFile } from './disk-plan.ts';
import { checkHeader, type LogOwner, type ReplayedLog, type SegmentFile } from './log-replay.ts';
import { wholeRecordBehind } from './torn-write.ts';
import { readWalRecord, type WalRecord } from './wal-record.ts';

/** The log that can be made from the undamaged parts, as one segment. */
export interface Salvage {
  readonly log: ReplayedLog;
  readonly segment: SegmentFile;
  /** The last kept entry, in the log or in its snapshot. */
  readonly keptIndex: number;
  /** The number of later entries that are known to have existed. There may have been more. */
  readonly lostEntries: number;
}

export interface SalvageOptions {
  readonly owner: LogOwner;
  readonly files: readonly SegmentFile[];
  /** The snapshots of all undamaged state files. */
  readonly snapshots: readonly SnapshotMetadata[];
  /** Higher than every sequence and session that was ever used. */
  readonly sequence: number;
}

/** Returns the log that keeps the most, or null if nothing can be kept. */
export function salvageLog({ owner, files, snapshots, sequence }: SalvageOptions): Salvage | null {
  const found = new Findings();
  for (const read of wholeRecords(owner, files)) found.take(read);
  const best = found.bestStart(snapshots);
  if (best === null) return null;
  const { snapshot, entries } = best;
  const last = entries.at(-1) ?? snapshot;
  const commit = Math.max(snapshot.index, Math.min(found.commit, last.index)) as LogIndex;
  const hardState: HardState = { term: Math.max(found.term, last.term) as Term, votedFor: noReplica, commit };
  const bytes = segmentOf(owner, sequence, { snapshot, hardState, entries });
  const segments = [{ sequence, lastIndex: (entries.at(-1)?.index ?? 0) as LogIndex, bytes: bytes.length }];
  return {
    log: { type: 'replayed', hardState, snapshot, entries, segments, repair: null },
    segment: { sequence, bytes },
    keptIndex: last.index,
    lostEntries: Math.max(0, found.lastIndex - last.index),
  };
}

/** An undamaged record. `isBehindGap` means that something before it could not be read. */
export interface WholeRecord {
  readonly record: WalRecord;
  readonly isBehindGap: boolean;
}

/** Yields all undamaged records. Skips segments of another owner. */
export function* wholeRecords(owner: LogOwner, files: readonly SegmentFile[]): Generator<WholeRecord> {
  let expected = files[0]?.sequence ?? 0;
  let isBehindGap = expected > 1;
  for (const { sequence, bytes } of files) {
    isBehindGap ||= sequence !== expected;
    expected = sequence + 1;
    for (let offset = 0, checksum = 0; offset < bytes.length;) {
      const read = readWalRecord(bytes, offset, checksum);
      if (read.type === 'record') {
        const { record } = read;
        if (record.type === 'header' && checkHeader(record.header, { ...owner, sequence }) !== null) break;
        yield { record, isBehindGap };
        isBehindGap = false;
        offset = read.end;
        checksum = read.checksum;
        continue;
      }
      isBehindGap = true;
      const behind = wholeRecordBehind(bytes, offset, checksum);
      if (behind === null || behind.previous === null) break;
      assert(behind.at > offset, 'the search goes forward', { offset, at: behind.at });
      offset = behind.at;
      checksum = behind.previous;
    }
  }
}

interface Start {
  readonly snapshot: SnapshotMetadata;
  readonly entries: readonly Entry[];
}

class Findings {
  /** The highest term in any record. */
  term = 0;
  commit = 0;
  lastIndex = 0;
  /** Runs of contiguous entries. Only the last run grows. */
  readonly #runs: Entry[][] = [];
  /** Snapshots of an empty store, which have no file. */
  readonly #empty: SnapshotMetadata[] = [];
  #isBehindGap = false;

  take({ record, isBehindGap }: WholeRecord): void {
    this.#isBehindGap ||= isBehindGap;
    if (record.type === 'entry') this.#takeEntry(record.entry);
    else if (record.type === 'hardState') {
      this.term = Math.max(this.term, record.hardState.term);
      this.commit = Math.max(this.commit, record.hardState.commit);
      this.lastIndex = Math.max(this.lastIndex, record.hardState.commit);
    } else if (record.type === 'snapshot') {
      this.lastIndex = Math.max(this.lastIndex, record.snapshot.index);
      if (!hasFile(record.snapshot)) this.#empty.push(record.snapshot);
    }
  }

  /** Returns the start whose last entry is the newest, by the same comparison as in Raft. */
  bestStart(snapshots: readonly SnapshotMetadata[]): Start | null {
    const starts = [...this.#empty, ...snapshots].flatMap((snapshot) => [
      { snapshot, entries: [] },
      ...this.#runs.map((run) => ({ snapshot, entries: continuing(snapshot, run) })),
    ]);
    let best: Start | null = null;
    for (const start of starts) if (best === null || isNewer(start, best)) best = start;
    return best;
  }

  /**
   * After a gap, an entry continues the run only if it follows the last one in the same term. Then no entry can have
   * been lost in between, because the leader of a term writes each index only once.
   */
  #takeEntry(entry: Entry): void {
    this.term = Math.max(this.term, entry.term);
    this.lastIndex = Math.max(this.lastIndex, entry.index);
    const run = this.#runs.at(-1);
    const last = run?.at(-1);
    const isNext = last?.index === entry.index - 1 && (!this.#isBehindGap || last.term === entry.term);
    const position = entry.index - (run?.[0]?.index ?? 0);
    const replaces = !this.#isBehindGap && position >= 0 && position < (run?.length ?? 0);
    this.#isBehindGap = false;
    if (run === undefined || !(isNext || replaces)) {
      this.#runs.push([entry]);
      return;
    }
    run.length = position;
    run.push(entry);
  }
}

/** Returns the entries of a run that follow the snapshot, or nothing if the run does not continue it. */
function continuing(snapshot: SnapshotMetadata, run: readonly Entry[]): readonly Entry[] {
  const first = run[0]?.index ?? 0;
  const next = snapshot.index + 1 - first;
  const before = run[next - 1];
  const follows = next === 0 ? (run[0]?.term ?? 0) >= snapshot.term : before?.term === snapshot.term;
  return next >= 0 && next < run.length && follows ? run.slice(next) : [];
}

function isNewer(left: Start, right: Start): boolean {
  const [{ term, index }, other] = [left, right].map(({ snapshot, entries }) => entries.at(-1) ?? snapshot) as [
    SnapshotMetadata | Entry,
    SnapshotMetadata | Entry,
  ];
  if (term !== other.term) return term > other.term;
  if (index !== other.index) return index > other.index;
  return left.snapshot.index > right.snapshot.index;
}

function segmentOf(
  owner: LogOwner,
  sequence: number,
  { snapshot, hardState, entries }: Start & { readonly hardState: HardState },
): Uint8Array {
  const segments = [{ sequence: sequence - 1, lastIndex: 0 as LogIndex, bytes: 0 }];
  const unused = { segmentBytesMax: Number.POSITIVE_INFINITY, snapshotEveryEntries: 0, snapshotEveryBytes: 0 };
  const plan = new DiskPlan({ ...owner, ...unused, segments, snapshot, hardState });
  const writes = entries.length === 0 ? plan.start() : [...plan.start(), ...plan.persist(null, entries)];
  return concatBytes(writes.flatMap((write) => (write.type === 'replace' ? write.chunks : [write.bytes])));
}
