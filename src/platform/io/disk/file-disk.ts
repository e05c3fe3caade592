/**
 * Implements the Disk port (src/runtime/ports/disk-port.ts), through which an actor uses files, on the real file
 * system. Each actor has one folder, and its commands are completed in order. An append writes to the page cache at
 * once, which takes a few microseconds, and syncs on the threads of libuv. So a slow disk delays acknowledgements, but
 * not heartbeats. Appends to the same file that arrive during a sync share the next one (group commit). Folders that
 * are deleted with the process are never synced.
 *
 * On a full disk, writes first use the reserve (disk-reserve.ts), and then wait.
 */

import { closeSync, fdatasync, mkdirSync, openSync, readdirSync, rmSync, statSync, writeSync } from 'node:fs';
import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { unreachable } from '../../../base/assert.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import type { DiskCommand, DiskEvent } from '../../../runtime/ports/disk-port.ts';
import { replaceFile } from '../../system/files.ts';
import { DiskReserve, reserveFile } from './disk-reserve.ts';
import { fullMessage, isNoSpace } from './no-space.ts';
import { syncFolder } from './sync-folder.ts';

/** The arguments that every actor with a disk must have. */
interface DiskArgs {
  /** The actor's own folder. It is created if it does not exist. */
  readonly folder: string;
  /** False for clusters that end with their process. Nothing is synced then. */
  readonly isDurable: boolean;
}

/** Both append bytes, but `create` begins with an empty file. */
type Append = Extract<DiskCommand, { type: 'append' | 'create' }>;
type Replace = Extract<DiskCommand, { type: 'replace' }>;

const syncData = (descriptor: number): Promise<void> =>
  new Promise((resolve, reject) => fdatasync(descriptor, (error) => (error === null ? resolve() : reject(error))));

/** The suffix of a new version of a file until it is complete. A crash can leave such files. */
const draftSuffix = '.draft';

/** How often a write is retried while the disk is full. */
const fullRetryMs = 250;
const renewalBytes = 1024 * 1024;
const readBytesMax = 2 ** 30;

/**
 * All files that are written in parts use the same temporary file, so that an abandoned one is overwritten by the next.
 */
const draftOfParts = `parts${draftSuffix}`;
const brokenError = new Error('an earlier write failed');

/** Opens the folder in the actor's arguments. Throws if it cannot be created. */
export function openFileDisk(
  emit: (event: DiskEvent) => void,
  _self: unknown,
  { folder, isDurable }: DiskArgs,
): Port<DiskCommand> {
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  } catch (error) {
    // An error loses its code on the way to the main thread.
    throw isNoSpace(error) ? new Error(fullMessage(folder), { cause: error }) : error;
  }
  const disk = new FileDisk(folder, isDurable, emit);
  return { handle: (command) => disk.handle(command), close: () => disk.close() };
}

class FileDisk {
  readonly #folder: string;
  readonly #isDurable: boolean;
  readonly #emit: (event: DiskEvent) => void;
  readonly #reserve: DiskReserve;
  readonly #queue: DiskCommand[] = [];
  readonly #descriptors = new Map<string, number>();
  /**
   * Files that were created since the last sync of their folder. Until the next one, a crash can remove them
   * completely.
   */
  readonly #unsyncedEntries = new Set<string>();
  /** The bytes of an append that were written before the disk was full. */
  readonly #begun = new Map<Append, number>();
  #isRunning = false;
  #isClosed = false;
  /**
   * The reason why no write is possible any more, or null. After a failed write, the file would have a gap before the
   * next one.
   */
  #broken: Error | null = null;

