/**
 * The whole state of a replica as a stream of chunks. The first chunk is the head (position in the log, members,
 * sessions) with its own checksum. The snapshot of the keyspace follows. The same bytes are written to disk and sent to
 * followers.
 */
import { assert, must } from '../../base/assert.ts';
import { ByteReader, readUint32 } from '../../base/byte-reader.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import { concatBytes, emptyBytes } from '../../base/bytes.ts';
import { crc32c } from '../../base/hash.ts';
import type { KeyValue } from '../mvcc/key-value.ts';
import type { Lease } from '../mvcc/lease-table.ts';
import { SnapshotExport } from '../mvcc/snapshot-export.ts';
import { SnapshotImport } from '../mvcc/snapshot-import.ts';
import { type SnapshotRecord, snapshotFormatVersion, writeRecord } from '../mvcc/snapshot-record.ts';
import type { ReplicaId, SnapshotMetadata } from '../raft/message.ts';
import type { ProposalNumber, Session } from './command.ts';
import type { SessionState, StateMachine } from './state-machine.ts';
import { readList } from './transaction-codec.ts';
import { readSnapshotMetadata, writeSnapshotMetadata } from './wal-record.ts';

const formatVersion = 1;
const headerBytes = 8;

/** Exports the current state. Later changes have no effect on it. Read all chunks, or call `close`. */
export class StateExport {
  readonly metadata: SnapshotMetadata;
  readonly #keyspace: SnapshotExport;
  #head: Uint8Array | null;

  constructor(machine: StateMachine, metadata: SnapshotMetadata) {
    assert(metadata.index > 0, 'a state has applied something');
    this.metadata = metadata;
    this.#head = encodeHead(metadata, machine.sessions());
    this.#keyspace = new SnapshotExport(machine.mvcc.keyspace, machine.mvcc.leases);
  }

  /** Returns the next chunk, or null at the end. The caller owns the chunk. */
  next(): Uint8Array | null {
    const head = this.#head;
    if (head === null) return this.#keyspace.next();
    this.#head = null;
    return head;
  }

  close(): void {
    this.#keyspace.close();
  }
}

/**
 * Returns a snapshot file for data from a backup or from disaster recovery. Its keys keep their revisions, and have no
 * history. `marker` is the only write of the revision after the last one.
 */
export function foreignState(
  metadata: SnapshotMetadata,
  { keyValues, leases }: { readonly keyValues: readonly KeyValue[]; readonly leases: readonly Lease[] },
  marker: KeyValue,
): readonly Uint8Array[] {
  const { modRevision: revision } = marker;
  const writer = new ByteWriter();
  let checksum = 0;
  const append = (record: SnapshotRecord): void => {
    checksum = writeRecord(writer, record, checksum);
  };
  append({ type: 'header', formatVersion: snapshotFormatVersion, floor: revision, revision });
  for (const lease of leases) append({ type: 'lease', lease });
  for (const keyValue of keyValues) append({ type: 'base', keyValue });
  append({ type: 'revision', versions: [marker] });
  append({ type: 'end' });
  return [encodeHead(metadata, []), writer.finish()];
}

/** Restores a state from its chunks. Nothing changes before `install`. */
export class StateImport {
  readonly #keyspace = new SnapshotImport();
  #pending: Uint8Array = emptyBytes;
  #head: Head | null = null;
  #isDamaged = false;

  /** Takes the next chunk. Chunks must come in order. */
  push(chunk: Uint8Array): void {
    if (this.#head !== null) {
      this.#keyspace.push(chunk);
      return;
    }
    const pending = this.#pending.length === 0 ? chunk : concatBytes([this.#pending, chunk]);
    this.#pending = pending;
    if (this.#isDamaged || pending.length < headerBytes) return;
    const end = headerBytes + readUint32(pending, 0);
    if (pending.length < end) return;
    this.#head = decodeHead(pending.subarray(headerBytes, end), readUint32(pending, 4));
    this.#isDamaged = this.#head === null;
    this.#keyspace.push(pending.subarray(end));
    this.#pending = emptyBytes;
  }

  /** Returns the position of a complete and valid state in the log, or null. */
  verify(): SnapshotMetadata | null {
    return this.#head !== null && this.#keyspace.verify() === null ? this.#head.metadata : null;
  }

  /** Returns the highest session of `replica` in the state, or 0. The state must be verified. */
  lastSessionOf(replica: ReplicaId): number {
    const { sessions } = must(this.#head, 'a verified state has a head');
    return Math.max(0, ...sessions.filter((state) => state.replica === replica).map(({ session }) => session));
  }

  /**
   * Replaces the state of `machine`. Its watchers continue in the new state. Call it once, and only for a verified
   * state.
   */
  install(machine: StateMachine): void {
    this.#keyspace.install(machine.mvcc);
    machine.restoreSessions(must(this.#head, 'an installed state has a head').sessions);
  }
}

/**
 * Reads the file of a snapshot in the log. Returns null if it is incomplete or damaged, or belongs to another snapshot.
 */
export function importState(
  { index, term }: Pick<SnapshotMetadata, 'index' | 'term'>,
  chunks: readonly Uint8Array[],
): StateImport | null {
  const state = new StateImport();
  for (const chunk of chunks) state.push(chunk);
  const metadata = state.verify();
  return metadata?.index === index && metadata.term === term ? state : null;
}

interface Head {
  readonly metadata: SnapshotMetadata;
  readonly sessions: readonly SessionState[];
}

function encodeHead(metadata: SnapshotMetadata, sessions: readonly SessionState[]): Uint8Array {
  const writer = new ByteWriter();
  writer.uint32(0);
  writer.uint32(0);
  writer.byte(formatVersion);
  writeSnapshotMetadata(writer, metadata);
  writer.varint(sessions.length);
  for (const state of sessions) {
    writer.varint(state.replica);
    writer.varint(state.session);
    writer.varint(state.lastNumber);
  }
  const payload = writer.view(headerBytes);
  writer.patchUint32(0, payload.length);
  writer.patchUint32(4, crc32c(payload));
  return writer.finish();
}

function decodeHead(payload: Uint8Array, checksum: number): Head | null {
  if (crc32c(payload) !== checksum) return null;
  const reader = new ByteReader(payload);
  if (reader.byte() !== formatVersion) return null;
  const metadata = readSnapshotMetadata(reader);
  const sessions = readList(reader, (): SessionState => {
    const replica = reader.varint() as ReplicaId;
    return { replica, session: reader.varint() as Session, lastNumber: reader.varint() as ProposalNumber };
  });
  return reader.isComplete ? { metadata, sessions } : null;
}
