/**
 * Decides whether a replica has room for new data: on its disk, and in its quota. A part of both is kept for requests
 * without which the cluster could not continue, or could never free space again.
 */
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
  readonly #quotaBytes: number;
  readonly #reserveBytes: number;
  /** The size of the state that the log had when the replica started. */
  startBytes = 0;
  #freeBytes = Number.POSITIVE_INFINITY;
  #disk: DiskSpace = 'enough';

  constructor(quotaBytes: number) {
    this.#quotaBytes = quotaBytes;
    this.#reserveBytes = Math.min(quotaReserveBytes, quotaBytes / 10);
  }

  /**
   * The quota that the entries of this start record. A store that starts full, or with a quota below its size,
   * gets a whole reserve. Otherwise nobody could be elected, and nothing could be deleted.
   */
  get entryBytes(): number {
    return wholeQuota(Math.max(this.#quotaBytes, this.startBytes + this.#reserveBytes));
  }

  /** The space on the disk, by the last call of `refusal`. */
  get disk(): DiskSpace {
    return this.#disk;
  }

  /** Sets the free space on the disk. */
  setFree(bytes: number): void {
    this.#freeBytes = bytes;
  }

  /** Returns why new data are refused while the state has this size, or null if they are accepted. */
  refusal(stateBytes: number): string | null {
    const neededBytes = stateBytes + diskLowBytes * (this.#disk === 'low' ? enoughFactor : 1);
    const isScarce = this.#freeBytes < (stateBytes + segmentBytesMax) * scarceFactor;
    this.#disk = this.#freeBytes < neededBytes ? 'low' : isScarce ? 'scarce' : 'enough';
    if (this.#disk === 'low') {
      const free = megabytes(this.#freeBytes);
      return `the disk has only ${free} of free space, and the store needs ${megabytes(neededBytes)}; free space on the disk, or delete objects`;
    }
    if (stateBytes + this.#reserveBytes <= this.#quotaBytes) return null;
    return `the store is full: it has ${megabytes(stateBytes)} of ${megabytes(this.#quotaBytes)}; delete objects, or raise store.quotaBytes`;
  }
}

/** Returns a quota with the same effect that can be stored: no fraction, and not infinite. */
export function wholeQuota(quotaBytes: number): number {
  return Math.min(Math.floor(quotaBytes), Number.MAX_SAFE_INTEGER);
}

function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0)} MB`;
}
