/**
 * The changes of names and attributes that are not on the disk yet. POSIX promises no order among them, and btrfs does
 * reorder them. But a file system is consistent after a crash, so a change cannot survive without those that it builds
 * on: there is no file in a folder that was never created. Each change lists such facts as keys.
 */
import { assert } from '../../base/assert.ts';
import type { Entry, MetadataChange } from './change.ts';
import type { Inode } from './inode.ts';

export type Dependencies = Pick<MetadataChange, 'needs' | 'provides'>;

const creationOf = ({ number }: Inode): string => `creation of ${number}`;
const entriesOf = ({ number }: Inode): string => `entries of ${number}`;
const attributesOf = ({ number }: Inode): string => `attributes of ${number}`;

/** Must be called before the entries are set. */
export function dependenciesOfEntries(entries: readonly Entry[]): Dependencies {
  const named = entries.flatMap(([, , inode]) => inode ?? []);
  const unnamed = entries.flatMap(([folder, name]) => folder.children.get(name) ?? []);
  const removed = unnamed.filter((inode) => !named.includes(inode));
  // The changes of one name keep their order, and so do those of the names of one inode.
  const ordered = [
    ...entries.map(([folder, name]) => `${folder.number}/${name}`),
    ...[...named, ...unnamed].map(({ number }) => `names of ${number}`),
    // In another order, two moves could put a folder into itself.
    ...(named.some((inode) => inode.type === 'folder' && inode.nameCount > 0) ? ['moves of folders'] : []),
  ];
  const folders = entries.map(([folder]) => folder);
  return {
    needs: [...ordered, ...folders.map(creationOf), ...removed.map(entriesOf)],
    provides: [...ordered, ...folders.map(entriesOf), ...named.filter((one) => one.nameCount === 0).map(creationOf)],
  };
}

export function dependenciesOfAttributes(inode: Inode): Dependencies {
  return { needs: [creationOf(inode), attributesOf(inode)], provides: [attributesOf(inode)] };
}

export class Journal {
  #changes: MetadataChange[] = [];

  /** In the order of their calls. */
  get changes(): readonly MetadataChange[] {
    return this.#changes;
  }

  add(change: MetadataChange): void {
    assert(change.sequence > (this.#changes.at(-1)?.sequence ?? 0), 'changes come in order', change.operation);
    this.#changes.push(change);
  }

  /**
   * Returns what a sync covers that began after the change `sequence`. For a folder, these are its entries. The sync of
   * a file covers no rename, link or deletion. It does cover the creation, for which fsync(2) also asks for a sync of
   * the folder, because ext4, XFS and btrfs all make that durable.
   */
  coveredBy(inode: Inode, sequence: number, isDataOnly: boolean): ReadonlySet<MetadataChange> {
    const needs = [creationOf(inode), entriesOf(inode), ...(isDataOnly ? [] : [attributesOf(inode)])];
    const earlier = this.#changes.filter((change) => change.sequence <= sequence);
    return closure(earlier, new Set(), new Set(needs));
  }

  /** Adds the changes that these build on. */
  withDependencies(changes: Iterable<MetadataChange>): ReadonlySet<MetadataChange> {
    return closure(this.#changes, new Set(changes), new Set());
  }

  remove(changes: ReadonlySet<MetadataChange>): void {
    if (changes.size > 0) this.#changes = this.#changes.filter((change) => !changes.has(change));
  }

  /** Undoes a change on which no other one builds. */
  undo(change: MetadataChange): void {
    const index = this.#changes.lastIndexOf(change);
    assert(index >= 0, 'a durable change is never undone', change.operation);
    this.#changes.splice(index, 1);
    change.undo();
    change.restoreTimes();
  }
}

/** A change depends only on earlier ones, so one pass from the end finds them all. */
function closure(all: readonly MetadataChange[], found: Set<MetadataChange>, needed: Set<string>): Set<MetadataChange> {
  for (const change of all.toReversed()) {
    if (!found.has(change) && !change.provides.some((key) => needed.has(key))) continue;
    found.add(change);
    for (const key of change.needs) needed.add(key);
  }
  return found;
}
