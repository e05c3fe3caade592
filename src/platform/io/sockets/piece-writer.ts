/**
 * Writes large HTTP and gRPC replies to a stream in pieces of 256 KiB, each after the previous one was flushed. That
 * lets the server tell a slow client from one that reads nothing, and keeps TLS from encrypting a whole reply in one
 * turn of the event loop.
 */
import type { Writable } from 'node:stream';

const pieceBytes = 256 * 1024;

type Target = Pick<Writable, 'write'> & { end(): unknown };

interface Write {
  rest: Uint8Array;
  readonly done: (() => void) | undefined;
}

export class PieceWriter {
  readonly #target: Target;
  readonly #progressed: () => void;
  /** The first one is being written. */
  #queue: Write[] = [];
  #afterLast: (() => void) | null = null;

  /** `progressed` is called each time the client has taken a piece. */
  constructor(target: Target, progressed: () => void) {
    this.#target = target;
    this.#progressed = progressed;
  }

  /** Calls `done` when the client has taken the bytes, and never if the connection fails. */
  write(bytes: Uint8Array, done?: () => void): void {
    if (this.#afterLast !== null) return;
    if (this.#queue.length === 0 && bytes.length <= pieceBytes) this.#target.write(bytes, (error) => error || done?.());
    else if (this.#queue.push({ rest: bytes, done }) === 1) this.#writeNext();
  }

  /** Ends the target after the waiting writes, or calls `end` in place of that. */
  end(end: () => void = () => this.#target.end()): void {
    if (this.#afterLast !== null) return;
    this.#afterLast = end;
    if (this.#queue.length === 0) end();
  }

  /** Drops the waiting writes, because the target is closed. */
  discard(): void {
    this.#queue = [];
    this.#afterLast ??= () => {};
  }

  #writeNext(): void {
    const [write] = this.#queue;
    if (write === undefined) return this.#afterLast?.();
    // A view would keep the whole reply in memory for as long as the connection is stuck.
    const piece = Buffer.from(write.rest.subarray(0, pieceBytes));
    write.rest = write.rest.subarray(pieceBytes);
    this.#target.write(piece, (error) => {
      if (error || this.#queue[0] !== write) return;
      const isWhole = write.rest.length === 0;
      this.#progressed();
      if (isWhole) this.#queue.shift();
      this.#writeNext();
      if (isWhole) write.done?.();
    });
  }
}
