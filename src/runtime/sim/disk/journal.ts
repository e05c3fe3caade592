/**
 * The journal of a simulated file system (volume.ts): the changes of names and attributes that are not on the disk yet.
 * POSIX promises no order among them, and btrfs does reorder them. But a file system is consistent after a crash, so a
 * change cannot survive without those that it builds on. Each change states this with keys: `mkdir` provides `creation
 * of 7` for the new folder's inode, and creating a file in that folder needs this key.
 */
import { assert } from '../../../base/assert.ts';
import type { Entry, MetadataChange } from './change.ts';
import type { Inode } from './inode.ts';

export type Dependencies = Pick<MetadataChange, 'needs' | 'provides'>;

const creationOf = ({ number }: Inode): string => `creation of ${number}`;
const entriesOf = ({ number }: Inode): string => `entries of ${number}`;
const namesOf = ({ number }: Inode): string => `names of ${number}`;
const attributesOf = ({ number }: Inode): string => `attributes of ${number}`;

/** Must be called before the entries are set. */
export function dependenciesOfEntries(entries: readonly Entry[]): Dependencies {
  const named = entries.flatMap(([, , inode]) => inode ?? []);
  const unnamed = entries.flatMap(([folder, name]) => folder.children.get(name) ?? []);
  const removed = unnamed.filter((inode) => !named.includes(inode));
  // The changes of one name keep their order, and so do those of the names of one inode.
  const ordered = [
    ...entries.map(([folder, name]) => `${folder.number}/${name}`),
    ...[...named, ...unnamed].map(namesOf),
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
  readonly #changes = new Set<MetadataChange>();
  /** By key, in the order of their calls. A sync thus costs nothing for the changes that it does not cover. */
  readonly #providers = new Map<string, Set<MetadataChange>>();
  #lastSequence = 0;

  /** In the order of their calls. */
  get changes(): readonly MetadataChange[] {
    return [...this.#changes];
  }

  add(change: MetadataChange): void {
    assert(change.sequence > this.#lastSequence, 'changes come in order', change.operation);
    this.#lastSequence = change.sequence;
    this.#changes.add(change);
    for (const key of change.provides) this.#providers.set(key, (this.#providers.get(key) ?? new Set()).add(change));
  }

  /** Returns whether a crash can still change the names of an inode. */
  hasNamesOf(inode: Inode): boolean {
    return this.#providers.has(namesOf(inode));
  }

  /**
   * Returns what a sync covers that began after the change `sequence`. For a folder, these are its entries. The sync of
   * a file covers no rename, link or deletion. It does cover the creation, for which fsync(2) also asks for a sync of
   * the folder, because ext4, XFS and btrfs all make that durable.
   */
  coveredBy(inode: Inode, sequence: number, isDataOnly: boolean): ReadonlySet<MetadataChange> {
    const needs = [creationOf(inode), entriesOf(inode), ...(isDataOnly ? [] : [attributesOf(inode)])];
    return this.withDependencies(needs.flatMap((key) => this.#providersOf(key, sequence)));
  }

  /** Adds the changes that these build on. */
  withDependencies(changes: readonly MetadataChange[]): ReadonlySet<MetadataChange> {
    const found = new Set<MetadataChange>();
    const searchedTo = new Map<string, number>();
    // The latest comes first, so that a key is seldom searched twice.
    const waiting = [...changes];
    for (let change = waiting.pop(); change !== undefined; change = waiting.pop()) {
      found.add(change);
      for (const key of change.needs) {
        if (change.sequence <= (searchedTo.get(key) ?? 0)) continue;
        searchedTo.set(key, change.sequence);
        for (const earlier of this.#providersOf(key, change.sequence - 1)) waiting.push(earlier);
      }
    }
    return found;
  }

  remove(change: MetadataChange): void {
    assert(this.#changes.delete(change), 'a change becomes durable or is undone only once', change.operation);
    for (const key of change.provides) {
      const providers = this.#providers.get(key);
      providers?.delete(change);
      if (providers?.size === 0) this.#providers.delete(key);
    }
  }

  /** Undoes a change on which no other one builds. */
  undo(change: MetadataChange): void {
    this.remove(change);
    change.undo();
    change.restoreTimes();
  }

  #providersOf(key: string, lastSequence: number): readonly MetadataChange[] {
    const found: MetadataChange[] = [];
    for (const change of this.#providers.get(key) ?? []) {
      if (change.sequence > lastSequence) break;
      found.push(change);
    }
    return found;
  }
}
