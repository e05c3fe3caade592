/** The standard streams of a child process that is a program. A program that writes too fast is slowed down. */
import type { ChildProcess } from 'node:child_process';
import { outputWindowBytes } from '../../../runtime/ports/programs-port.ts';

export class ChildStreams {
  readonly #child: ChildProcess;
  readonly #output: (stream: 'stdout' | 'stderr', bytes: Uint8Array) => void;
  /** The bytes of output in transit. */
  #outputBytes = 0;

  constructor(child: ChildProcess, output: (stream: 'stdout' | 'stderr', bytes: Uint8Array) => void) {
    this.#child = child;
    this.#output = output;
    child.stdin?.on('error', () => {});
    for (const stream of ['stdout', 'stderr'] as const) {
      child[stream]?.on('data', (bytes: Buffer) => this.wrote(stream, bytes));
      child[stream]?.on('error', () => {});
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
    this.#child.stdout?.resume();
    this.#child.stderr?.resume();
  }

  wrote(stream: 'stdout' | 'stderr', bytes: Buffer): void {
    this.#outputBytes += bytes.length;
    if (this.#outputBytes >= outputWindowBytes) {
      this.#child.stdout?.pause();
      this.#child.stderr?.pause();
    }
    this.#output(stream, bytes);
  }
}
