/**
 * The memory of all commands of one shell. Each command has its own limits. These are the limits for all of them
 * together, including background jobs and pipes. They count data that grows with the input: stored input, lines, and
 * words of a command. Variables have their own limit.
 */
import { assert } from '../../../base/assert.ts';
import { shellBytesMax, shellPipesMax } from './limits.ts';

/** The message of shells if the system allows no more processes or pipes. */
export const cannotFork = "can't fork: Resource temporarily unavailable";

export class ShellMemory {
  #bytes = 0;
  #pipes = 0;

  /** The bytes that all commands use now. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The number of open pipes. */
  get pipes(): number {
    return this.#pipes;
  }

  /** Opens the memory account of a command. The caller must close it. */
  open(): CommandMemory {
    return new CommandMemory((bytes) => this.#change(bytes));
  }

  /** Throws if there would be too many pipes. */
  openPipes(count: number): void {
    if (this.#pipes + count > shellPipesMax) throw new Error(cannotFork);
    this.#pipes += count;
  }

  closePipes(count: number): void {
    this.#pipes -= count;
    assert(this.#pipes >= 0, 'a pipe is closed once', { pipes: this.#pipes });
  }

  #change(bytes: number): void {
    if (this.#bytes + bytes > shellBytesMax) throw new Error('out of memory');
    this.#bytes += bytes;
  }
}

/** The memory account of one command. */
export class CommandMemory {
  readonly #change: (bytes: number) => void;
  #bytes = 0;
  #isOpen = true;

  /**
   * `change` is called with the number of reserved bytes, or with a negative number of released ones. It throws if the
   * limit is exceeded.
   */
  constructor(change: (bytes: number) => void) {
    this.#change = change;
  }

  /**
   * Reserves memory. Throws if all commands together would exceed their limit. After the end of the command, memory is
   * not counted.
   */
  take(bytes: number): void {
    if (!this.#isOpen) return;
    this.#change(bytes);
    this.#bytes += bytes;
  }

  give(bytes: number): void {
    if (!this.#isOpen) return;
    assert(bytes <= this.#bytes, 'no more is given back than was taken', { bytes, held: this.#bytes });
    this.take(-bytes);
  }

  /** Releases the memory of the command, because it has ended. */
  close(): void {
    this.give(this.#bytes);
    this.#isOpen = false;
  }
}