  constructor(folder: string, isDurable: boolean, emit: (event: DiskEvent) => void) {
    this.#folder = folder;
    this.#isDurable = isDurable;
    this.#emit = emit;
    const tellFree = (freeBytes: number): void => emit({ type: 'space', freeBytes });
    // If the folder is deleted, writes to its open files would still succeed but be lost, so they are made to fail.
    this.#reserve = new DiskReserve(folder, isDurable, tellFree, () => {
      this.#broken = new Error(`the folder ${folder} was deleted`);
    });
  }

  handle(command: DiskCommand): void {
    if (isOptional(command)) {
      void this.#carryOutBeside(command);
      return;
    }
    if (!this.#isRunning && this.#broken === null && isAppend(command) && !this.#mustSync(command)) {
      const event = this.#write(command);
      if (event !== 'full') return this.#emit(event);
    }
    this.#queue.push(command);
    if (!this.#isRunning) void this.#run();
  }

  close(): void {
    this.#isClosed = true;
    this.#reserve.close();
    this.#queue.length = 0;
    if (!this.#isRunning) this.#closeDescriptors();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    // The thread first finishes its turn and sends its messages, so that other replicas write at the same time.
    await Promise.resolve();
    while (this.#queue.length > 0 && !this.#isClosed) {
      const first = this.#queue[0] as DiskCommand;
      const events = isAppend(first) ? await this.#appendGroup(first.file) : [await this.#carryOutFirst()];
      for (const event of events) this.#emit(event);
    }
    this.#isRunning = false;
    if (this.#isClosed) this.#closeDescriptors();
  }

  /**
   * Takes all appends to `file` from the head of the queue and writes them. Then syncs once, if any of them requires
   * it.
   */
  async #appendGroup(file: string): Promise<DiskEvent[]> {
    const group: Append[] = [];
    for (let next = this.#queue[0]; next !== undefined && isAppend(next) && next.file === file; next = this.#queue[0]) {
      group.push(next);
      this.#queue.shift();
    }
    const events: DiskEvent[] = [];
    for (const append of group) {
      events.push(this.#broken !== null ? failed(append.id, this.#broken) : await this.#writeWhenFree(append));
    }
    // The writes before the failed one were not synced. So all appends of the group have failed.
    if (this.#broken !== null) return group.map(({ id }, index) => asFailed(events[index], id));
    if (!group.some((append) => this.#mustSync(append))) return events;
    try {
      await syncData(this.#descriptor(file));
      if (this.#unsyncedEntries.delete(file)) await this.#syncFolder();
      return events;
    } catch (error) {
      this.#broken ??= brokenError;
      // After a failed fsync, a retry could report success without writing the data. So the appends fail, even if the
      // cause is a full disk.
      return group.map(({ id }) => failed(id, isNoSpace(error) ? fullMessage(this.#folder) : error));
    }
  }

  /** Waits while the disk is full. */
  async #writeWhenFree(append: Append): Promise<DiskEvent> {
    for (;;) {
      const event = this.#isClosed ? failed(append.id, brokenError) : this.#write(append);
      if (event !== 'full') return event;
      await sleep(fullRetryMs);
    }
  }

  /**
   * Writes the remaining bytes of an append. Returns `full` if there is not enough space for all of them and the
   * reserve is used up.
   */
  #write(append: Append): DiskEvent | 'full' {
    const { type, id, file, bytes } = append;
    let written = this.#begun.get(append) ?? 0;
    this.#reserve.noteWrite();
    for (;;) {
      try {
        if (type === 'create' && written === 0) {
          this.#forget(file);
          if (!append.sync && overwrite(join(this.#folder, file), bytes)) return { type: 'done', id };
        }
        const descriptor = this.#descriptor(file, type === 'create' && written === 0 ? 'w' : 'a');
        while (written < bytes.length) written += writeSync(descriptor, bytes, written);
        this.#begun.delete(append);
        return { type: 'done', id };
      } catch (error) {
        if (!isNoSpace(error)) {
          this.#broken ??= brokenError;
          return failed(id, error);
        }
        this.#begun.set(append, written);
        this.#forget(file);
        if (!this.#reserve.spend()) return 'full';
      }
    }
  }

  async #carryOutFirst(): Promise<DiskEvent> {
    const command = this.#queue.shift() as Exclude<DiskCommand, Append>;
    if (this.#broken !== null) return failed(command.id, this.#broken);
    for (;;) {
      try {
        return await this.#carryOut(command);
      } catch (error) {
        if (!isNoSpace(error) || this.#isClosed) {
          if (isWrite(command)) this.#broken ??= brokenError;
          return failed(command.id, error);
        }
        if (!this.#reserve.spend()) await sleep(fullRetryMs);
      }
    }
  }

  /** Replaces an optional file, whose write may fail, outside the queue. No other write may depend on this file. */
  async #carryOutBeside(command: Replace): Promise<void> {
    const { id, chunks } = command;
    try {
      const bytes = chunks.reduce((total, { length }) => total + length, 0);
      if (this.#broken !== null) throw this.#broken;
      if (!(await this.#reserve.hasRoomFor(bytes))) throw new Error(`no space for ${bytes} bytes`);
      const event = await this.#carryOut(command);
      if (!this.#isClosed) this.#emit(event);
    } catch (error) {
      if (command.part !== undefined) await rm(join(this.#folder, draftOfParts), { force: true }).catch(() => {});
      if (!this.#isClosed) this.#emit(failed(id, error));
    }
  }

  async #carryOut(command: Exclude<DiskCommand, Append>): Promise<DiskEvent> {
    const { id } = command;
    switch (command.type) {
      case 'list':
        return { type: 'listed', id, files: this.#list() };
      case 'read':
        return { type: 'read', id, bytes: await readIfPresent(join(this.#folder, command.file)) };
      case 'replace':
        await this.#replace(command);
        return { type: 'done', id };
      case 'renew':
        await renewBytes(join(this.#folder, command.file), command.from);
        return { type: 'done', id };
      case 'truncate':
        await truncateTo(join(this.#folder, command.file), command.bytes);
        return { type: 'done', id };
      case 'delete':
        this.#forget(command.file);
        await rm(join(this.#folder, command.file), { force: true });
        await this.#syncFolder();
        return { type: 'done', id };
      default:
        return unreachable(command);
    }
  }

  /**
   * Lists the files. This is the first command of each incarnation, so it also removes incomplete files of the previous
   * one.
   */
  #list(): string[] {
    const names = readdirSync(this.#folder);
    for (const draft of names.filter((name) => name.endsWith(draftSuffix))) rmSync(join(this.#folder, draft));
    return names.filter((name) => !name.endsWith(draftSuffix) && name !== reserveFile).sort();
  }

  async #replace({ file, chunks, part }: Replace): Promise<void> {
    this.#forget(file);
    const { offset = 0, isLast = true } = part ?? {};
    const draft = join(this.#folder, part === undefined ? file + draftSuffix : draftOfParts);
    try {
      const handle = await open(draft, offset === 0 ? 'w' : 'a', 0o600);
      try {
        if (offset > 0 && (await handle.stat()).size !== offset) throw new Error(`earlier parts of ${file} are lost`);
        for (const chunk of chunks) await handle.writeFile(chunk);
        if (this.#isDurable) await handle.sync();
      } finally {
        await handle.close();
      }
      if (!isLast) return;
      await replaceFile(draft, join(this.#folder, file));
    } catch (error) {
      // The incomplete file may occupy all remaining space.
      await rm(draft, { force: true }).catch(() => {});
      throw error;
    }
    await this.#syncFolder();
  }

  /** Syncs the folder. Only after that are new, renamed and deleted files durable. */
  async #syncFolder(): Promise<void> {
    if (this.#isDurable) await syncFolder(this.#folder);
  }

  #mustSync(append: Append): boolean {
    return append.sync && this.#isDurable;
  }

  #descriptor(file: string, flags = 'a'): number {
    const known = this.#descriptors.get(file);
    if (known !== undefined) return known;
    const descriptor = openSync(join(this.#folder, file), flags, 0o600);
    this.#descriptors.set(file, descriptor);
    this.#unsyncedEntries.add(file);
    return descriptor;
  }

  #forget(file: string): void {
    const descriptor = this.#descriptors.get(file);
    if (descriptor === undefined) return;
    this.#descriptors.delete(file);
    closeSync(descriptor);
  }

  #closeDescriptors(): void {
    for (const file of this.#descriptors.keys()) this.#forget(file);
  }
}

/** Returns whether later commands can depend on this write. */
function isWrite(command: DiskCommand): boolean {
  return command.type !== 'list' && command.type !== 'read' && command.type !== 'delete' && !isOptional(command);
}

function isOptional(command: DiskCommand): command is Replace {
  return command.type === 'replace' && command.isOptional;
}

function isAppend(command: DiskCommand): command is Append {
  return command.type === 'append' || command.type === 'create';
}

function failed(id: number, error: unknown): DiskEvent {
  return { type: 'failed', id, message: error instanceof Error ? error.message : String(error) };
}

function asFailed(event: DiskEvent | undefined, id: number): DiskEvent {
  return event?.type === 'failed' ? event : failed(id, brokenError);
}

/**
 * Writes the existing bytes from `from` on again. The next sync then writes them to the disk, even if an earlier sync
 * has failed.
 */
async function renewBytes(path: string, from: number): Promise<void> {
  const file = await open(path, 'r+');
  try {
    const buffer = new Uint8Array(renewalBytes);
    for (let at = from; ;) {
      const { bytesRead } = await file.read(buffer, 0, buffer.length, at);
      if (bytesRead === 0) break;
      for (let written = 0; written < bytesRead;) {
        written += (await file.write(buffer, written, bytesRead - written, at + written)).bytesWritten;
      }
      at += bytesRead;
    }
    await file.sync();
  } finally {
    await file.close();
  }
}

async function truncateTo(path: string, bytes: number): Promise<void> {
  const file = await open(path, 'r+');
  try {
    await file.truncate(bytes);
    await file.sync();
  } finally {
    await file.close();
  }
}

async function readIfPresent(path: string): Promise<Uint8Array | null> {
  const file = await open(path, 'r').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return null;
    throw error;
  });
  if (file === null) return null;
  try {
    // A single read, because `readFile` reads a large file in thousands of pieces.
    const bytes = new Uint8Array((await file.stat()).size);
    let length = 0;
    while (length < bytes.length) {
      const { bytesRead } = await file.read(bytes, length, Math.min(readBytesMax, bytes.length - length), length);
      if (bytesRead === 0) break;
      length += bytesRead;
    }
    return bytes.subarray(0, length);
  } finally {
    await file.close();
  }
}

/**
 * Writes over a file of the same length, and returns false for any other. On ext4, emptying a file first takes ten
 * times as long, because that writes it to the disk. A replica rewrites two small files ten times a second.
 */
function overwrite(path: string, bytes: Uint8Array): boolean {
  if (statSync(path, { throwIfNoEntry: false })?.size !== bytes.length) return false;
  const descriptor = openSync(path, 'r+');
  try {
    return writeSync(descriptor, bytes, 0, bytes.length, 0) === bytes.length;
  } finally {
    closeSync(descriptor);
  }
}
