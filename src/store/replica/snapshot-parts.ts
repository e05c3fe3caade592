/**
 * Splits the writing of a replica's snapshot file into parts, one for each tick, so that a large snapshot is never in
 * memory as a whole.
 */
import { lengthOfParts } from '../../base/bytes.ts';

export interface SnapshotPart {
  readonly file: string;
  readonly chunks: readonly Uint8Array[];
  /** Absent if this is the whole file. */
  readonly part?: { readonly offset: number; readonly isLast: boolean };
}

/** The number of chunks in one tick. It is limited, so that heartbeats continue while a snapshot is saved. */
const chunksPerTick = 64;

export class SnapshotParts {
  readonly #file: string;
  readonly #mayNotFit: boolean;
  readonly #chunks: Uint8Array[] = [];
  #offset = 0;
  #isComplete = false;

  /**
   * With `mayNotFit`, the file is written as one part, so that it can be refused before it uses up the disk space that
   * the log needs.
   */
  constructor(file: string, mayNotFit: boolean) {
    this.#file = file;
    this.#mayNotFit = mayNotFit;
  }

  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** Reads the chunks of one tick. Returns the part to write now, if there is one. */
  next(read: () => Uint8Array | null): SnapshotPart | null {
    for (let count = 0; count < chunksPerTick && !this.#isComplete; count += 1) {
      const chunk = read();
      if (chunk === null) this.#isComplete = true;
      else this.#chunks.push(chunk);
    }
    if (this.#mayNotFit && !this.#isComplete) return null;
    const part = { offset: this.#offset, isLast: this.#isComplete };
    const chunks = this.#chunks.splice(0);
    this.#offset += lengthOfParts(chunks);
    return part.offset === 0 && part.isLast ? { file: this.#file, chunks } : { file: this.#file, chunks, part };
  }
}
