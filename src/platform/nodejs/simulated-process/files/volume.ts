/**
 * A file system in memory that knows what has not reached its disk. As in ext4, changes of names become durable in
 * their order, and the data of each file by itself. So a rename can survive a power failure that its file's data does
 * not survive.
 */
import type { Random } from '../../../../base/random.ts';
import {
  type MemoryFile,
  type MemoryFolder,
  type MemoryNode,
  MemoryStore,
  memoryFolder,
  writeAt,
} from '../../../../programs/shell/memory-tree.ts';
import { tear } from '../../../../runtime/sim/tearing.ts';

interface Change {
  readonly atMs: number;
  /** Such as `the write of 12 bytes to /data/log`. */
  readonly text: string;
  readonly undo: () => void;
  /** Repeats a part of the change after `undo`. */
  readonly tear?: (random: Random) => void;
  readonly created?: MemoryNode | undefined;
}

/** A name that gets a node, or loses it. */
export type Entry = readonly [folder: MemoryFolder, name: string, node: MemoryNode | undefined];

/** Linux writes dirty pages back after this time. */
const writebackMs = 30_000;
const tornZerosChance = 0.25;
export const fileBytesMax = 256 * 1024 * 1024;

export class Volume {
  readonly root: MemoryFolder;
  readonly #wallMs: () => number;
  #names: Change[] = [];
  readonly #data = new Map<MemoryFile, Change[]>();

  constructor(wallMs: () => number) {
    this.#wallMs = wallMs;
    this.root = memoryFolder(new MemoryStore(null, { bytesMax: Infinity, filesMax: Infinity }), wallMs());
  }

  /** Changes several names in one atomic step. */
  link(text: string, entries: readonly Entry[], created?: MemoryNode): void {
    const former = entries.map(([folder, name]): Entry => [folder, name, folder.children.get(name)]);
    const apply = (all: readonly Entry[]): void => {
      for (const [folder, name, node] of all) {
        if (node === undefined) folder.children.delete(name);
        else folder.children.set(name, node);
        folder.modifiedAtMs = this.#wallMs();
      }
    };
    apply(entries);
    this.#record(this.#names, { text, undo: () => apply(former), created });
  }

  write(file: MemoryFile, path: string, at: number, given: Uint8Array): void {
    const bytes = new Uint8Array(given);
    const put = (part: Uint8Array): unknown => part.length > 0 && writeAt(file, at, part, this.#wallMs());
    this.#changeData(file, at, at + bytes.length, {
      text: `the write of ${bytes.length} bytes to ${path}`,
      tear: (random) => put(tear(bytes, at, random, tornZerosChance)),
    });
    put(bytes);
  }

  truncate(file: MemoryFile, path: string, size: number): void {
    if (size !== file.size) this.#changeData(file, size, file.size, { text: `the truncation of ${path}` });
    this.#resize(file, size);
  }

  /** The sync of a file covers its creation. A rename or a deletion needs the sync of a folder. */
  sync(node: MemoryNode): void {
    if (node.type === 'file') this.#data.delete(node);
    const last = node.type === 'file' ? this.#names.findIndex(({ created }) => created === node) : Infinity;
    this.#names = this.#names.slice(last + 1);
  }

  /** Makes everything durable, as an orderly shutdown does. */
  flush(): void {
    this.#names = [];
    this.#data.clear();
  }

  /** Undoes a random part of what is not durable, and returns a description of each loss. */
  losePower(random: Random): readonly string[] {
    const losses = [this.#names, ...this.#data.values()].flatMap((all) => {
      const pending = all.filter(({ atMs }) => atMs > this.#wallMs() - writebackMs);
      const lost = pending.slice(random.integer(0, pending.length));
      const [first] = lost;
      if (first === undefined) return [];
      for (const { undo } of lost.toReversed()) undo();
      const isTorn = first.tear !== undefined && random.chance(0.5);
      if (isTorn) first.tear(random);
      return [`${isTorn ? 'a part of ' : ''}${first.text}${lost.length > 1 ? `, and ${lost.length - 1} later` : ''}`];
    });
    this.flush();
    return losses;
  }

  #changeData(file: MemoryFile, from: number, to: number, change: Pick<Change, 'text' | 'tear'>): void {
    const { size } = file;
    const former = file.bytes.slice(from, Math.min(to, size));
    const undo = (): void => {
      this.#resize(file, size);
      if (former.length > 0) file.bytes.set(former, from);
    };
    const changes = this.#data.get(file) ?? [];
    this.#data.set(file, changes);
    this.#record(changes, { undo, ...change });
  }

  #record(changes: Change[], change: Omit<Change, 'atMs'>): void {
    const atMs = this.#wallMs();
    changes.push({ atMs, ...change });
    if ((changes[0]?.atMs ?? atMs) < atMs - 2 * writebackMs)
      changes.splice(
        0,
        changes.findIndex((each) => each.atMs > atMs - writebackMs),
      );
  }

  #resize(file: MemoryFile, size: number): void {
    file.bytes.fill(0, size, file.size);
    writeAt(file, size, new Uint8Array(0), this.#wallMs());
    file.size = size;
  }
}
