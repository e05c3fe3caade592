/**
 * Tells whether a replica has room for new data, on its disk and in its quota. The replica refuses requests itself only
 * for its disk. The quota is enforced when an entry is applied (../mvcc/space.ts), so concurrent writes cannot pass it.
 */
import { checkSpace, type Space } from '../mvcc/space.ts';
import { diskLowBytes, quotaReserveBytes, segmentBytesMax } from './limits.ts';

/**
 * How much space the disk has.
 * - `scarce`: the log must not keep what a snapshot replaces.
 * - `low`: new data are refused, and a snapshot is made whenever it frees space.
 */
export type DiskSpace = 'enough' | 'scarce' | 'low';

/** Space is scarce if less is free than this many full segments and snapshots. */
const scarceFactor = 2;
/** When the disk was low, this multiple of the limit must be free before new data are accepted again. */
const enoughFactor = 2;

export class Quota {
  /** The quota and reserve that this replica writes into each entry that it proposes. */
  readonly space: Space;
  #freeBytes = Number.POSITIVE_INFINITY;
  #disk: DiskSpace = 'enough';
  /** The size of the last write that was refused, until there is room for it. */
  #refusedBytes = 0;
  #diskProblem: string | null = null;
  #problem: string | null = null;

  constructor(quotaBytes: number) {
    const whole = wholeQuota(quotaBytes);
    this.space = { quotaBytes: whole, reserveBytes: Math.min(quotaReserveBytes, Math.floor(whole / 10)) };
  }

  get disk(): DiskSpace {
    return this.#disk;
  }

  /** Why the disk has no room for new data, or null. */
  get diskProblem(): string | null {
    return this.#diskProblem;
  }

  /** Why all new data are refused, or null. */
  get problem(): string | null {
    return this.#problem;
  }

  /** Whether a compaction is urgent. A store that is not full can still lack the room for a large write. */
  get isShort(): boolean {
    return this.#problem !== null || this.#refusedBytes > 0;
  }

  /** Sets the free space on the disk. */
  setFree(bytes: number): void {
    this.#freeBytes = bytes;
  }

  /** Notes a write that the quota has refused. No compaction helps one that is larger than the quota. */
  refused(neededBytes: number): void {
    if (neededBytes <= this.space.quotaBytes) this.#refusedBytes = neededBytes;
  }

  /** Updates the getters for a state of this size. */
  measure(bytes: number): void {
    const { quotaBytes, reserveBytes } = this.space;
    const neededBytes = bytes + diskLowBytes * (this.#disk === 'low' ? enoughFactor : 1);
    const isScarce = this.#freeBytes < (bytes + segmentBytesMax) * scarceFactor;
    this.#disk = this.#freeBytes < neededBytes ? 'low' : isScarce ? 'scarce' : 'enough';
    this.#diskProblem = this.#disk === 'low' ? lowDiskText(this.#freeBytes, neededBytes) : null;
    this.#problem = this.#diskProblem ?? (bytes + reserveBytes > quotaBytes ? fullStoreText(bytes, quotaBytes) : null);
    if (checkSpace(bytes, this.#refusedBytes, this.space) === null) this.#refusedBytes = 0;
  }
}

/** Describes a store without room for new data, or for a write of `neededBytes`. */
export function fullStoreText(bytes: number, quotaBytes: number, neededBytes = 0): string {
  const needed =
    bytes < quotaBytes && bytes + neededBytes > quotaBytes ? `, and the write needs ${neededBytes} bytes` : '';
  return `the store is full: it has ${megabytes(bytes)} of ${megabytes(quotaBytes)}${needed}; delete objects, keys or leases, or raise store.quotaBytes`;
}

function lowDiskText(freeBytes: number, neededBytes: number): string {
  return `the disk has only ${megabytes(freeBytes)} of free space, and the store needs ${megabytes(neededBytes)}; free space on the disk, or delete objects`;
}

/** Returns a quota with the same effect that can be stored: no fraction, and not infinite. */
export function wholeQuota(quotaBytes: number): number {
  return Math.min(Math.floor(quotaBytes), Number.MAX_SAFE_INTEGER);
}

function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0)} MB`;
}
