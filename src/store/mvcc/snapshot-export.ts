/**
 * Exports the whole state at one revision in chunks, while the keyspace continues to change. Versions never change, so
 * the history provides a consistent view. The export pins the history, which delays the release of compacted versions.
 * The caller must read all chunks or call `close`.
 */
import { assert } from '../../base/assert.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import type { Revision } from './key-value.ts';
import type { Keyspace } from './keyspace.ts';
import type { LeaseTable } from './lease-table.ts';
import { snapshotChunkBytesMax } from './limits.ts';
import { type SnapshotRecord, snapshotFormatVersion, writeRecord } from './snapshot-record.ts';
import { keyValueOf, type StoredVersion } from './stored-version.ts';

export class SnapshotExport {
  readonly revision: Revision;
  readonly #keyspace: Keyspace;
  readonly #floor: Revision;
  readonly #unpin: () => void;
  readonly #writer = new ByteWriter(snapshotChunkBytesMax * 2);
  #phase: 'base' | 'revisions' | 'done' = 'base';
  #nextKey = '';
  #nextRevision: Revision;
  #checksum = 0;
  /** The number of bytes that were already returned. */
  #taken = 0;
  #isClosed = false;

  constructor(keyspace: Keyspace, leases: LeaseTable) {
    this.#keyspace = keyspace;
    this.#floor = keyspace.compactRevision;
    this.revision = keyspace.revision;
    this.#nextRevision = keyspace.firstEventRevision;
    this.#unpin = keyspace.pin();
    this.#append({
      type: 'header',
      formatVersion: snapshotFormatVersion,
      floor: this.#floor,
      revision: this.revision,
    });
    for (const lease of leases.all()) this.#append({ type: 'lease', lease });
  }

  /** Returns the next chunk of at most 64 KiB, or null at the end. The caller owns the chunk. */
  next(): Uint8Array | null {
    while (this.#phase !== 'done' && this.#writer.length - this.#taken < snapshotChunkBytesMax) this.#advance();
    if (this.#writer.length === this.#taken) {
      this.close();
      return null;
    }
    const chunk = this.#writer.view(this.#taken).slice(0, snapshotChunkBytesMax);
    this.#taken += chunk.length;
    if (this.#writer.length - this.#taken < snapshotChunkBytesMax) this.#compactWriter();
    return chunk;
  }

  /** Releases the history. Further calls have no effect. */
  close(): void {
    this.#isClosed = true;
    this.#unpin();
  }

  #append(record: SnapshotRecord): void {
    this.#checksum = writeRecord(this.#writer, record, this.#checksum);
  }

  #advance(): void {
    assert(!this.#isClosed, 'an export holds its history while it is read', { revision: this.revision });
    if (this.#phase === 'base') {
      this.#writeBase();
      return;
    }
    if (this.#nextRevision <= this.revision) {
      const versions = this.#keyspace.heldVersionsAt(this.#nextRevision);
      this.#append({ type: 'revision', versions });
      this.#nextRevision = (this.#nextRevision + 1) as Revision;
      return;
    }
    this.#append({ type: 'end' });
    this.#phase = 'done';
  }

  /** Writes base versions until a chunk is full, and remembers the next key. */
  #writeBase(): void {
    let last: string | null = null;
    const visit = (stored: StoredVersion): boolean => {
      last = stored.key;
      if (stored.modRevision < this.#floor) this.#append({ type: 'base', keyValue: keyValueOf(stored) });
      return this.#writer.length - this.#taken < snapshotChunkBytesMax;
    };
    this.#keyspace.scanHeld({ start: this.#nextKey, end: null }, this.#floor, visit);
    const isFull = this.#writer.length - this.#taken >= snapshotChunkBytesMax;
    if (isFull && last !== null) this.#nextKey = `${last as string}\0`;
    else this.#phase = 'revisions';
  }

  #compactWriter(): void {
    assert(this.#taken <= this.#writer.length, 'handed out what was written');
    const rest = this.#writer.view(this.#taken).slice();
    this.#writer.clear();
    this.#writer.raw(rest);
    this.#taken = 0;
  }
}
