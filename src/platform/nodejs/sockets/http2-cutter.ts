/**
 * Splits the bytes that an HTTP/2 server receives, so that no piece contains both a HEADERS frame that opens a stream
 * and the payload of a later DATA frame.
 * This avoids a crash of Node.js (`onread->IsFunction()`, nodejs/node issue 38418). If a worker thread is terminated
 * between the two frames of one piece, the stream exists natively, but the JavaScript that attaches its reader can no
 * longer run, and delivering the data aborts the whole process. A terminated thread takes no further pieces, so data in
 * a separate piece is never delivered.
 */
import { assert } from '../../../base/assert.ts';

/** RFC 9113 §3.4: the client's first 24 bytes are no frame. */
const prefaceBytes = 24;
/** RFC 9113 §4.1: 3 bytes of length, then type, flags and 4 bytes of stream identifier. */
const headBytes = 9;
const typeAt = 3;
const dataType = 0;
const headersType = 1;
const continuationType = 9;

export class Http2Cutter {
  /** Bytes left of the preface or of a frame's payload. */
  #payloadLeft = prefaceBytes;
  /** Bytes read of the head of the next frame. */
  #headRead = 0;
  #payloadBytes = 0;
  /** The last frame opens a stream, or continues the headers that do. */
  #isOpening = false;

  /** Passes `chunk` to `take` in one or more pieces, in order. The pieces are views of it. */
  cut(chunk: Uint8Array, take: (piece: Uint8Array) => void): void {
    let from = 0;
    // Headers that began in an earlier chunk open their stream in this one.
    let opensStream = this.#isOpening && (this.#payloadLeft > 0 || this.#headRead > typeAt);
    for (let at = 0; at < chunk.length;) {
      if (this.#payloadLeft > 0) {
        const skipped = Math.min(this.#payloadLeft, chunk.length - at);
        this.#payloadLeft -= skipped;
        at += skipped;
        continue;
      }
      const type = this.#readHead(chunk[at] as number);
      at += 1;
      if (type === null) continue;
      this.#isOpening = type === headersType || type === continuationType;
      if (this.#isOpening) opensStream = true;
      if (type !== dataType || !opensStream) continue;
      // The length, which comes before the type, can be in the earlier piece. Only the position of the payload matters.
      take(chunk.subarray(from, at));
      from = at;
      opensStream = false;
    }
    assert(from <= chunk.length, 'pieces lie within the chunk', { from, length: chunk.length });
    if (from < chunk.length) take(from === 0 ? chunk : chunk.subarray(from));
  }

  /** Reads one byte of a frame's header. Returns the frame's type if the byte contains it, else null. */
  #readHead(byte: number): number | null {
    const at = this.#headRead;
    this.#headRead += 1;
    if (at < typeAt) this.#payloadBytes = this.#payloadBytes * 256 + byte;
    if (this.#headRead === headBytes) {
      this.#payloadLeft = this.#payloadBytes;
      this.#payloadBytes = 0;
      this.#headRead = 0;
    }
    return at === typeAt ? byte : null;
  }
}
