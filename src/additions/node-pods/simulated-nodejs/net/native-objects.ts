/**
 * Tracks the native objects that the program of a pod creates in a simulation and that Node.js never garbage-collects,
 * so that they can be released. Otherwise each of them would keep its whole simulation in memory.
 */
import type { Http2StreamHandle, HttpParser } from '../../../../platform/nodejs/internals.ts';

export class NativeObjects {
  /** Takes the place of the thread's pool. */
  readonly freeParsers: HttpParser[] = [];
  readonly #parsers: HttpParser[] = [];
  /** A closed stream is collected as usual. */
  readonly #streams: WeakRef<Http2StreamHandle>[] = [];

  addParser(parser: HttpParser): HttpParser {
    this.#parsers.push(parser);
    return parser;
  }

  addStream(stream: Http2StreamHandle): void {
    this.#streams.push(new WeakRef(stream));
  }

  /** Must not be called from a callback of one of the objects. */
  release(): void {
    const free = new Set(this.freeParsers.splice(0));
    for (const parser of this.#parsers) {
      // A free parser still points to its last server's list of connections, whose memory can be gone.
      if (!free.has(parser)) parser.remove();
      if (parser.socket !== null) parser.socket.parser = null;
    }
    // `remove` reads the other parsers of the list, so none is closed earlier.
    for (const parser of this.#parsers.splice(0)) parser.close();
    for (const reference of this.#streams.splice(0)) {
      const stream = reference.deref();
      // A cancelled write can still make Node.js reset the stream, which aborts the real process once it is destroyed.
      if (stream !== undefined) Object.assign(stream, { rstStream() {} }).destroy();
    }
  }
}
