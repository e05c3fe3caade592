/**
 * Draws what a power failure leaves of the changes that no sync has covered, and tells which losses ext4 prevents in
 * its default mode (data=ordered, auto_da_alloc). That file system promises more than POSIX:
 *
 * - One journal has the changes of names, attributes and sizes, so a crash keeps a prefix of them. Each sync that
 *   commits it covers all earlier ones, and it is committed every five seconds.
 * - Appended data is written before the size that shows it.
 * - The data of a file is written before a rename with which it replaces another file. That of a file which was
 *   emptied and rewritten is written with the first commit after it was closed.
 *
 * See table 1 of Pillai et al., "All File Systems Are Not Created Equal" (OSDI 2014), and ext4(5).
 */
import type { Random } from '../../../base/random.ts';
import { type Caller, type Change, type DataChange, describeOperation, type MetadataChange } from './change.ts';
import type { Damage, DataOutcome, DirtyFile } from './dirty-file.ts';
import { pageBytes, sectorBytes, unitsOf } from './inode.ts';

/** What one machine has changed in a volume, and is not known to be on the disk. */
export interface Unsynced {
  readonly metadata: readonly MetadataChange[];
  readonly files: readonly DirtyFile[];
  /** The sequence number up to which ext4 would have committed its journal. */
  readonly committed: number;
}

/** The unsynced changes that have reached the disk. The metadata that these changes build on survives, too. */
export interface Survivors {
  readonly metadata: readonly MetadataChange[];
  /** A file without an outcome loses nothing. */
  readonly files: ReadonlyMap<DirtyFile, DataOutcome>;
}

export interface Loss {
  readonly caller: Caller;
  /** Such as `the write to /data/log`. */
  readonly text: string;
  readonly isPossibleOnExt4: boolean;
}

/** The share of crashes that keep to the rules of ext4, so that a bug that is possible there usually shows there. */
const ext4Chance = 0.6;
/**
 * Each file draws one of these as the probability that a page was written back. With a single fixed probability, a
 * large file would never end up almost complete or entirely unchanged.
 */
const writtenChances = [0, 0.5, 0.5, 0.9, 1];
const tornPageChance = 0.25;

export function drawSurvivors({ metadata, files, committed }: Unsynced, random: Random, isOnExt4 = false): Survivors {
  const isExt4 = isOnExt4 || random.chance(ext4Chance);
  const sequences = [...metadata, ...files.flatMap(({ changes }) => changes)].map(({ sequence }) => sequence);
  const least = isExt4 ? committed : 0;
  const journalEnd = random.chance(0.3) ? Infinity : random.pick([least, ...sequences.filter((each) => each > least)]);
  const kept = metadata.filter(({ sequence }) => sequence <= journalEnd || (!isExt4 && random.chance(0.3)));
  const orderedBefore = orderingBy(kept);
  const outcomeOf = (dirty: DirtyFile): DataOutcome => {
    const { changes } = dirty;
    const countTo = (isLast: (change: DataChange) => boolean): number => changes.findLastIndex(isLast) + 1;
    const synced = countTo(({ isSynced }) => isSynced);
    if (!isExt4) return drawData(dirty, random.integer(synced, changes.length), { isExt4, mayGrow: true }, random);
    const ordered = orderedBefore(dirty);
    const min = Math.max(
      synced,
      countTo(({ sequence, bytes }) => sequence < ordered || (bytes === null && sequence <= journalEnd)),
    );
    const max = Math.max(
      min,
      countTo(({ sequence }) => sequence <= journalEnd),
    );
    const sizeVersion = random.integer(min, max);
    return drawData(dirty, sizeVersion, { isExt4, mayGrow: sizeVersion < max }, random);
  };
  return { metadata: kept, files: new Map(files.map((dirty) => [dirty, outcomeOf(dirty)])) };
}

