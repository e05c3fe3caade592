/**
 * A simulated file system that tracks which changes have not reached the disk. It is the simulation's only disk model,
 * for the files of programs and actors. A change shows in the inodes at once, and is recorded until a sync or the
 * kernel's writeback has made it durable. A power failure undoes a part of the recorded changes.
 * docs/reference/simulated-os.md has the rules.
 */
import { assert, must } from '../../../base/assert.ts';
import type { Caller, Change, DataChange, Entry, FileOperation, MetadataChange, Recorded } from './change.ts';
import { type Damage, DirtyFile } from './dirty-file.ts';
import { type Attributes, Device, type FileInode, type FolderInode, type Inode, setEntry } from './inode.ts';
import { dependenciesOfAttributes, dependenciesOfEntries, Journal } from './journal.ts';
import { describeLosses, type Loss, type Survivors, type Unsynced } from './power-failure.ts';

export interface VolumeOptions {
  readonly device: number;
  /** A `layer` is the root of a container, which ends with its process. */
  readonly medium: 'disk' | 'memory' | 'layer';
  /** The true time, which no clock fault changes. */
  readonly nowMs: () => number;
  readonly createdAtMs: number;
}

/** A sync that has begun. It covers what was changed before that, and has no effect until it ends. */
export interface Sync {
  readonly end: () => void;
}

export interface SyncOptions {
  /** As `fdatasync`, which leaves out the attributes. */
  readonly isDataOnly?: boolean;
  /** Of the data, covers only this write, as O_SYNC does. */
  readonly only?: DataChange | undefined;
  readonly fails?: boolean;
}

/** Linux writes a dirty page back after this time (vm.dirty_expire_centisecs). */
const writebackMs = 30_000;
const ext4CommitMs = 5_000;

export class Volume {
  readonly root: FolderInode;
  readonly medium: VolumeOptions['medium'];
  readonly #nowMs: () => number;
  readonly #journal = new Journal();
  readonly #dirty = new Map<Inode, DirtyFile>();
  readonly #latest = new WeakMap<Inode, Pick<Change, 'sequence'> & Pick<Caller, 'machine'>>();
  /** How often a sync of each inode has failed, and up to which change a sync has been told to succeed. */
  readonly #syncs = new WeakMap<Inode, { readonly failures: number; readonly promised: number }>();
  #sequence = 0;
  /** The sequence number up to which ext4 would have committed its journal. */
  #committed = 0;
  #writtenBackAtMs = 0;

  constructor({ device, medium, nowMs, createdAtMs }: VolumeOptions) {
    this.root = new Device(device).newFolder(createdAtMs);
    this.root.nameCount = 1;
    this.medium = medium;
    this.#nowMs = nowMs;
  }

  /** Changes several names in one atomic step. */
  link(caller: Caller, operation: FileOperation, entries: readonly Entry[]): MetadataChange {
    const former = entries.map(([folder, name]): Entry => [folder, name, folder.children.get(name)]);
    const inodes = [...entries, ...former].flatMap(([folder, , inode]) => (inode ? [folder, inode] : [folder]));
    const replacing = operation.type === 'rename' && former.at(-1)?.[2] !== undefined ? entries.at(-1) : undefined;
    const change: MetadataChange = {
      type: 'metadata',
      replacement: replacing?.[2],
      undo: () => setEntries(former),
      ...dependenciesOfEntries(entries),
      ...this.#record(caller, operation, inodes),
    };
    this.#journal.add(change);
    setEntries(entries);
    for (const [folder] of entries) folder.modifiedAtMs = caller.wallMs;
    return change;
  }

  setAttributes(caller: Caller, path: string, inode: Inode, attributes: Partial<Attributes>): MetadataChange {
    const former = Object.fromEntries(Object.keys(attributes).map((name) => [name, inode[name as keyof Attributes]]));
    const change: MetadataChange = {
      type: 'metadata',
      replacement: undefined,
      undo: () => void Object.assign(inode, former),
      ...dependenciesOfAttributes(inode),
      ...this.#record(caller, { type: 'setattr', path }, [inode]),
    };
    this.#journal.add(change);
    Object.assign(inode, attributes);
    return change;
  }

  write(caller: Caller, path: string, file: FileInode, at: number, bytes: Uint8Array): DataChange {
    return this.#changeData(caller, { type: 'write', path }, file, at, new Uint8Array(bytes));
  }

  truncate(caller: Caller, path: string, file: FileInode, size: number): DataChange {
    return this.#changeData(caller, { type: 'truncate', path }, file, size, null);
  }

