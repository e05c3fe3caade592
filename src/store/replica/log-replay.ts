/**
 * Restores the durable state of a replica from the segments of its log. A crash during a write can break only the end
 * of the last segment (torn-write.ts distinguishes that from damage). The segment is then cut at the bad record. That
 * record cannot have been acknowledged, because a write is acknowledged only after everything before it is durable.
 *
 * Any other error is `corrupt`. The replica must not start, because it may have forgotten a vote or an acknowledged
 * entry. It joins as a new member instead. If it is the only replica, its user can accept the loss of the damaged data
 * (log-salvage.ts).
 *
 * Follows etcd server/storage/wal ReadAll and Repair; Raft dissertation §3.8 (what must be durable).
 */
import { assert } from '../../base/assert.ts';
import type { Entry, HardState, LogIndex, ReplicaId, SnapshotMetadata, Term } from '../raft/message.ts';
import type { SegmentLengths } from './segment-lengths.ts';
import { damageAt } from './torn-write.ts';
import { readWalRecord, type SegmentHeader, type WalRecord } from './wal-record.ts';

/** A segment file. `sequence` comes from its name. */
export interface SegmentFile {
  readonly sequence: number;
  readonly bytes: Uint8Array;
}

export interface ReplayedSegment {
  readonly sequence: number;
  /** The highest index of the entries in this segment, or 0 without entries. */
  readonly lastIndex: LogIndex;
  readonly bytes: number;
}

export interface ReplayedLog {
  readonly type: 'replayed';
  readonly hardState: HardState;
  /** The newest snapshot in the log. Its state file must exist, unless its index is 0 or 1 (an empty store). */
  readonly snapshot: SnapshotMetadata;
  /** Contiguous entries that follow the snapshot. Their data are views of the files. */
  readonly entries: readonly Entry[];
  readonly segments: readonly ReplayedSegment[];
  readonly repair: Repair | null;
}

/**
 * A segment that must be cut, with the number of its valid bytes. Before the replica starts, the host copies the rest
 * to another file, truncates the segment and syncs it.
 */
export interface Repair {
  readonly sequence: number;
  readonly bytes: number;
}

export type ReplayOutcome =
  | ReplayedLog
  /** The log has no records, so this replica was never used. */
  | { readonly type: 'empty' }
  | { readonly type: 'corrupt'; readonly sequence: number; readonly offset: number; readonly reason: string };

type Corrupt = ReplayOutcome & { readonly type: 'corrupt' };

/** The cluster and the replica to which a log belongs. */
export interface LogOwner {
  readonly clusterId: string;
  readonly replica: ReplicaId;
}

/**
 * Replays `files`, which must be contiguous and ascending in sequence. `lengths` are the recorded lengths, as far as
 * they are known.
 */
export function replayLog(
  owner: LogOwner,
  files: readonly SegmentFile[],
  lengths: SegmentLengths = new Map(),
): ReplayOutcome {
  const replay = new LogReplay(owner, lengths);
  for (const [index, file] of files.entries()) {
    const corrupt = replay.addSegment(file, index === files.length - 1);
    if (corrupt !== null) return corrupt;
  }
  return replay.missingEnd() ?? replay.finish();
}

/** Returns the reason why the header is not the expected one, or null. */
export function checkHeader({ clusterId, replica, sequence }: SegmentHeader, expected: SegmentHeader): string | null {
  if (clusterId !== expected.clusterId) return `a segment of cluster ${clusterId}`;
  if (replica !== expected.replica) return `a segment of replica ${replica}`;
  return sequence === expected.sequence ? null : `a segment with sequence ${sequence} under another name`;
}

class LogReplay {
  readonly #owner: LogOwner;
  readonly #segments: ReplayedSegment[] = [];
  #hardState: HardState | null = null;
  #snapshot: SnapshotMetadata | null = null;
  #entries: Entry[] = [];
  #segmentLastIndex = 0;
  readonly #lengths: SegmentLengths;
  #repair: Repair | null = null;
  #sequence = 0;

  constructor(owner: LogOwner, lengths: SegmentLengths) {
    this.#owner = owner;
    this.#lengths = lengths;
  }

  addSegment(file: SegmentFile, isLast: boolean): Corrupt | null {
    const expected = this.#sequence + 1;
    const isMissing = this.#sequence !== 0 && file.sequence !== expected;
    this.#sequence = isMissing ? expected : file.sequence;
    if (isMissing) return this.#corrupt(0, 'the segment is missing');
    this.#segmentLastIndex = 0;
    const knownBytes = this.#lengths.get(file.sequence) ?? 0;
    let offset = 0;
    let checksum = 0;
    for (;;) {
      const read = readWalRecord(file.bytes, offset, checksum);
      if (read.type === 'end') break;
      if (read.type === 'bad') {
        const damage = isLast ? damageAt(file.bytes, offset, checksum, knownBytes) : 'a later segment follows';
        if (damage !== null) return this.#corrupt(offset, `a record is damaged: ${damage}`);
        this.#repair = { sequence: file.sequence, bytes: offset };
        break;
      }
      const reason = offset === 0 ? this.#checkHeader(read.record) : this.#replay(read.record);
      if (reason !== null) return this.#corrupt(offset, reason);
      offset = read.end;
      checksum = read.checksum;
    }
    if (offset === 0 && !isLast) return this.#corrupt(0, 'an empty segment before the last');
    if (offset < knownBytes) return this.#corrupt(offset, `the file ends there, but it had ${knownBytes} bytes before`);
    this.#endSegment(offset);
    return null;
  }

