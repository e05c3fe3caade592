/**
 * The standard input and output of a `worker` container's program (`container.stdin`, `stdout` and `stderr`). The bytes
 * travel as messages between the container's thread and that of its node.
 */
import { outputWindowBytes } from '../../../kubernetes/ports/programs-port.ts';

const chunkBytesMax = 64 * 1024;
const waitMs = 1_000;

/**
 * Output of the program. `write` returns when the bytes are sent. If too many bytes have not been processed yet, it
 * blocks the thread.
 */
export class Output {
  readonly isTTY: boolean;
  columns = 80;
  rows = 24;
  readonly #post: (bytes: Uint8Array) => void;
  /** The number of bytes that are sent but not processed. The memory is shared with the node's thread. */
  readonly #underWay: Int32Array;

  constructor(post: (bytes: Uint8Array) => void, underWay: Int32Array, isTTY: boolean) {
    this.#post = post;
    this.#underWay = underWay;
    this.isTTY = isTTY;
  }

  write(chunk: string | Uint8Array): void {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
    for (let start = 0; start < bytes.length; start += chunkBytesMax) {
      const part = bytes.slice(start, start + chunkBytesMax);
      for (;;) {
        const underWay = Atomics.load(this.#underWay, 0);
        if (underWay < outputWindowBytes) break;
        Atomics.wait(this.#underWay, 0, underWay, waitMs);
      }
      Atomics.add(this.#underWay, 0, part.length);
      this.#post(part);
    }
  }
}

export interface Waiting {
  readonly bytes: Uint8Array;
  readonly isEnd: boolean;
  readonly taken: () => void;
}

/** Input of the program. A chunk is acknowledged when the program reads it. */
export class Input {
  readonly #waiting: Waiting[] = [];
  #wake: (() => void) | null = null;
  #reported: (() => void) | null = null;
  #hasEnded: boolean;
  readonly #isTerminal: boolean;
  /** Keeps the thread alive while the program waits for input. @internal */
  readonly hold: (isWaiting: boolean) => void;

  constructor(isOpen: boolean, hold: (isWaiting: boolean) => void, isTerminal = false) {
    this.#isTerminal = isTerminal;
    this.#hasEnded = !isOpen;
    this.hold = hold;
  }

  /** @internal */
  push(waiting: Waiting): void {
    this.#waiting.push(waiting);
    this.#wake?.();
    this.#reported?.();
  }

  /** True if `take` returns something. @internal */
  get hasArrived(): boolean {
    return this.#hasEnded || this.#waiting.length > 0;
  }

  /** Sets the function that is called when input arrives. @internal */
  onArrival(reported: () => void): void {
    this.#reported = reported;
  }

  /** Returns the next input, null at the end, or undefined if nothing has arrived yet. @internal */
  take(): Uint8Array | null | undefined {
    while (!this.#hasEnded) {
      const next = this.#waiting.shift();
      if (next === undefined) return undefined;
      next.taken();
      this.#hasEnded = next.isEnd;
      if (next.bytes.length > 0) return next.bytes;
      // Ctrl-D ends only this read.
      if (this.#isTerminal) return null;
    }
    return null;
  }

  async read(): Promise<Uint8Array | null> {
    for (;;) {
      const bytes = this.take();
      if (bytes !== undefined) return bytes;
      this.hold(true);
      await new Promise<void>((resolve) => (this.#wake = resolve));
      this.#wake = null;
      this.hold(false);
    }
  }

  async *[Symbol.asyncIterator](): AsyncIterableIterator<Uint8Array> {
    for (let bytes = await this.read(); bytes !== null; bytes = await this.read()) yield bytes;
  }
}
