/**
 * Frames UDP datagrams as HTTP capsules, so that they can be tunneled over a byte stream. A capsule has a type, a
 * length and a value. A datagram has type 0, and its value begins with context ID 0, so the payload `hi` becomes
 * `00 03 00 68 69`. Other types and contexts are ignored. Types and lengths are QUIC varints.
 * Models RFC 9297 section 3.2 and RFC 9298 section 5. For varints see RFC 9000 section 16.
 */
import { concatBytes } from '../../base/bytes.ts';

/** The longest datagram of UDP, with its context. */
const valueBytesMax = 65_528;
const datagramType = 0;
const context = 0;

export function datagramCapsule(datagram: Uint8Array): Uint8Array {
  const length = datagram.length + 1;
  // Lengths take one, two or four bytes, and the first two bits say how many.
  const head =
    length < 64
      ? [length]
      : length < 16_384
        ? [0x40 | (length >> 8), length & 255]
        : [0x80, length >> 16, (length >> 8) & 255, length & 255];
  return concatBytes([Uint8Array.of(datagramType, ...head, context), datagram]);
}

interface Read {
  readonly value: number;
  readonly end: number;
}

export class CapsuleReader {
  #rest: Uint8Array = new Uint8Array(0);

  /** Returns the datagrams that are complete now; null if the stream is not one of such capsules. */
  read(bytes: Uint8Array): readonly Uint8Array[] | null {
    const all = this.#rest.length === 0 ? bytes : concatBytes([this.#rest, bytes]);
    const datagrams: Uint8Array[] = [];
    let at = 0;
    for (;;) {
      const type = readNumber(all, at);
      const length = type === null ? null : readNumber(all, type.end);
      if (type === null || length === null) break;
      if (length.value > valueBytesMax) return null;
      const end = length.end + length.value;
      if (end > all.length) break;
      const isDatagram = type.value === datagramType && length.value > 0 && all[length.end] === context;
      if (isDatagram) datagrams.push(all.subarray(length.end + 1, end));
      at = end;
    }
    this.#rest = all.slice(at);
    return datagrams;
  }
}

/** Returns null if the number is not complete. */
function readNumber(bytes: Uint8Array, at: number): Read | null {
  const first = bytes[at];
  if (first === undefined) return null;
  const end = at + 2 ** (first >> 6);
  if (end > bytes.length) return null;
  let value = first & 63;
  for (let index = at + 1; index < end; index += 1) value = value * 256 + (bytes[index] ?? 0);
  return { value, end };
}
