/**
 * Goal: a log survives any incomplete write at its end, and damaged data is never accepted. Method: random histories
 * are written through DiskPlan. The files are cut at every byte, or every byte is changed. The recovered log is
 * compared with the history up to that position.
 */
import { expect, test } from 'vitest';
import { concatBytes } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import { membershipOf } from '../../../src/store/raft/membership.ts';
import type { Entry, HardState, LogIndex, ReplicaId, SnapshotMetadata, Term } from '../../../src/store/raft/message.ts';
import { DiskPlan, type DiskWrite, readDirectory } from '../../../src/store/replica/disk-plan.ts';
import { type ReplayOutcome, replayLog, type SegmentFile } from '../../../src/store/replica/log-replay.ts';
import { salvageLog } from '../../../src/store/replica/log-salvage.ts';
import { decideStart } from '../../../src/store/replica/replica-start.ts';
import type { SegmentLengths } from '../../../src/store/replica/segment-lengths.ts';

const replica = 1 as ReplicaId;
const owner = { clusterId: 'cluster', replica };
const membership = membershipOf([replica]);

interface State {
  readonly term: number;
  readonly snapshotIndex: number;
  readonly entries: readonly string[];
}

/** Writes a random history, and remembers the state after every write and where in its segment that write ends. */
class Writer {
  readonly files = new Map<string, Uint8Array>();
  readonly marks: { readonly file: string; readonly bytes: number; readonly state: State }[] = [];
  readonly #plan: DiskPlan;
  #entries: Entry[] = [];
  #snapshot: SnapshotMetadata = { index: 1 as LogIndex, term: 1 as Term, membership };
  #hardState: HardState = { term: 1 as Term, votedFor: 0 as ReplicaId, commit: 1 as LogIndex };

