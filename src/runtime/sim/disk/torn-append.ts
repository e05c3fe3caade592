/**
 * Draws what a power failure leaves of an actor's simulated disk, a folder of append-only files such as a database's
 * write-ahead log. Each file keeps a random prefix of its unsynced bytes. This is stricter than a real disk, because
 * the cut can be within a sector, so log recovery must cope with any cut. Writes are never reordered.
 */
import { assert } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import type { DataOutcome, DirtyFile } from './dirty-file.ts';
import { type FolderInode, sectorBytes } from './inode.ts';
import type { Survivors, Unsynced } from './power-failure.ts';

/** Keeps a prefix of the appends to each file, and a prefix of the deletions. */
export function drawTornAppends(
  unsynced: Unsynced,
  folder: FolderInode,
  zerosChance: number,
  random: Random,
): Survivors {
  const files = [...folder.children.values()].flatMap((inode) => unsynced.files.filter(({ file }) => file === inode));
  const outcomes = new Map(files.map((dirty) => [dirty, tear(dirty, zerosChance, random)]));
  const deletions = unsynced.metadata.filter(({ operation }) => operation.type === 'delete');
  const undone = new Set(deletions.slice(random.integer(0, deletions.length)));
  return { metadata: unsynced.metadata.filter((change) => !undone.has(change)), files: outcomes };
}

/** With `zerosChance`, the last sectors are zeros, because some file systems extend a file before they write it. */
function tear(dirty: DirtyFile, zerosChance: number, random: Random): DataOutcome {
  const { changes, file } = dirty;
  const isLog = changes.every(({ at, bytes, sizeBefore }) => bytes !== null && at === sizeBefore);
  assert(isLog, 'a log is only appended to');
  const durableBytes = dirty.sizeAt(0);
  const size = random.integer(durableBytes, file.size);
  const unwrittenFrom = random.chance(zerosChance)
    ? random.integer(Math.floor(durableBytes / sectorBytes), Math.ceil(size / sectorBytes))
    : Infinity;
  return {
    sizeVersion: changes.filter(({ sizeAfter }) => sizeAfter <= size).length,
    size,
    versionOf: (sector) => (sector < unwrittenFrom ? Infinity : 0),
  };
}
