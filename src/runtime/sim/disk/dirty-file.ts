/**
 * Tracks how the content of one simulated file on the disk differs from the page cache, so that `Volume` can simulate a
 * power failure. The kernel writes pages back when it likes, and a disk reorders sectors, so after a crash each sector
 * is in one of the states that it has had since the last sync, independently of the others. The size is stored in the
 * inode, and so has a history of its own.
 */
import { assert } from '../../../base/assert.ts';
import type { DataChange } from './change.ts';
import { type Content, type FileInode, pageBytes, resize, sectorBytes, unitsOf, writeAt } from './inode.ts';

/** Which of a file's unsynced changes have reached the disk. A version is a count of changes, from the first. */
export interface DataOutcome {
  /** The version of the size on the disk. */
  readonly sizeVersion: number;
  /** The size after these changes, or one within the next change if that extends the file. */
  readonly size: number;
  /** Returns the version of a sector on the disk. */
  readonly versionOf: (sector: number) => number;
}

/** A place at which a change is missing after a crash. */
export interface Damage {
  readonly change: DataChange;
  readonly at: number;
  /** True if the file has grown, but has zeros in place of the appended bytes. */
  readonly isHole: boolean;
}

export class DirtyFile {
  readonly file: FileInode;
  /** The latest change, even if that is on the disk. */
  latest: DataChange;
  /** On ext4, data appended before this sequence number would be on the disk, as after a rename over another file. */
  orderedBefore = 0;
  /** The last change before a descriptor that had emptied the file was closed. */
  lastOfRewrite: DataChange | undefined;
  #changes: DataChange[] = [];
  /** The pages whose writeback has failed, with what the disk has in their place. */
  readonly #failedPages = new Map<number, { readonly bytes: Uint8Array; readonly change: DataChange }>();

  constructor(first: DataChange) {
    this.file = first.file;
    this.latest = first;
  }

  /** The changes since the last sync, in order. */
  get changes(): readonly DataChange[] {
    return this.#changes;
  }

  get isClean(): boolean {
    return this.#changes.length === 0 && this.#failedPages.size === 0;
  }

  /** Returns the size of the file after a number of these changes. */
  sizeAt(version: number): number {
    return this.#changes[version]?.sizeBefore ?? this.file.size;
  }

  apply(change: DataChange): void {
    assert(change.sizeBefore === this.file.size, 'each change of a dirty file is recorded', change.operation);
    this.#changes.push(change);
    this.latest = change;
    redo(this.file, change);
  }