  constructor(segmentBytesMax: number) {
    this.#plan = new DiskPlan({
      ...owner,
      segments: [],
      snapshot: this.#snapshot,
      hardState: this.#hardState,
      segmentBytesMax,
      snapshotEveryEntries: 1000,
      snapshotEveryBytes: 1e9,
    });
    this.#carryOut(this.#plan.start());
  }

  get snapshot(): SnapshotMetadata {
    return this.#snapshot;
  }

  step(random: Random): void {
    const last = this.#entries[this.#entries.length - 1]?.index ?? this.#snapshot.index;
    const commit = this.#hardState.commit;
    if (random.chance(0.15) && last > this.#snapshot.index + 1) {
      const index = random.integer(this.#snapshot.index + 1, last) as LogIndex;
      const { term } = this.#entries.find((entry) => entry.index === index) as Entry;
      this.#snapshot = { index, term, membership };
      this.#hardState = { ...this.#hardState, commit: Math.max(commit, index) as LogIndex };
      this.#entries = this.#entries.filter((entry) => entry.index > index);
      this.#carryOut(this.#plan.markSnapshot(this.#snapshot));
      for (const file of this.#plan.takeObsolete(this.#snapshot)) this.files.delete(file);
      return;
    }
    const first = random.chance(0.2) ? random.integer(Math.min(commit, last) + 1, last + 1) : last + 1;
    // The leader of a term writes each index once.
    const term = (this.#hardState.term + (first <= last || random.chance(0.3) ? 1 : 0)) as Term;
    const entries = Array.from({ length: random.integer(0, 3) }, (_, offset): Entry => {
      const data = new Uint8Array(random.integer(0, 9)).fill(random.integer(0, 255));
      return { term, index: (first + offset) as LogIndex, type: random.pick(['command', 'membership']), data };
    });
    if (entries.length > 0) this.#entries = [...this.#entries.filter((entry) => entry.index < first), ...entries];
    const drawn = random.integer(0, 3) as ReplicaId;
    const { term: termBefore, votedFor } = this.#hardState;
    this.#hardState = { term, votedFor: term === termBefore && votedFor !== 0 ? votedFor : drawn, commit };
    this.#carryOut(this.#plan.persist(this.#hardState, entries));
  }

  segments(): SegmentFile[] {
    const { segments } = readDirectory([...this.files.keys()]);
    return segments.map(({ file, sequence }) => ({ sequence, bytes: this.files.get(file) as Uint8Array }));
  }

  #carryOut(writes: readonly DiskWrite[]): void {
    for (const write of writes) {
      if (write.type === 'replace') continue;
      const before = write.type === 'append' ? (this.files.get(write.file) as Uint8Array) : new Uint8Array();
      this.files.set(write.file, concatBytes([before, write.bytes]));
    }
    const { file } = writes[writes.length - 1] as DiskWrite;
    const state = {
      term: this.#hardState.term,
      snapshotIndex: this.#snapshot.index,
      entries: this.#entries.map(describe),
    };
    this.marks.push({ file, bytes: (this.files.get(file) as Uint8Array).length, state });
  }
}

function describe(entry: Entry): string {
  return `${entry.index}@${entry.term} ${entry.type} ${entry.data.join()}`;
}

function stateOf(recovery: ReplayOutcome): State {
  if (recovery.type !== 'replayed') throw new Error(JSON.stringify(recovery));
  const { hardState, snapshot, entries } = recovery;
  return { term: hardState.term, snapshotIndex: snapshot.index, entries: entries.map(describe) };
}

function write(seed: number, segmentBytesMax: number, steps = 12): Writer {
  const random = new Random(seed, 'log');
  const writer = new Writer(segmentBytesMax);
  for (let step = 0; step < steps; step += 1) writer.step(random);
  return writer;
}

/** The files with the last one replaced by `bytes`. */
function withLast(files: readonly SegmentFile[], bytes: Uint8Array): SegmentFile[] {
  const last = files[files.length - 1] as SegmentFile;
  return [...files.slice(0, -1), { sequence: last.sequence, bytes }];
}

test('an intact log replays as written, across segments and snapshots', () => {
  for (let seed = 1; seed <= 200; seed += 1) {
    const writer = write(seed, 150, 40);
    expect(stateOf(replayLog(owner, writer.segments()))).toEqual(writer.marks[writer.marks.length - 1]?.state);
  }
});

test('a log cut at any byte of its last segment holds everything that was written whole before the cut', () => {
  for (let seed = 1; seed <= 12; seed += 1) {
    const writer = write(seed, seed % 2 === 0 ? 400 : 1e6);
    const files = writer.segments();
    const last = files[files.length - 1] as SegmentFile;
    const marks = writer.marks.filter(({ file }) => file.includes(String(last.sequence).padStart(10, '0')));
    for (let cut = 0; cut <= last.bytes.length; cut += 1) {
      const recovery = replayLog(owner, withLast(files, last.bytes.subarray(0, cut)));
      const whole = marks.filter(({ bytes }) => bytes <= cut);
      const mark = whole[whole.length - 1];
      if (mark === undefined) continue;
      const state = stateOf(recovery);
      expect(state.term).toBeGreaterThanOrEqual(mark.state.term);
      if (mark.bytes === cut) expect(state).toEqual(mark.state);
      const next = marks[whole.length]?.state;
      const known = new Set([...mark.state.entries, ...(next?.entries ?? [])]);
      expect(state.entries.filter((entry) => !known.has(entry))).toEqual([]);
      if (next === undefined) expect(state).toEqual(mark.state);
    }
  }
});

/** The files with one byte of one of them changed. */
function withChanged(files: readonly SegmentFile[], index: number, at: number, mask: number): SegmentFile[] {
  const { sequence, bytes } = files[index] as SegmentFile;
  const changed = bytes.slice();
  changed[at] = (changed[at] as number) ^ mask;
  return files.with(index, { sequence, bytes: changed });
}

function lengthsOf(files: readonly SegmentFile[]): SegmentLengths {
  return new Map(files.map(({ sequence, bytes }) => [sequence, bytes.length]));
}

test('a log with a changed byte is refused wherever the byte stands, also within its last record', () => {
  for (let seed = 1; seed <= 6; seed += 1) {
    const files = write(seed, 300).segments();
    for (const [index, file] of files.entries()) {
      for (let at = 0; at < file.bytes.length; at += 1) {
        for (const mask of [1 << (at % 8), 0xff]) {
          expect(replayLog(owner, withChanged(files, index, at, mask)).type, `seed ${seed}, byte ${at}`).toBe(
            'corrupt',
          );
        }
      }
    }
  }
});

test('a log of known length that is cut anywhere is refused, and between two records too', () => {
  for (let seed = 1; seed <= 6; seed += 1) {
    const files = write(seed, 300).segments();
    const lengths = lengthsOf(files);
    expect(stateOf(replayLog(owner, files, lengths))).toEqual(stateOf(replayLog(owner, files)));
    for (const [index, { sequence, bytes }] of files.entries()) {
      for (let cut = 0; cut < bytes.length; cut += 1) {
        const short = files.with(index, { sequence, bytes: bytes.subarray(0, cut) });
        expect(replayLog(owner, short, lengths).type, `seed ${seed}, cut at ${cut}`).toBe('corrupt');
      }
    }
    expect(replayLog(owner, files.slice(0, -1), lengths).type).toBe(files.length === 1 ? 'empty' : 'corrupt');
  }
});

test('a write whose sectors never reached the disk is a torn end, as long as nothing whole follows', () => {
  const writer = write(4, 1e6, 60);
  const [file] = writer.segments() as [SegmentFile];
  const { length } = file.bytes;
  expect(length).toBeGreaterThan(1_024);
  for (let size = 513; size <= length; size += 1) {
    const bytes = file.bytes.slice(0, size).fill(0, size - (size % 512 || 512));
    const recovery = replayLog(owner, [{ sequence: 1, bytes }]);
    const whole = writer.marks.filter((mark) => mark.bytes <= size - (size % 512 || 512));
    expect(recovery).toMatchObject({ type: 'replayed', repair: expect.anything() });
    if (recovery.type === 'replayed') expect(recovery.repair?.bytes).toBeGreaterThanOrEqual(whole.at(-1)?.bytes ?? 0);
  }
  const hole = file.bytes.slice().fill(0, 512, 1_024);
  expect(replayLog(owner, [{ sequence: 1, bytes: hole }]).type).toBe('corrupt');
});

/** Tells whether the log, as far as it reaches, is as it was at one moment of its history. */
function wasOnceSo({ snapshotIndex, entries }: State, marks: readonly { readonly state: State }[]): boolean {
  const indexOf = (entry: string): number => Number(entry.split('@')[0]);
  return marks.some(({ state }) => {
    const base = Math.max(snapshotIndex, state.snapshotIndex);
    const [kept, then] = [entries, state.entries].map((list) => list.filter((entry) => indexOf(entry) > base));
    return kept?.every((entry, index) => entry === then?.[index]);
  });
}

test('accepting data loss recovers all readable entries and invents none', () => {
  let losses = 0;
  let total = 0;
  for (let seed = 1; seed <= 8; seed += 1) {
    const writer = write(seed, 300, 20);
    const files = writer.segments();
    const whole = stateOf(replayLog(owner, files));
    const snapshots = [writer.snapshot];
    for (const [index, { bytes }] of files.entries()) {
      for (let at = 0; at < bytes.length; at += 1) {
        const damaged = withChanged(files, index, at, 0x55);
        const salvage = salvageLog({ owner, files: damaged, snapshots, sequence: 100 });
        if (salvage === null) throw new Error(`nothing is kept, seed ${seed}, byte ${at}`);
        const kept = stateOf(salvage.log);
        expect(wasOnceSo(kept, writer.marks), `seed ${seed}, segment ${index}, byte ${at}`).toBe(true);
        expect(kept.snapshotIndex).toBe(writer.snapshot.index);
        expect(stateOf(replayLog(owner, [salvage.segment]))).toEqual(kept);
        total += 1;
        if (kept.entries.join() !== whole.entries.join()) losses += 1;
      }
    }
  }
  expect(losses).toBeGreaterThan(0);
  // Terms change often here, and where one does, nobody can tell whether the damage holds an entry.
  expect(losses / total).toBeLessThan(0.6);
});

test('a segment of another cluster, another replica or another place is corruption', () => {
  const writer = write(3, 1e6);
  const files = writer.segments();
  expect(replayLog({ ...owner, clusterId: 'other' }, files).type).toBe('corrupt');
  expect(replayLog({ ...owner, replica: 2 as ReplicaId }, files).type).toBe('corrupt');
  expect(replayLog(owner, [{ sequence: 7, bytes: (files[0] as SegmentFile).bytes }]).type).toBe('corrupt');
});

test('a missing segment is corruption', () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const files = write(seed, 120).segments();
    if (files.length < 3) continue;
    expect(replayLog(owner, [files[0] as SegmentFile, ...files.slice(2)]).type).toBe('corrupt');
  }
});

test('a lost or corrupt log is refused, a new replica starts empty, and an existing log is used', () => {
  const found = { type: 'found', membership } as const;
  expect(decideStart(replayLog(owner, []), { type: 'resume' }).type).toBe('refused');
  expect(decideStart(replayLog(owner, []), found).type).toBe('found');
  const files = write(5, 1e6).segments();
  expect(decideStart(replayLog(owner, files), found).type).toBe('replay');
  expect(decideStart(replayLog({ ...owner, clusterId: 'x' }, files), { type: 'resume' }).type).toBe('refused');
});
