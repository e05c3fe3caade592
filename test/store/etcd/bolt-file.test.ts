/** The tree of pages in a file of bbolt, read as bbolt reads it. */
import { expect, test } from 'vitest';
import { concatBytes, utf8, utf8Text } from '../../../src/base/bytes.ts';
import { type BoltEntry, boltFile } from '../../../src/store/etcd/bolt-file.ts';

const pageBytes = 4096;

class Reader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  depth = 0;

  constructor(pieces: readonly Uint8Array[]) {
    this.#bytes = concatBytes(pieces);
    this.#view = new DataView(this.#bytes.buffer, this.#bytes.byteOffset);
  }

  get pages(): number {
    return this.#bytes.length / pageBytes;
  }

  /** Returns what a meta page says. */
  meta(page: number): { readonly root: number; readonly pages: number } {
    const at = page * pageBytes + 16;
    return { root: this.#long(at + 16), pages: this.#long(at + 40) };
  }

  /** Returns the entries below a page, in the order of the tree. */
  entries(page: number, depth = 1): [string, Uint8Array][] {
    this.depth = Math.max(this.depth, depth);
    const at = page * pageBytes;
    expect(this.#long(at)).toBe(page);
    const isBranch = this.#view.getUint16(at + 8, true) === 1;
    const elements = Array.from({ length: this.#view.getUint16(at + 10, true) }, (_, index) => at + 16 + index * 16);
    if (isBranch) return elements.flatMap((element) => this.entries(this.#long(element + 8), depth + 1));
    return elements.map((element) => {
      const [position = 0, keyBytes = 0, valueBytes = 0] = [4, 8, 12].map((place) =>
        this.#view.getUint32(element + place, true),
      );
      const key = element + position;
      const value = key + keyBytes;
      return [utf8Text(this.#bytes.subarray(key, value)), this.#bytes.subarray(value, value + valueBytes)];
    });
  }

  #long(at: number): number {
    return Number(this.#view.getBigUint64(at, true));
  }
}

function entriesOf(count: number, valueBytes: number): BoltEntry[] {
  return Array.from({ length: count }, (_, index) => ({
    key: utf8(String(index).padStart(8, '0')),
    value: new Uint8Array(valueBytes).fill(index),
  }));
}

test.each([
  [0, 0, 1],
  [3, 10, 1],
  [3, 10_000, 2],
  [65 * 128, 8, 3],
])('%i entries of %i bytes are found again, in a tree of depth %i', (count, valueBytes, depth) => {
  const entries = entriesOf(count, valueBytes);
  const reader = new Reader(
    boltFile([
      ['a', []],
      ['b', entries],
    ]),
  );
  const { root, pages } = reader.meta(0);
  expect(reader.meta(1)).toEqual({ root, pages });
  expect(pages).toBe(reader.pages);
  const buckets = reader
    .entries(root)
    .map(([name, value]) => [name, Number(new DataView(value.slice().buffer).getBigUint64(0, true))]);
  expect(buckets.map(([name]) => name)).toEqual(['a', 'b']);
  const found = reader.entries(buckets[1]?.[1] as number);
  expect(found).toEqual(entries.map(({ key, value }) => [utf8Text(key), value]));
  expect(reader.depth).toBe(depth);
});
