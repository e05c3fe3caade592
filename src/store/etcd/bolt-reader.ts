/** Reads a file of bbolt, the database in which etcd keeps its state. bolt-file.ts describes the layout. */
import { utf8Text } from '../../base/bytes.ts';
import type { BoltEntry } from './bolt-file.ts';

const headerBytes = 16;
const elementBytes = 16;
const bucketBytes = 16;
const branchType = 1;
const leafType = 2;
const magic = 0xed0cdaed;
/** Deeper trees are a sign of damage. */
const depthMax = 64;

/** Returns the entries of each bucket, in ascending order. Throws RangeError if the file is no such database. */
export function readBoltFile(bytes: Uint8Array): ReadonlyMap<string, readonly BoltEntry[]> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const { pageBytes, root } = newestMeta(view);
  const pages = new Pages(bytes, view, pageBytes);
  const buckets = [...pages.entries(root, 0)].map(({ key, value }) => [utf8Text(key), pages.bucket(value)] as const);
  return new Map(buckets);
}

interface Meta {
  readonly pageBytes: number;
  readonly root: number;
  readonly transaction: number;
}

/** The file has two meta pages, which are written in turns. */
function newestMeta(view: DataView): Meta {
  const first = metaAt(view, 0);
  const second = metaAt(view, first?.pageBytes ?? 4096);
  const newest = (second?.transaction ?? -1) > (first?.transaction ?? -1) ? second : first;
  if (newest === null) throw new RangeError('it is not a bbolt database');
  return newest;
}

function metaAt(view: DataView, page: number): Meta | null {
  const at = page + headerBytes;
  if (at + 56 > view.byteLength || view.getUint32(at, true) !== magic) return null;
  const number = (offset: number): number => Number(view.getBigUint64(at + offset, true));
  return { pageBytes: view.getUint32(at + 8, true), root: number(16), transaction: number(48) };
}

class Pages {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #pageBytes: number;

  constructor(bytes: Uint8Array, view: DataView, pageBytes: number) {
    this.#bytes = bytes;
    this.#view = view;
    this.#pageBytes = pageBytes;
  }

  /** Returns the entries of a bucket. `value` names its root page, or contains the only page if the bucket is small. */
  bucket(value: Uint8Array): readonly BoltEntry[] {
    const at = value.byteOffset - this.#bytes.byteOffset;
    const root = Number(this.#view.getBigUint64(at, true));
    return [...(root === 0 ? this.#page(at + bucketBytes, 0) : this.entries(root, 0))];
  }

  entries(page: number, depth: number): Iterable<BoltEntry> {
    return this.#page(page * this.#pageBytes, depth);
  }

  *#page(start: number, depth: number): Iterable<BoltEntry> {
    const view = this.#view;
    if (depth > depthMax) throw new RangeError('its pages form a cycle');
    const type = view.getUint16(start + 8, true);
    const count = view.getUint16(start + 10, true);
    for (let index = 0; index < count; index += 1) {
      const at = start + headerBytes + index * elementBytes;
      if (type === branchType) yield* this.entries(Number(view.getBigUint64(at + 8, true)), depth + 1);
      else if (type === leafType) yield this.#entry(at);
      else throw new RangeError(`it has a page of the type ${type} in a tree`);
    }
  }

  #entry(at: number): BoltEntry {
    const [position, keyBytes, valueBytes] = [4, 8, 12].map((offset) => this.#view.getUint32(at + offset, true)) as [
      number,
      number,
      number,
    ];
    const key = at + position;
    const value = at + position + keyBytes;
    if (value + valueBytes > this.#bytes.length) throw new RangeError('it is truncated');
    return { key: this.#bytes.subarray(key, value), value: this.#bytes.subarray(value, value + valueBytes) };
  }
}
