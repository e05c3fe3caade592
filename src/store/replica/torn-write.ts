/**
 * Distinguishes a torn write, which a crash cut off, from damage. Both leave a bad record in the last segment. A torn
 * write was never acknowledged, so it can be cut off. A damaged record and the records after it may have been
 * acknowledged.
 *
 * After a crash, the file ends within the record. Or the file is longer, but has zeros from the start of a sector on,
 * where blocks were never written. Files grow as they are written, so there is no valid record after such a hole. It is
 * damage in each of these cases: a valid record follows the bad one; the record is complete but has a wrong byte; the
 * record lies within the recorded length (segment-lengths.ts). In doubt it counts as damage. The replica must then join
 * as a new member, which takes time but loses nothing.
 *
 * Follows etcd server/storage/wal decoder.go isTornEntry. Difference: etcd does not search for valid records after the
 * bad one.
 */
import { assert } from '../../base/assert.ts';
import { readUint32 } from '../../base/byte-reader.ts';
import { writeUint32 } from '../../base/byte-writer.ts';
import { readWalRecord, recordHeaderBytes, recordTypesMax, walChecksum } from './wal-record.ts';

/** The size of a disk sector. A sector is written completely or not at all. */
const sectorBytes = 512;
/**
 * The limit of the search for valid records, in bytes under checksums. A segment may contain data that looks like
 * records everywhere.
 */
const scanBytesMax = 512 * 1024 * 1024;

/**
 * Returns the reason why the bad record at `offset` is damage, or null if it is a torn write. `previous` is the
 * checksum of the record before it. The segment was completely written at least up to `knownBytes`.
 */
export function damageAt(segment: Uint8Array, offset: number, previous: number, knownBytes: number): string | null {
  assert(offset < segment.length, 'a bad record has bytes', { offset, length: segment.length });
  if (offset < knownBytes) return `it was completely written, because the file had ${knownBytes} bytes before`;
  const behind = wholeRecordBehind(segment, offset, previous);
  if (behind !== null) return `valid records follow at byte ${behind.at}`;
  const rest = segment.length - offset;
  if (rest < recordHeaderBytes) return null;
  if (recordEnd(segment, offset) > segment.length) {
    return isWholeButForItsLength(segment, offset, previous) ? 'its length is wrong' : null;
  }
  return hasUnwrittenSector(segment, offset) ? null : 'it is complete, but its checksum is wrong';
}

function recordEnd(segment: Uint8Array, offset: number): number {
  return offset + recordHeaderBytes + readUint32(segment, offset);
}

/** `previous` is the checksum that the record at `at` continues, or null if the search was given up there. */
export interface RecordBehind {
  readonly at: number;
  readonly previous: number | null;
}

/**
 * Returns the position of a valid record after the bad one at `offset`, or null. The record must continue one before
 * it.
 */
export function wholeRecordBehind(segment: Uint8Array, offset: number, previous: number): RecordBehind | null {
  const continued = checksumsOfBad(segment, offset, previous);
  let scannedBytes = 0;
  const isWhole = (at: number, checksum: number): boolean => {
    scannedBytes += recordEnd(segment, at) - at;
    return readWalRecord(segment, at, checksum).type === 'record';
  };
  for (let at = offset + 1; at + recordHeaderBytes <= segment.length; at += 1) {
    if (!mayBeRecord(segment, at)) continue;
    // A crash does not leave this much data that looks like records.
    if (scannedBytes > scanBytesMax) return { at, previous: null };
    const known = continued.find((checksum) => isWhole(at, checksum));
    if (known !== undefined) return { at, previous: known };
    const next = recordEnd(segment, at);
    const own = readUint32(segment, at + 5);
    if (mayBeRecord(segment, next) && isWhole(next, own)) return { at: next, previous: own };
  }
  return null;
}

/**
 * Returns the checksums that a record after the bad one can continue: the stored checksum of the bad record, and the
 * computed one.
 */
function checksumsOfBad(segment: Uint8Array, offset: number, previous: number): readonly number[] {
  if (segment.length - offset < recordHeaderBytes) return [];
  const end = recordEnd(segment, offset);
  const own = readUint32(segment, offset + 5);
  return end > segment.length ? [own] : [own, walChecksum(segment.subarray(offset, end), previous)];
}

function mayBeRecord(segment: Uint8Array, at: number): boolean {
  if (at + recordHeaderBytes > segment.length) return false;
  const type = segment[at + 4] as number;
  return type >= 1 && type <= recordTypesMax && recordEnd(segment, at) <= segment.length;
}

function isWholeButForItsLength(segment: Uint8Array, offset: number, previous: number): boolean {
  const record = segment.slice(offset);
  writeUint32(record, 0, record.length - recordHeaderBytes);
  return readWalRecord(record, 0, previous).type === 'record';
}

/** Returns whether a sector after `offset` contains only zeros. */
function hasUnwrittenSector(segment: Uint8Array, offset: number): boolean {
  for (let start = offset; start < segment.length;) {
    const end = Math.min(segment.length, start - (start % sectorBytes) + sectorBytes);
    if (segment.subarray(start, end).every((byte) => byte === 0)) return true;
    start = end;
  }
  return false;
}
