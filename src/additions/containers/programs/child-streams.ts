/**
 * Connects the standard streams of a child process to the node, for containers that are processes or Linux containers.
 * It applies backpressure: a program is paused while too much of its output has not been processed.
 */
import type { ChildProcess } from 'node:child_process';
import { outputWindowBytes } from '../../../kubernetes/ports/programs-port.ts';

/** After the exit of a program, its output ends with a pause of this length, or after the longer time. */
const lastOutputMs = 1_000;
const lastOutputMsMax = 5_000;
/** More than all buffers between a program and its stream can hold. */
const bufferedOutputBytesMax = 4 * 1024 * 1024;

export class ChildStreams {
  readonly #child: ChildProcess;
  readonly #source: ChildProcess;
  readonly #output: (stream: 'stdout' | 'stderr', bytes: Uint8Array) => void;
  /** The bytes of output in transit. */
  #outputBytes = 0;
  #writtenBytes = 0;
  #hasClosed = false;

  /** `source` is the process that has the output, if that is another one. */
  constructor(child: ChildProcess, output: (stream: 'stdout' | 'stderr', bytes: Uint8Array) => void, source = child) {
    this.#child = child;
    this.#source = source;
    this.#output = output;
    child.stdin?.on('error', () => {});
    source.once('close', () => (this.#hasClosed = true));
    for (const stream of ['stdout', 'stderr'] as const) {
      source[stream]?.on('data', (bytes: Buffer) => this.wrote(stream, bytes));
      source[stream]?.on('error', () => {});
    }
  }

  /** Calls `taken` with true when the program has received the bytes. A program without input ignores them. */
  write(bytes: Uint8Array, isEnd: boolean, taken: (isTaken: boolean) => void): void {
    const { stdin } = this.#child;
    if (stdin === null || stdin.destroyed || stdin.writableEnded) return taken(stdin === null);
    if (bytes.length > 0) stdin.write(bytes, (error) => taken(error === null || error === undefined));
    if (isEnd) stdin.end(bytes.length > 0 ? undefined : () => taken(true));
    else if (bytes.length === 0) taken(true);
    return undefined;
  }

  /** Reports how many bytes of the output were processed. */
  taken(bytes: number): void {
    this.#outputBytes -= bytes;
    if (this.#outputBytes >= outputWindowBytes) return;
    this.#source.stdout?.resume();
    this.#source.stderr?.resume();
  }

  /**
   * For a program that has exited. A descendant can keep its output open, so this calls `giveUp` once all that the
   * program itself can have written has been read.
   */
  drain(giveUp: () => void): void {
    if (this.#hasClosed) return;
    const limitBytes = this.#writtenBytes + bufferedOutputBytesMax;
    const lastMs = performance.now() + lastOutputMsMax;
    let seenBytes = -1;
    const timer = setInterval(() => {
      const isWaiting = this.#outputBytes >= outputWindowBytes;
      const isQuiet = !isWaiting && (this.#writtenBytes === seenBytes || performance.now() > lastMs);
      seenBytes = isWaiting ? -1 : this.#writtenBytes;
      if (isQuiet || this.#writtenBytes > limitBytes) giveUp();
    }, lastOutputMs).unref();
    this.#source.once('close', () => clearInterval(timer));
  }

  wrote(stream: 'stdout' | 'stderr', bytes: Buffer): void {
    this.#outputBytes += bytes.length;
    this.#writtenBytes += bytes.length;
    if (this.#outputBytes >= outputWindowBytes) {
      this.#source.stdout?.pause();
      this.#source.stderr?.pause();
    }
    this.#output(stream, bytes);
  }
}