  /** Notes that the call of a change has returned. From then on, the kernel writes it back in time. */
  complete(change: Change): void {
    change.returnedAtMs = this.#nowMs();
    // The records of old changes only take memory, so they need not be dropped on time.
    if (change.returnedAtMs > this.#writtenBackAtMs + writebackMs) this.#writeBackExpired();
  }

  /** Undoes a change whose process has died before it made the call. Nobody else may have seen it. */
  revoke(change: Change): void {
    assert(change.returnedAtMs === Infinity, 'a call that has returned is not revoked', change.operation);
    if (change.type === 'metadata') this.#journal.undo(change);
    else must(this.#dirty.get(change.file), 'a file with a change is dirty').undo(change);
  }

  beginSync(inode: Inode, { isDataOnly = false, only, fails = false }: SyncOptions = {}): Sync {
    const sequence = this.#sequence;
    const { failures = 0, promised = 0 } = this.#syncs.get(inode) ?? {};
    const isWhole = !fails && only === undefined;
    this.#syncs.set(inode, { failures: failures + Number(fails), promised: isWhole ? sequence : promised });
    const committed = this.#commitOf(inode, isDataOnly);
    const end = (): void => {
      const dirty = this.#dirty.get(inode);
      if (fails) {
        // A sync that began earlier has taken its pages, and does not hear of this failure.
        dirty?.writeBack(promised);
        dirty?.failWriteBack(sequence);
        return;
      }
      if (only === undefined) dirty?.writeBack(sequence);
      else dirty?.writeThrough(only);
      if (dirty?.isClean) this.#dirty.delete(inode);
      this.#committed = Math.max(this.#committed, committed);
      this.#makeDurable(this.#journal.coveredBy(inode, sequence, isDataOnly));
    };
    return { end };
  }

  /** Notes that a descriptor which had emptied a file was closed. That makes nothing durable, except on ext4. */
  endRewrite(file: Inode): void {
    const dirty = this.#dirty.get(file);
    if (dirty !== undefined) dirty.lastOfRewrite = dirty.latest;
  }

  /** Returns the size that a file had at its last sync. */
  syncedSizeOf(file: FileInode): number {
    return this.#dirty.get(file)?.sizeAt(0) ?? file.size;
  }

  /** Returns how many syncs of an inode have failed. Each descriptor that was open at the time reports that once. */
  failedSyncsOf(inode: Inode): number {
    return this.#syncs.get(inode)?.failures ?? 0;
  }

  /**
   * Must be called before a machine uses an inode. Machines share no page cache, so the changes that another machine
   * has made to the inode are made durable first.
   */
  share(inode: Inode, machine: string): void {
    const latest = this.#latest.get(inode);
    if (latest === undefined || latest.machine === machine) return;
    this.beginSync(inode).end();
    this.#makeDurable(
      this.#journal.withDependencies(this.#journal.changes.filter((one) => one.inodes.includes(inode))),
    );
    this.#latest.delete(inode);
  }

  /** Makes all changes of a machine durable, as an unmount does. */
  flush(machine: string): void {
    this.#writeBack(({ caller, returnedAtMs }) => caller.machine === machine && returnedAtMs < Infinity);
  }

  /** Empties the page cache of a machine. `choose` decides what had reached the disk by then. */
  losePower(machine: string, choose: (unsynced: Unsynced) => Survivors): readonly Loss[] {
    this.#writeBackExpired();
    const metadata = this.#journal.changes.filter(({ caller }) => caller.machine === machine);
    const files = [...this.#dirty.values()].filter(({ latest }) => latest.caller.machine === machine);
    const committed = this.#commitByTime(metadata, files);
    const survivors = choose({ metadata, files, committed });
    const durable = this.#journal.withDependencies(survivors.metadata);
    const kept = metadata.filter((change) => durable.has(change));
    const lost = metadata.filter((change) => !durable.has(change));
    let journalEnd = lastOf(kept, committed);
    const damages = new Map<DirtyFile, readonly Damage[]>();
    for (const [dirty, outcome] of survivors.files) {
      journalEnd = lastOf(dirty.changes.slice(0, outcome.sizeVersion).filter(isResize), journalEnd);
      damages.set(dirty, dirty.crash(outcome));
    }
    for (const change of lost.toReversed()) this.#journal.undo(change);
    this.#makeDurable(durable);
    for (const { file } of files) this.#dirty.delete(file);
    return describeLosses({ kept, lost, damages, journalEnd });
  }

  #changeData(
    caller: Caller,
    operation: FileOperation,
    file: FileInode,
    at: number,
    bytes: Uint8Array | null,
  ): DataChange {
    const end = bytes === null ? Infinity : at + bytes.length;
    const change: DataChange = {
      type: 'data',
      file,
      at,
      bytes,
      former: file.bytes.slice(at, Math.min(end, file.size)),
      sizeBefore: file.size,
      sizeAfter: bytes === null ? at : Math.max(end, file.size),
      isSynced: false,
      ...this.#record(caller, operation, [file]),
    };
    const dirty = this.#dirty.get(file) ?? new DirtyFile(change);
    this.#dirty.set(file, dirty);
    dirty.apply(change);
    file.modifiedAtMs = caller.wallMs;
    return change;
  }

  /** Returns the fields that all changes share, and sets the `ctime` of their inodes. */
  #record(caller: Caller, operation: FileOperation, inodes: readonly Inode[]): Recorded {
    this.#sequence += 1;
    const sequence = this.#sequence;
    const times = inodes.map(({ modifiedAtMs, changedAtMs }) => ({ modifiedAtMs, changedAtMs }));
    for (const inode of inodes) {
      assert(inode.device === this.root.device, 'a change stays within its volume', operation);
      this.#latest.set(inode, { sequence, machine: caller.machine });
      inode.changedAtMs = caller.wallMs;
    }
    const restoreTimes = (): void => {
      // A later change that has survived keeps its time.
      for (const [index, inode] of inodes.entries())
        if (inode.changedAtMs === caller.wallMs) Object.assign(inode, times[index]);
    };
    return { sequence, operation, caller, inodes, returnedAtMs: Infinity, restoreTimes };
  }

