/**
 * Writes a bbolt file, etcd's database format, for snapshots that `etcdctl` can restore. The file holds buckets of
 * sorted keys, each a B+tree of pages. The layout follows page.go, meta.go and bucket.go of bbolt. Numbers are
 * little-endian.
 *
 *   page 0, 1   meta: where the root is, twice
 *   page 2      the free pages: none
 *   page 3...   leaves and branches, of each bucket and last of the root, whose leaf names the buckets
 */
import { concatBytes, utf8 } from '../../base/bytes.ts';

export interface BoltEntry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

interface Child {
  readonly firstKey: Uint8Array;
  readonly page: number;
}

const pageBytes = 4096;
const headerBytes = 16;
const elementBytes = 16;
const pageTypes = { branch: 1, leaf: 2, meta: 4, freeList: 16 } as const;
const magic = 0xed0cdaed;
const version = 2;
const firstDataPage = 3;
/** Bytes of a meta page before its checksum. */
const metaBytes = 56;
const childrenMax = 64;

/** Returns the file in pieces. The buckets and their keys must be in ascending order. */
export function boltFile(buckets: readonly (readonly [name: string, entries: readonly BoltEntry[]])[]): Uint8Array[] {
  const pages = new Pages();
  const named = buckets.map(([name, entries]) => ({ key: utf8(name), value: bucketValue(pages.tree(entries, 0)) }));
  const root = pages.tree(named, 1);
  const free = new Uint8Array(pageBytes);
  writeHeader(free, 2, pageTypes.freeList, 0);
  return [metaPage(0, root, pages.next), metaPage(1, root, pages.next), free, ...pages.written];
}

class Pages {
  readonly written: Uint8Array[] = [];
  next = firstDataPage;

  /** Writes all entries and returns the page of their root. `flags` is 1 for entries that are buckets. */
  tree(entries: readonly BoltEntry[], flags: number): number {
    let level = leavesOf(entries).map((leaf): Child => {
      const firstKey = leaf[0]?.key ?? new Uint8Array(0);
      return { firstKey, page: this.#write(pageTypes.leaf, leaf, (view, at) => view.setUint32(at, flags, true)) };
    });
    while (level.length > 1) level = evenly(level, childrenMax).map((children) => this.#branch(children));
    return (level[0] as Child).page;
  }

  #branch(children: readonly Child[]): Child {
    const entries = children.map(({ firstKey }) => ({ key: firstKey, value: new Uint8Array(0) }));
    const page = this.#write(pageTypes.branch, entries, () => {}, children);
    return { firstKey: (children[0] as Child).firstKey, page };
  }

  /** If a page is too small for its entries, it continues in the next pages. */
  #write(
    type: number,
    entries: readonly BoltEntry[],
    mark: (view: DataView, at: number) => void,
    children: readonly Child[] = [],
  ): number {
    const bytes = new Uint8Array(Math.ceil((headerBytes + sizeOf(entries)) / pageBytes) * pageBytes);
    const view = new DataView(bytes.buffer);
    const page = this.next;
    writeHeader(bytes, page, type, entries.length);
    let dataAt = headerBytes + entries.length * elementBytes;
    for (const [index, { key, value }] of entries.entries()) {
      const at = headerBytes + index * elementBytes;
      const child = children[index];
      const sizes = child === undefined ? [0, dataAt - at, key.length, value.length] : [dataAt - at, key.length];
      for (const [field, size] of sizes.entries()) view.setUint32(at + field * 4, size, true);
      if (child === undefined) mark(view, at);
      else view.setBigUint64(at + 8, BigInt(child.page), true);
      bytes.set(key, dataAt);
      bytes.set(value, dataAt + key.length);
      dataAt += key.length + value.length;
    }
    this.written.push(bytes);
    this.next += bytes.length / pageBytes;
    return page;
  }
}

function sizeOf(entries: readonly BoltEntry[]): number {
  return entries.reduce((bytes, { key, value }) => bytes + elementBytes + key.length + value.length, 0);
}

/** Fills one page after another. Without entries, there is one empty leaf. */
function leavesOf(entries: readonly BoltEntry[]): BoltEntry[][] {
  const leaves: BoltEntry[][] = [[]];
  let room = pageBytes - headerBytes;
  for (const entry of entries) {
    const bytes = sizeOf([entry]);
    if (bytes > room && leaves.at(-1)?.length !== 0) {
      leaves.push([]);
      room = pageBytes - headerBytes;
    }
    leaves.at(-1)?.push(entry);
    room -= bytes;
  }
  return leaves;
}

/** Splits a list into parts of almost equal length, because a branch needs two children. */
function evenly<Item>(items: readonly Item[], lengthMax: number): Item[][] {
  const count = Math.ceil(items.length / lengthMax);
  return Array.from({ length: count }, (_, index) =>
    items.slice(Math.floor((index * items.length) / count), Math.floor(((index + 1) * items.length) / count)),
  );
}

function writeHeader(bytes: Uint8Array, page: number, type: number, count: number): void {
  const view = new DataView(bytes.buffer);
  view.setBigUint64(0, BigInt(page), true);
  view.setUint16(8, type, true);
  view.setUint16(10, count, true);
  view.setUint32(12, bytes.length / pageBytes - 1, true);
}

/** The header of a bucket: the page of its root, and a sequence number that etcd does not use. */
function bucketValue(page: number): Uint8Array {
  const bytes = new Uint8Array(16);
  new DataView(bytes.buffer).setBigUint64(0, BigInt(page), true);
  return bytes;
}

function metaPage(page: number, root: number, pageCount: number): Uint8Array {
  const meta = new Uint8Array(metaBytes);
  const view = new DataView(meta.buffer);
  view.setUint32(0, magic, true);
  view.setUint32(4, version, true);
  view.setUint32(8, pageBytes, true);
  view.setBigUint64(16, BigInt(root), true);
  view.setBigUint64(32, 2n, true);
  view.setBigUint64(40, BigInt(pageCount), true);
  view.setBigUint64(48, BigInt(page), true);
  const checksum = new Uint8Array(8);
  new DataView(checksum.buffer).setBigUint64(0, fnv1a64(meta), true);
  const rest = new Uint8Array(pageBytes - headerBytes - metaBytes - checksum.length);
  const bytes = concatBytes([new Uint8Array(headerBytes), meta, checksum, rest]);
  writeHeader(bytes, page, pageTypes.meta, 0);
  return bytes;
}

function fnv1a64(bytes: Uint8Array): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash;
}
