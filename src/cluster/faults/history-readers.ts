/**
 * Tracks how far the lab's checks have read the history of the store. They must see every change, so the fault
 * `compact` never compacts a revision that one of them has yet to read.
 */

interface HistoryReader {
  /** The revision that it has reached. */
  readonly through: number;
}

export class HistoryReaders {
  readonly #readers = new Set<HistoryReader>();

  /** The revision that all readers have reached. Infinity if there is no reader. */
  get through(): number {
    return Math.min(...[...this.#readers].map(({ through }) => through));
  }

  /** Returns a function that removes the reader. */
  add(reader: HistoryReader): () => void {
    this.#readers.add(reader);
    return () => void this.#readers.delete(reader);
  }
}
