/** Finds the headers, data and resets in one direction of an HTTP/2 connection (RFC 9113), after its preface. */
import { HpackDecoder } from './hpack.ts';

export type Frame = { readonly stream: number } & (
  | { readonly type: 'headers'; readonly headers: ReadonlyMap<string, string> }
  | { readonly type: 'data'; readonly bytes: Buffer }
  | { readonly type: 'reset' }
);

export const connectionPreface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

const headBytes = 9;
const types = { data: 0, headers: 1, reset: 3, continuation: 9 } as const;
const flags = { endHeaders: 0x4, padded: 0x8, priority: 0x20 } as const;
const priorityBytes = 5;

/** Returns whether the first bytes of a client are those of HTTP/2. It needs three of them. */
export function startsHttp2(first: Buffer): boolean {
  return first.toString('latin1', 0, 3) === 'PRI';
}

export class FrameReader {
  readonly #decoder = new HpackDecoder();
  /** The parts of a header block that is not complete yet. */
  readonly #block: Buffer[] = [];
  #rest: Buffer = Buffer.alloc(0);

  /** Returns the frames that these bytes complete. Throws RangeError for a malformed one. */
  take(bytes: Buffer): readonly Frame[] {
    const frames: Frame[] = [];
    let rest = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    while (rest.length >= headBytes && rest.length >= headBytes + rest.readUIntBE(0, 3)) {
      const end = headBytes + rest.readUIntBE(0, 3);
      const frame = this.#read(rest.subarray(0, end));
      if (frame !== null) frames.push(frame);
      rest = rest.subarray(end);
    }
    this.#rest = rest;
    return frames;
  }

  #read(frame: Buffer): Frame | null {
    const type = frame.readUInt8(3);
    const has = (flag: number): boolean => (frame.readUInt8(4) & flag) !== 0;
    const stream = frame.readUInt32BE(5) & 0x7fff_ffff;
    if (type === types.reset) return { type: 'reset', stream };
    if (type !== types.data && type !== types.headers && type !== types.continuation) return null;
    const payload = has(flags.padded)
      ? frame.subarray(headBytes + 1, frame.length - frame.readUInt8(headBytes))
      : frame.subarray(headBytes);
    if (type === types.data) return { type: 'data', stream, bytes: payload };
    this.#block.push(payload.subarray(has(flags.priority) ? priorityBytes : 0));
    if (!has(flags.endHeaders)) return null;
    return { type: 'headers', stream, headers: new Map(this.#decoder.decode(Buffer.concat(this.#block.splice(0)))) };
  }
}
