/**
 * A slab allocator for the byte arrays of messages. It cuts small arrays from large ones, because an array with its own
 * memory takes ten times as long to create. Each part keeps its whole slab in memory.
 */

const slabBytes = 64 * 1024;
/** The start of each part is aligned, so that it can hold 64-bit numbers. */
const alignment = 8;

export class ByteSlab {
  #slab = new Uint8Array(0);
  #used = 0;

  /** Returns an unused array of this length. */
  take(length: number): Uint8Array {
    if (length >= slabBytes / 4) return new Uint8Array(length);
    if (this.#used + length > this.#slab.length) {
      this.#slab = new Uint8Array(slabBytes);
      this.#used = 0;
    }
    const start = this.#used;
    this.#used = Math.ceil((start + length) / alignment) * alignment;
    return this.#slab.subarray(start, start + length);
  }
}