  undo(change: DataChange): void {
    assert(this.#changes.pop() === change, 'only the latest change of a file is undone', change.operation);
    undo(this.file, change);
    change.restoreTimes();
  }

  /** Makes the changes up to a sequence number durable. */
  writeBack(sequence: number): void {
    for (const change of this.#take(sequence)) this.#reachDisk(change);
  }

  /** Makes one write durable. O_SYNC covers only the range that was written, and the size that is needed to read it. */
  writeThrough(change: DataChange): void {
    change.isSynced = true;
    this.#reachDisk(change);
    if (this.#changes[0] === change) this.#changes.shift();
  }

  /**
   * Fails to write the changes up to a sequence number. Linux marks their pages clean all the same. So they can still
   * be read, and the next sync succeeds without writing them, unless a write has made them dirty again.
   */
  failWriteBack(sequence: number): void {
    const disk = { bytes: this.file.bytes.slice(0, this.file.size), size: this.file.size };
    for (const change of this.#changes.toReversed()) undo(disk, change);
    const failed = this.#take(sequence);
    for (const change of failed) if (change.bytes === null || change.isSynced) redo(disk, change);
    for (const change of failed) {
      if (change.bytes === null) this.#reachDisk(change);
      else if (!change.isSynced)
        for (const page of unitsOf(change.at, change.bytes.length, pageBytes)) {
          const bytes = new Uint8Array(pageBytes);
          bytes.set(disk.bytes.subarray(page * pageBytes, (page + 1) * pageBytes));
          if (!this.#failedPages.has(page)) this.#failedPages.set(page, { bytes, change });
        }
    }
  }

  /** Replaces the content by what the disk has, and returns where that differs. */
  crash(outcome: DataOutcome): readonly Damage[] {
    const { file } = this;
    const { sizeVersion, size } = outcome;
    const least = this.sizeAt(sizeVersion);
    const isPossible = size === least || (size > least && size < this.sizeAt(sizeVersion + 1));
    assert(isPossible, 'a file has a size that it has had, or one within a write', { sizeVersion, size });
    const cached = file.bytes.slice(0, file.size);
    const changes = this.#changes.splice(0);
    for (const change of changes.toReversed()) undo(file, change);
    let damages: Damage[] = [];
    // What is written after a lost truncation goes to new blocks, to which the inode on the disk does not point.
    let mappedBytes = Infinity;
    for (const [index, change] of changes.entries()) {
      if (change.bytes !== null) this.#recoverWrite(change, index, outcome, mappedBytes, damages);
      else if (index < sizeVersion) {
        redo(file, change);
        this.#reachDisk(change);
        damages = damages.filter(({ at }) => at < change.at);
      } else {
        mappedBytes = Math.min(mappedBytes, change.at);
        damages.push({ change, at: change.at, isHole: false });
      }
    }
    resize(file, size);
    for (const [page, { bytes, change }] of this.#failedPages) {
      const at = page * pageBytes;
      if (at < size) file.bytes.set(bytes.subarray(0, size - at), at);
      damages.unshift({ change, at, isHole: false });
    }
    this.#failedPages.clear();
    if (damages.length > 0 && damages[0]?.change === changes[0] && sizeVersion === 0) changes[0]?.restoreTimes();
    return size === cached.length && cached.every((byte, at) => byte === file.bytes[at]) ? [] : damages;
  }

  #recoverWrite(change: DataChange, index: number, outcome: DataOutcome, mappedBytes: number, damages: Damage[]): void {
    const { at, bytes, sizeBefore } = change;
    assert(bytes !== null, 'a write has bytes');
    for (const sector of unitsOf(at, bytes.length, sectorBytes)) {
      const from = Math.max(at, sector * sectorBytes);
      const to = Math.min(at + bytes.length, (sector + 1) * sectorBytes);
      if (index < outcome.versionOf(sector) && to <= mappedBytes) {
        writeAt(this.file, from, bytes.subarray(from - at, to - at));
        this.#failedPages.delete(Math.floor(from / pageBytes));
        if (to > outcome.size) damages.push({ change, at: Math.max(from, outcome.size), isHole: false });
      } else {
        const isHole = index <= outcome.sizeVersion && Math.max(from, sizeBefore) < Math.min(to, outcome.size);
        damages.push({ change, at: from, isHole });
      }
    }
  }

  /** A page is written as a whole, so a later write also repairs what a failed one has left out. */
  #reachDisk({ at, bytes }: DataChange): void {
    if (this.#failedPages.size === 0) return;
    if (bytes !== null) for (const page of unitsOf(at, bytes.length, pageBytes)) this.#failedPages.delete(page);
    else for (const page of this.#failedPages.keys()) if ((page + 1) * pageBytes > at) this.#failedPages.delete(page);
  }

  #take(sequence: number): readonly DataChange[] {
    const later = this.#changes.findIndex((change) => change.sequence > sequence);
    return this.#changes.splice(0, later === -1 ? this.#changes.length : later);
  }
}

function redo(content: Content, { at, bytes }: DataChange): void {
  if (bytes === null) resize(content, at);
  else writeAt(content, at, bytes);
}

function undo(content: Content, { at, former, sizeBefore }: DataChange): void {
  resize(content, sizeBefore);
  if (former.length > 0) content.bytes.set(former, at);
}