function drawData(
  dirty: DirtyFile,
  sizeVersion: number,
  { isExt4, mayGrow }: { readonly isExt4: boolean; readonly mayGrow: boolean },
  random: Random,
): DataOutcome {
  const next = dirty.changes[sizeVersion];
  const least = dirty.sizeAt(sizeVersion);
  // The size can end within an append, where the writeback had got to.
  const cuts = mayGrow && next?.bytes ? unitsOf(least, next.sizeAfter - least, pageBytes).slice(1) : [];
  const size = cuts.length > 0 && random.chance(0.5) ? random.pick(cuts) * pageBytes : least;
  const versions = drawVersions(dirty, random);
  for (const [index, { at, bytes, sizeBefore, isSynced }] of dirty.changes.entries()) {
    if (bytes === null || !(isSynced || (isExt4 && index <= sizeVersion))) continue;
    const from = isSynced ? at : Math.max(at, sizeBefore);
    for (const sector of unitsOf(from, Math.max(0, at + bytes.length - from), sectorBytes))
      versions.set(sector, Math.max(versions.get(sector) ?? 0, index + 1));
  }
  return { sizeVersion, size, versionOf: (sector) => versions.get(sector) ?? 0 };
}

/** Draws for each sector how many changes it has got. Those of a page agree, unless its writeback was interrupted. */
function drawVersions({ changes }: DirtyFile, random: Random): Map<number, number> {
  const writesByPage = new Map<number, number[]>();
  for (const [index, { at, bytes }] of changes.entries())
    for (const page of unitsOf(at, bytes?.length ?? 0, pageBytes)) {
      const writes = writesByPage.get(page) ?? [];
      writesByPage.set(page, writes);
      writes.push(index);
    }
  const writtenChance = random.pick(writtenChances);
  const versions = new Map<number, number>();
  for (const [page, writes] of writesByPage) {
    const version = random.chance(writtenChance) ? changes.length : random.pick(writes);
    const isTorn = version < changes.length && random.chance(tornPageChance);
    for (const sector of unitsOf(page * pageBytes, pageBytes, sectorBytes))
      versions.set(sector, isTorn && random.chance(0.5) ? version + 1 : version);
  }
  return versions;
}

/** Tells before which sequence number ext4 has written the appended data of a file, if these changes survive. */
function orderingBy(metadata: readonly MetadataChange[]): (dirty: DirtyFile) => number {
  const renames = new Map(metadata.map(({ replacement, sequence }) => [replacement, sequence]));
  return ({ file, orderedBefore }) => Math.max(orderedBefore, renames.get(file) ?? 0);
}

export interface CrashOutcome {
  readonly kept: readonly MetadataChange[];
  readonly lost: readonly MetadataChange[];
  readonly damages: ReadonlyMap<DirtyFile, readonly Damage[]>;
  /** The sequence number up to which the journal of ext4 would be on the disk, given what has survived. */
  readonly journalEnd: number;
}

/** Returns one loss for each path whose name or attributes have lost changes, and one for each damaged file. */
export function describeLosses({ kept, lost, damages, journalEnd }: CrashOutcome): readonly Loss[] {
  const byPath = new Map<string, MetadataChange[]>();
  for (const change of lost) {
    const same = byPath.get(change.operation.path) ?? [];
    byPath.set(change.operation.path, same);
    same.push(change);
  }
  const ofMetadata = [...byPath.values()].flatMap((same) =>
    lossOf(same, '', !same.some(({ sequence }) => sequence <= journalEnd)),
  );
  const orderedBefore = orderingBy(kept);
  const ofData = [...damages].flatMap(([dirty, all]) => {
    const ordered = orderedBefore(dirty);
    const isPrevented = ({ isHole, change: { sequence, bytes, sizeBefore, sizeAfter } }: Damage): boolean =>
      isHole ||
      (bytes === null && sequence <= journalEnd) ||
      (sequence < ordered && sizeAfter > Math.max(sizeBefore, dirty.file.size));
    const changes = [...new Set(all.map(({ change }) => change))];
    const [first] = all;
    const sectors = unitsOf(first?.change.at ?? 0, first?.change.bytes?.length ?? 0, sectorBytes);
    const isTorn = all.filter(({ change }) => change === first?.change).length < sectors.length;
    const holes = all.some(({ isHole }) => isHole) ? ', which leaves zeros' : '';
    const losses = dirty.file.nameCount === 0 ? [] : lossOf(changes, holes, !all.some(isPrevented));
    return losses.map((loss) => (isTorn ? { ...loss, text: `a part of ${loss.text}` } : loss));
  });
  return [...ofMetadata, ...ofData];
}

function lossOf([first, ...later]: readonly Change[], suffix: string, isPossibleOnExt4: boolean): readonly Loss[] {
  if (first === undefined) return [];
  const text = `${describeOperation(first.operation)}${later.length > 0 ? `, and ${later.length} later` : ''}${suffix}`;
  return [{ caller: first.caller, text, isPossibleOnExt4 }];
}
