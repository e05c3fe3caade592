/**
 * A hash of all versions that reads or watchers can reach. It is the sum of their checksums, so it follows each write
 * and compaction without a scan, and a keyspace from a snapshot has the same hash as one that applied the log.
 */
import { crc32c, fnv1a, mixNumber } from '../../base/hash.ts';
import type { KeyValue } from './key-value.ts';
import { isTombstone } from './key-value.ts';
import { type StoredVersion } from './stored-version.ts';

export class HistoryHash {
  #sum = 0;
  /** For each revision above the floor: the sum of the versions that become unreachable when the floor gets there. */
  readonly #expiring: number[] = [];
  /** The sum of the tombstones of the last revision. They stay for one revision more than the versions they end. */
  #tombstones = 0;

  get value(): number {
    return this.#sum >>> 0;
  }

  /** Adds a version from below the floor. */
  addBase({ checksum }: StoredVersion): void {
    this.#sum = (this.#sum + checksum) | 0;
  }

  /** Adds the versions of the next revision. */
  addRevision(versions: readonly StoredVersion[]): void {
    let expiring = this.#tombstones;
    this.#tombstones = 0;
    for (const version of versions) {
      const { checksum: added, previous } = version;
      this.#sum = (this.#sum + added) | 0;
      if (isTombstone(version)) this.#tombstones = (this.#tombstones + added) | 0;
      if (previous !== null) expiring = (expiring + previous.checksum) | 0;
    }
    this.#expiring.push(expiring);
  }

  /** Moves the floor, so that this number of revisions stays above it. */
  compact(keptRevisions: number): void {
    for (const expired of this.#expiring.splice(0, this.#expiring.length - keptRevisions)) {
      this.#sum = (this.#sum - expired) | 0;
    }
  }
}

export function checksumOf({ key, value, createRevision, modRevision, version, lease }: KeyValue): number {
  const content = crc32c(value, fnv1a(key));
  return mixNumber(mixNumber(mixNumber(mixNumber(content, createRevision), modRevision), version), lease) | 0;
}
