/**
 * The versions of one key since the last compaction, in ascending order of modRevision. Follows etcd
 * server/storage/mvcc/key_index.go.
 *
 * Difference to etcd: there are no generations. A transaction changes a key at most once, so a main revision identifies
 * a version. A tombstone ends one incarnation of the key. Example, with a key that is put at 2 and 4, deleted at 5, and
 * put at 9:
 *
 *   [ v1@2, v2@4, tombstone@5, v1@9 ]
 *   compact(4) drops v1@2.
 *   compact(5) drops v2@4 and keeps the tombstone, which a watch from revision 5 still needs.
 *   compact(6) drops the tombstone.
 */
import { assert } from '../../base/assert.ts';
import { isTombstone, type Revision } from './key-value.ts';
import { type StoredVersion } from './stored-version.ts';

export type KeyHistory = StoredVersion[];

/** Returns the current version of the key, or null if the key is deleted. */
export function liveVersion(history: KeyHistory): StoredVersion | null {
  const last = history[history.length - 1];
  return last === undefined || isTombstone(last) ? null : last;
}

/** Returns the version of the key at `revision`, or null if the key did not exist then. */
export function versionAt(history: KeyHistory, revision: Revision): StoredVersion | null {
  const index = firstAfter(history, revision) - 1;
  const found = history[index];
  return found === undefined || isTombstone(found) ? null : found;
}

/** Returns the revision of the first change at or after `revision`, or null. */
export function nextChange(history: KeyHistory, revision: Revision): Revision | null {
  return history[firstAfter(history, (revision - 1) as Revision)]?.modRevision ?? null;
}

/** Adds the newest version. */
export function appendVersion(history: KeyHistory, keyValue: StoredVersion): void {
  const last = history[history.length - 1];
  assert(last === undefined || last.modRevision < keyValue.modRevision, 'a key changes once per revision', {
    key: keyValue.key,
    last: last?.modRevision,
    next: keyValue.modRevision,
  });
  // A tombstone has version 0. So the next version is 1, and a tombstone cannot follow a tombstone.
  const isNext =
    last === undefined || keyValue.version === (isTombstone(keyValue) && !isTombstone(last) ? 0 : last.version + 1);
  assert(isNext, 'versions of a key count up', { key: keyValue.key, last: last?.version, next: keyValue.version });
  history.push(keyValue);
}

/**
 * Returns the index of the first version that is newer than `revision`. Starts the search at the newest versions,
 * because they are requested most.
 */
function firstAfter(history: KeyHistory, revision: Revision): number {
  let high = history.length;
  if (high === 0 || (history[high - 1] as StoredVersion).modRevision <= revision) return high;
  let low = 0;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((history[middle] as StoredVersion).modRevision <= revision) low = middle + 1;
    else high = middle;
  }
  return low;
}