  /** Returns the damage if the recorded lengths contain a segment after the last one that was found. */
  missingEnd(): Corrupt | null {
    if (this.#sequence === 0 || !this.#lengths.has(this.#sequence + 1)) return null;
    this.#sequence += 1;
    this.#segmentLastIndex = 0;
    return this.#corrupt(0, 'the segment is missing');
  }

  /** A segment without a valid header was never used. The next start writes a new file with the same sequence. */
  #endSegment(bytes: number): void {
    const lastIndex = this.#segmentLastIndex as LogIndex;
    if (bytes > 0) this.#segments.push({ sequence: this.#sequence, lastIndex, bytes });
  }

  finish(): ReplayOutcome {
    const snapshot = this.#snapshot;
    const hardState = this.#hardState;
    if (snapshot === null || hardState === null) {
      // The first write contains the header, the snapshot and the hard state. If it is torn, the replica has never
      // acknowledged anything.
      if (this.#sequence > 1) {
        return this.#corrupt(0, 'no hard state or snapshot in the log');
      }
      return { type: 'empty' };
    }
    const entries = this.#entries.filter((entry) => entry.index > snapshot.index);
    const first = entries[0];
    if (first !== undefined && first.index !== snapshot.index + 1) return this.#corrupt(0, 'entries are missing');
    const last = entries[entries.length - 1]?.index ?? snapshot.index;
    const commit = Math.max(hardState.commit, snapshot.index) as LogIndex;
    // A hard state is written after the entries that it refers to, so a torn write cannot cause this.
    if (commit > last) return this.#corrupt(0, 'committed entries are missing');
    // A torn write can contain the first entries of a term without the hard state after them. The term counts, and no
    // vote was cast in it.
    assert(last === snapshot.index + entries.length, 'replayed entries are contiguous', {
      last,
      entries: entries.length,
    });
    const lastTerm = entries[entries.length - 1]?.term ?? snapshot.term;
    const term = Math.max(hardState.term, lastTerm) as Term;
    return {
      type: 'replayed',
      hardState: term === hardState.term ? { ...hardState, commit } : { term, votedFor: 0 as ReplicaId, commit },
      snapshot,
      entries,
      segments: this.#segments,
      repair: this.#repair,
    };
  }

  #checkHeader(record: WalRecord): string | null {
    if (record.type !== 'header') return 'a segment without header';
    return checkHeader(record.header, { ...this.#owner, sequence: this.#sequence });
  }

  #replay(record: WalRecord): string | null {
    switch (record.type) {
      case 'header':
        return 'a header inside a segment';
      case 'hardState':
        this.#hardState = record.hardState;
        return null;
      case 'snapshot':
        this.#replaySnapshot(record.snapshot);
        return null;
      case 'entry':
        return this.#replayEntry(record.entry);
    }
  }

  /**
   * Keeps the entries after a snapshot only if they continue it: the entry at the snapshot's index must have the same
   * term. If that entry was in a deleted segment, the later entries are kept unless their term is older than the
   * snapshot's. In that case, the leader that sent the snapshot has overruled them. Every segment repeats the newest
   * mark at its start, which then has no effect.
   */
  #replaySnapshot(snapshot: SnapshotMetadata): void {
    if (this.#snapshot !== null && snapshot.index <= this.#snapshot.index) return;
    this.#snapshot = snapshot;
    const first = this.#entries[0];
    if (first === undefined) return;
    if (first.index > snapshot.index) {
      if (first.term < snapshot.term) this.#entries = [];
      return;
    }
    const at = this.#entries[snapshot.index - first.index];
    this.#entries = at?.term === snapshot.term ? this.#entries.slice(snapshot.index - first.index + 1) : [];
  }

  #replayEntry(entry: Entry): string | null {
    const first = this.#entries[0];
    if (first === undefined || entry.index <= first.index) this.#entries = [entry];
    else {
      const position = entry.index - first.index;
      if (position > this.#entries.length) return 'a gap between entries';
      this.#entries.length = position;
      this.#entries.push(entry);
    }
    this.#segmentLastIndex = Math.max(this.#segmentLastIndex, entry.index);
    return null;
  }

  #corrupt(offset: number, reason: string): Corrupt {
    return { type: 'corrupt', sequence: this.#sequence, offset, reason };
  }
}
