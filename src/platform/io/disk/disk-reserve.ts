/**
 * Keeps a 4 MiB file in a store replica's folder and deletes it when a write finds the disk full, so that the
 * write-ahead log can still grow for a while. The Disk port (file-disk.ts) has one reserve for each folder. The class
 * also polls the free space and reports notable changes.
 */
import { randomFillSync } from 'node:crypto';
import { existsSync, rmSync, statSync } from 'node:fs';
import { open, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';

export const reserveFile = 'reserve';
const reserveBytes = 4 * 1024 * 1024;
const pieceBytes = 256 * 1024;
/** What must remain free when the reserve is written, so that it does not itself fill the disk. */
const besideReserveBytes = 4 * 1024 * 1024;
/** What must remain free for the log while a snapshot is written. */
const logRoomBytes = 1024 * 1024;
/** A change is reported if it is larger than this part of the last reported value. */
const notableShare = 1 / 16;
/** How soon the free space is checked after a write, and how often without writes: others can fill or free the disk. */
const checkAfterWriteMs = 1_000;
const idleCheckMs = 5_000;

export class DiskReserve {
  readonly #folder: string;
  readonly #path: string;
  readonly #isWanted: boolean;
  readonly #onChange: (freeBytes: number) => void;
  readonly #onGone: () => void;
  #timer: NodeJS.Timeout | null = null;
  /** Whether the next check is soon. */
  #isCheckSoon = false;
  #isHeld: boolean;
  /** The free space that was last reported. */
  #reportedBytes = Number.POSITIVE_INFINITY;
  #isClosed = false;

  /**
   * Without `isWanted`, no space is reserved, but the free space is still checked. `onGone` is called when somebody has
   * deleted the folder.
   */
  constructor(folder: string, isWanted: boolean, onChange: (freeBytes: number) => void, onGone: () => void) {
    this.#folder = folder;
    this.#isWanted = isWanted;
    this.#path = join(folder, reserveFile);
    this.#onChange = onChange;
    this.#onGone = onGone;
    this.#isHeld = statSync(this.#path, { throwIfNoEntry: false })?.size === reserveBytes;
  }

  /** Checks the free space soon. Must be called when something is written. */
  noteWrite(): void {
    if (this.#isCheckSoon) return;
    this.#isCheckSoon = true;
    this.#scheduleCheck(checkAfterWriteMs);
  }

  /** Deletes the reserve, because a write found no space. Returns false if it was deleted before. */
  spend(): boolean {
    const wasHeld = this.#isHeld;
    this.#isHeld = false;
    rmSync(this.#path, { force: true });
    this.noteWrite();
    this.#report(0);
    return wasHeld;
  }

  /** Returns whether this number of bytes can be written so that the log can still grow. */
  async hasRoomFor(bytes: number): Promise<boolean> {
    return (await this.#freeBytes()) - bytes >= logRoomBytes;
  }

  close(): void {
    this.#isClosed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  #scheduleCheck(ms: number): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = this.#isClosed ? null : setTimeout(() => void this.#check(), ms).unref();
  }

  async #check(): Promise<void> {
    if (this.#isClosed) return;
    // A deleted folder only matters if the data is meant to be durable, which is when a reserve is wanted.
    if (this.#isWanted && !existsSync(this.#folder)) return this.#onGone();
    this.#isCheckSoon = false;
    const freeBytes = await this.#freeBytes();
    const needsReserve = this.#isWanted && !this.#isHeld && freeBytes >= reserveBytes + besideReserveBytes;
    if (needsReserve) await this.#fill();
    if (!this.#isCheckSoon) this.#scheduleCheck(this.#isHeld || !this.#isWanted ? idleCheckMs : checkAfterWriteMs);
    // If not even the reserve can be written, the reported space belongs to others, for example because of a quota.
    this.#report(needsReserve && !this.#isHeld ? 0 : freeBytes);
  }

  #report(freeBytes: number): void {
    if (this.#isClosed || !isNotable(this.#reportedBytes, freeBytes)) return;
    this.#reportedBytes = freeBytes;
    this.#onChange(freeBytes);
  }

  async #freeBytes(): Promise<number> {
    try {
      const { blocks, bavail, bsize } = await statfs(this.#folder);
      // Some file systems do not report their size: the call fails, or there are no blocks, as in a tmpfs without a
      // limit. Then only a write shows whether there is space.
      return blocks === 0 ? Number.POSITIVE_INFINITY : bavail * bsize;
    } catch {
      return Number.POSITIVE_INFINITY;
    }
  }

  /** Writes the reserve. The bytes are random, so that file systems cannot compress them. */
  async #fill(): Promise<void> {
    try {
      const file = await open(this.#path, 'w');
      try {
        const piece = Buffer.allocUnsafe(pieceBytes);
        for (let written = 0; written < reserveBytes; written += pieceBytes)
          await file.writeFile(randomFillSync(piece));
      } finally {
        await file.close();
      }
      // In the meantime, a write may have found no space and deleted the reserve.
      this.#isHeld = !this.#isClosed && existsSync(this.#path);
    } catch {
      await rm(this.#path, { force: true }).catch(() => {});
    }
  }
}

function isNotable(beforeBytes: number, nowBytes: number): boolean {
  if (beforeBytes === nowBytes) return false;
  if (!Number.isFinite(beforeBytes) || !Number.isFinite(nowBytes)) return true;
  return Math.abs(nowBytes - beforeBytes) > beforeBytes * notableShare;
}
