/**
 * Records the length of each segment of the log in a separate file. If a segment is shorter than its recorded length or
 * missing, it has lost records. The log itself does not show this, because a log that was cut between two records looks
 * complete.
 *
 * The file is written after the counted records and never synced, so it costs nothing. After a crash of the machine it
 * may be old, torn or missing. Then less of the log is checked, but nothing is wrongly reported as lost.
 *
 * A second copy, the watermark, lies outside of the folder of the replica. It shows if the folder was replaced by an
 * older copy of itself, which agrees with its own lengths.
 *
 *   3 26213        segment and bytes
 *   4 812
 *   crc 9f3c21d0   of the lines before
 */
import { utf8, utf8Text } from '../../base/bytes.ts';
import { crc32c } from '../../base/hash.ts';
import { type ReplicaId } from '../raft/message.ts';

/** The recorded bytes by the sequence of a segment. */
export type SegmentLengths = ReadonlyMap<number, number>;

export const segmentLengthsFile = 'segment-lengths';

/** Returns the path of the watermark of a replica, relative to its folder. */
export function watermarkFile(replica: ReplicaId): string {
  return `../watermark.${replica}`;
}

export function encodeSegmentLengths(
  segments: readonly { readonly sequence: number; readonly bytes: number }[],
): Uint8Array {
  const lines = segments.map(({ sequence, bytes }) => `${sequence} ${bytes}\n`).join('');
  return utf8(`${lines}crc ${checksumOf(lines)}\n`);
}

/** Returns an empty map if the file is damaged or incomplete. */
export function decodeSegmentLengths(file: Uint8Array | null): SegmentLengths {
  const [, lines = '', checksum] = /^((?:\d+ \d+\n)*)crc ([0-9a-f]{8})\n$/.exec(utf8Text(file ?? utf8(''))) ?? [];
  if (checksum !== checksumOf(lines)) return new Map();
  return new Map(lines.split('\n').flatMap((line) => (line === '' ? [] : [pairOf(line)])));
}

/** Returns whether a log ends before the place that its watermark has recorded. */
export function isRolledBack(
  segments: readonly { readonly sequence: number; readonly bytes: number }[],
  watermark: SegmentLengths,
): boolean {
  const last = segments.at(-1) ?? { sequence: 0, bytes: 0 };
  return [...watermark].some(
    ([sequence, bytes]) => sequence > last.sequence || (sequence === last.sequence && bytes > last.bytes),
  );
}

function pairOf(line: string): readonly [number, number] {
  const [sequence, bytes] = line.split(' ');
  return [Number(sequence), Number(bytes)];
}

function checksumOf(lines: string): string {
  return crc32c(utf8(lines)).toString(16).padStart(8, '0');
}
