/**
 * Reads a store replica's folder before the replica starts: the segments of its write-ahead log, then the snapshot that
 * they name. Only then are files changed. This is one flow that sends commands to the disk port one after another.
 * src/store/replica interprets the contents.
 */

import { assert, must } from '../../src/base/assert.ts';
import { mark } from '../../src/base/marks.ts';
import type { StoreArgs } from '../../src/cluster/actor-args/store.ts';
import type { DiskCommand, DiskEvent } from '../../src/runtime/ports/disk-port.ts';
import {
  type DirectoryContents,
  damagedFile,
  readDirectory,
  segmentFile,
  snapshotFile,
  tornFile,
} from '../../src/store/replica/disk-plan.ts';
import { type Repair, type ReplayedLog, replayLog, type SegmentFile } from '../../src/store/replica/log-replay.ts';
import { salvageLog } from '../../src/store/replica/log-salvage.ts';
import {
  decideStart,
  olderCopyReason,
  type Refusal,
  type Remains,
  type ReplicaStart,
} from '../../src/store/replica/replica-start.ts';
import {
  decodeSegmentLengths,
  isRolledBack,
  type SegmentLengths,
  segmentLengthsFile,
  watermarkFile,
} from '../../src/store/replica/segment-lengths.ts';
import { importState, type StateImport } from '../../src/store/replica/state-snapshot.ts';

/** The part that was removed from the log, and the file that contains it. */
export type Cut = { readonly file: string; readonly keptAs: string } & (
  | {
      /** The end of a write that a crash has interrupted. None of it had been acknowledged. */
      readonly damage: null;
      readonly bytes: number;
    }
  /** `keptAs` is the unchanged first segment. The other segments are beside it. */
  | ({ readonly damage: string } & Remains)
);

/** `reading`: wait for the event of this command. `refused`: the replica must not start. */
export type ReplayStep =
  | { readonly type: 'reading'; readonly command: DiskCommand }
  | { readonly type: 'ready'; readonly start: ReplicaStart; readonly cut: Cut | null }
  | Refusal;

type ReplayEnd = Exclude<ReplayStep, { readonly type: 'reading' }>;
type Steps<Result> = Generator<DiskCommand, Result, DiskEvent>;

export class Replay {
  readonly #steps: Steps<ReplayEnd>;
  /** The number of bytes that have been read. */
  readBytes = 0;
  /** Whether the last command may fail. */
  #isOptional = false;

  constructor(args: StoreArgs) {
    this.#steps = replay(args);
  }

  begin(): ReplayStep {
    return this.#stepOf(this.#steps.next());
  }

  /** Handles the event of the last command. */
  take(event: DiskEvent): ReplayStep {
    if (event.type === 'read') this.readBytes += event.bytes?.length ?? 0;
    if (event.type !== 'failed' || this.#isOptional) return this.#stepOf(this.#steps.next(event));
    return refused(null, `the log cannot be read: ${event.message}`);
  }

  #stepOf({ done, value }: IteratorResult<DiskCommand, ReplayEnd>): ReplayStep {
    if (done === true) return value;
    this.#isOptional = value.type === 'replace' && value.isOptional;
    return { type: 'reading', command: value };
  }
}

function* replay(args: StoreArgs): Steps<ReplayEnd> {
  const { clusterId, id, intent, isDurable } = args;
  const listed = yield { type: 'list', id: 0 };
  assert(listed.type === 'listed', 'a list is answered with one', { type: listed.type });
  const folder = readDirectory(listed.files);
  const files: SegmentFile[] = [];
  for (const { file, sequence } of folder.segments)
    files.push({ sequence, bytes: (yield* read(file)) ?? new Uint8Array() });
  const lengths = decodeSegmentLengths(yield* read(segmentLengthsFile));
  const decision = decideStart(replayLog({ clusterId, replica: id }, files, lengths), intent);
  if (decision.type === 'found' || decision.type === 'join') return { type: 'ready', start: decision, cut: null };
  const start = decision.type === 'refused' ? decision : yield* withState(decision.log, decision.needsFile);
  if (start.type === 'refused') return yield* salvage(args, start, { folder, files, lengths });
  const { log } = start;
  if (isDurable && isRolledBack(log.segments, decodeSegmentLengths(yield* read(watermarkFile(id))))) {
    return refused(null, olderCopyReason);
  }
  // Everything has been read and decided. No file has been changed before.
  const { repair } = log;
  const cut = repair === null ? null : yield* cutTornEnd(repair, files);
  if (isDurable) yield* renew(log, lengths);
  // A crash may have left snapshots that the log does not name, because they are too new or too old.
  const others = folder.snapshots.map(({ file }) => file).filter((file) => file !== snapshotFile(log.snapshot));
  for (const file of [...folder.needless, ...others]) yield { type: 'delete', id: 0, file };
  return { type: 'ready', start, cut };
}