  /** Returns up to which change ext4 would commit its journal for a sync: as far as the inode needs it. */
  #commitOf(inode: Inode, isDataOnly: boolean): number {
    if (inode.type === 'folder') return this.#sequence;
    if (!isDataOnly) return this.#latest.get(inode)?.sequence ?? 0;
    const resized = this.#dirty.get(inode)?.changes.findLast(isResize)?.sequence ?? 0;
    return lastOf([...this.#journal.coveredBy(inode, this.#sequence, true)], resized);
  }

  /** Returns up to which change ext4 has committed its journal by now, and notes the data that this has written. */
  #commitByTime(metadata: readonly MetadataChange[], files: readonly DirtyFile[]): number {
    const isOld = ({ returnedAtMs }: Change): boolean => returnedAtMs <= this.#nowMs() - ext4CommitMs;
    const truncations = files.flatMap(({ changes }) => changes.filter(({ bytes }) => bytes === null));
    const rewrites = files.flatMap(({ lastOfRewrite }) => lastOfRewrite ?? []);
    const committed = lastOf([...metadata, ...truncations, ...rewrites].filter(isOld), this.#committed);
    for (const dirty of files) {
      const { sequence = Infinity } = dirty.lastOfRewrite ?? {};
      if (sequence <= committed) dirty.orderedBefore = Math.max(dirty.orderedBefore, sequence + 1);
    }
    return committed;
  }

  #writeBackExpired(): void {
    const nowMs = this.#nowMs();
    this.#writtenBackAtMs = nowMs;
    this.#writeBack(({ returnedAtMs }) => returnedAtMs <= nowMs - writebackMs);
  }

  #writeBack(isDue: (change: Change) => boolean): void {
    for (const [file, dirty] of this.#dirty) {
      dirty.writeBack(dirty.changes.findLast(isDue)?.sequence ?? 0);
      if (dirty.isClean) this.#dirty.delete(file);
    }
    this.#makeDurable(this.#journal.withDependencies(this.#journal.changes.filter(isDue)));
  }

  #makeDurable(changes: ReadonlySet<MetadataChange>): void {
    for (const { replacement, sequence } of changes) {
      const dirty = replacement && this.#dirty.get(replacement);
      if (dirty !== undefined) dirty.orderedBefore = Math.max(dirty.orderedBefore, sequence);
    }
    for (const change of changes) if (change.returnedAtMs < Infinity) this.#journal.remove(change);
    // No crash can bring back a file whose last name is gone from the disk, so its data no longer matters.
    for (const inode of [...changes].flatMap(({ inodes }) => inodes)) {
      const dirty = inode.nameCount === 0 ? this.#dirty.get(inode) : undefined;
      if (dirty === undefined || dirty.latest.returnedAtMs === Infinity) continue;
      if (!this.#journal.hasNamesOf(inode)) this.#dirty.delete(inode);
    }
  }
}

function setEntries(entries: readonly Entry[]): void {
  for (const [folder, name, inode] of entries) setEntry(folder, name, inode);
}

function isResize({ sizeBefore, sizeAfter }: DataChange): boolean {
  return sizeBefore !== sizeAfter;
}

function lastOf(changes: readonly Change[], least: number): number {
  return changes.reduce((last, { sequence }) => Math.max(last, sequence), least);
}
