/**
 * Encodes and decodes gRPC's length-prefixed messages: a compression flag byte, a 32-bit big-endian length, and the
 * payload. For example, the uncompressed payload `08 01` is sent as `00 00 00 00 02 08 01`.
 */

const prefixBytes = 5;

export function framed(message: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(prefixBytes + message.length);
  frame[0] = 0;
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, prefixBytes);
  return frame;
}

/** Returns the length of the message that begins with this chunk; Infinity if the chunk is too short to tell. */
export function announcedLength(chunk: Buffer): number {
  if (chunk.length < prefixBytes) return Number.POSITIVE_INFINITY;
  return chunk.readUInt32BE(1);
}

/** Cuts the data of a stream into messages. */
export class MessageReader {
  readonly #bytesMax: number;
  readonly #onMessage: (isCompressed: boolean, bytes: Buffer) => void;
  #chunks: Buffer[] = [];
  #length = 0;
  /** No message is complete before this many bytes have arrived. */
  #needed = prefixBytes;

  constructor(bytesMax: number, onMessage: (isCompressed: boolean, bytes: Buffer) => void) {
    this.#bytesMax = bytesMax;
    this.#onMessage = onMessage;
  }

  /** Returns the length of a message that is too long, as soon as its prefix has arrived. Otherwise returns null. */
  take(chunk: Buffer): number | null {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
    if (this.#length < this.#needed) return null;
    let rest = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    for (this.#needed = prefixBytes; rest.length >= prefixBytes; this.#needed = prefixBytes) {
      const length = rest.readUInt32BE(1);
      if (length > this.#bytesMax) return length;
      this.#needed += length;
      if (rest.length < this.#needed) break;
      this.#onMessage(rest[0] !== 0, rest.subarray(prefixBytes, this.#needed));
      rest = rest.subarray(this.#needed);
    }
    this.#chunks = rest.length === 0 ? [] : [rest];
    this.#length = rest.length;
    return null;
  }
}