type Replayed = ReplicaStart & { readonly type: 'replayed' };

/** Adds the state at the beginning of the log. */
function* withState(log: ReplayedLog, needsFile: boolean): Steps<Replayed | Refusal> {
  if (!needsFile) return { type: 'replayed', log, state: null };
  const file = snapshotFile(log.snapshot);
  const bytes = yield* read(file);
  if (bytes === null) return refused(file, 'the snapshot that the log names is lost');
  const state = importState(log.snapshot, [bytes]);
  return state === null ? refused(file, 'the snapshot is damaged') : { type: 'replayed', log, state };
}

interface Contents {
  readonly folder: DirectoryContents;
  readonly files: readonly SegmentFile[];
  readonly lengths: SegmentLengths;
}

/**
 * Starts a single replica with the intact part of its log if the user has accepted the loss. Otherwise, the refusal
 * contains the size of this part.
 */
function* salvage(
  { clusterId, id, peers, cutsDamage = false }: StoreArgs,
  refusal: Refusal,
  { folder, files, lengths }: Contents,
): Steps<ReplayEnd> {
  // The other replicas have the data that this one has lost.
  if (peers.length > 1) return refusal;
  const states: StateImport[] = [];
  for (const { file, index, term } of folder.snapshots) {
    const bytes = yield* read(file);
    const state = bytes === null ? null : importState({ index, term }, [bytes]);
    if (state !== null) states.push(state);
  }
  const snapshots = states.map((state) => must(state.verify(), 'an imported state is whole'));
  const sequences = [...files.map(({ sequence }) => sequence), ...lengths.keys()];
  const sequence = Math.max(0, ...sequences, ...states.map((state) => state.lastSessionOf(id))) + 1;
  const salvaged = salvageLog({ owner: { clusterId, replica: id }, files, snapshots, sequence });
  if (salvaged === null) return refusal;
  const { log, segment, keptIndex, lostEntries } = salvaged;
  if (!cutsDamage) return { ...refusal, remains: { keptIndex, lostEntries } };
  for (const file of files) yield* replace(damagedFile(file.sequence), file.bytes);
  yield* replace(segmentFile(segment.sequence), segment.bytes);
  // Delete the oldest segment first. If a crash interrupts this, the next start finds no new gaps.
  for (const { file } of folder.segments) yield { type: 'delete', id: 0, file };
  for (const file of [segmentLengthsFile, watermarkFile(id)]) yield { type: 'delete', id: 0, file };
  const state = states.find((one) => one.verify()?.index === log.snapshot.index) ?? null;
  const damaged = refusal.file ?? segmentFile(1);
  const keptAs = damagedFile(files[0]?.sequence ?? 1);
  const cut: Cut = { file: damaged, keptAs, damage: refusal.reason, keptIndex, lostEntries };
  return { type: 'ready', start: { type: 'replayed', log, state }, cut };
}

function refused(file: string | null, reason: string): Refusal {
  return { type: 'refused', file, reason, remains: null };
}

function* read(file: string): Steps<Uint8Array | null> {
  const event = yield { type: 'read', id: 0, file };
  assert(event.type === 'read', 'a disk event out of turn', { type: event.type });
  return event.bytes;
}

function* replace(file: string, bytes: Uint8Array): Steps<void> {
  yield { type: 'replace', id: 0, file, chunks: [bytes], isOptional: false };
}

/**
 * Writes the end of the last segment again, although it is intact, because it may not be durable. If it was never
 * synced, or the last sync failed, it may only be in the page cache of the machine. A second sync would not repair
 * this. The recorded length covers the synced part. Earlier segments were synced before the next one was started.
 */
function* renew({ segments }: ReplayedLog, lengths: SegmentLengths): Steps<void> {
  const last = segments.at(-1);
  if (last === undefined) return;
  const from = Math.min(last.bytes, lengths.get(last.sequence) ?? 0);
  if (from < last.bytes) yield { type: 'renew', id: 0, file: segmentFile(last.sequence), from };
}

/** Removes an incomplete write from the end of the last segment. Keeps a copy of it if there is enough space. */
function* cutTornEnd({ sequence, bytes }: Repair, files: readonly SegmentFile[]): Steps<Cut> {
  const file = segmentFile(sequence);
  const segment = files.find((one) => one.sequence === sequence)?.bytes ?? new Uint8Array();
  mark('tornWriteCut');
  const keptAs = tornFile(sequence, bytes);
  yield { type: 'replace', id: 0, file: keptAs, chunks: [segment.subarray(bytes)], isOptional: true };
  yield { type: 'truncate', id: 0, file, bytes };
  return { file, bytes, keptAs, damage: null };
}
