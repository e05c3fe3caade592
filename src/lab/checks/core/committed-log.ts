/**
 * The model of a cluster: every change that its store has committed, in order. All replies to clients are compared with
 * it, as in the robustness tests of etcd. It keeps the history that the store compacts.
 */

import { OrderedMap } from '../../../base/ordered-map.ts';
import type { Event } from '../../../store/mvcc/event.ts';
import { type KeyRange, partsOf, prefixRange } from '../../../store/mvcc/key-range.ts';
import { isTombstone, type KeyValue } from '../../../store/mvcc/key-value.ts';
import { countUpTo } from '../../common/core/collections.ts';

export class CommittedLog {
  /** The oldest revision whose state is known. */
  base = 0;
  revision = 0;
  #changes: Event[] = [];
  #versions = new OrderedMap<KeyValue[]>();
  /** The changes below each prefix that was asked for, and how many of all changes were sorted into them. */
  #folders = new Map<string, { readonly changes: Event[]; sorted: number }>();

  get length(): number {
    return this.#changes.length;
  }

  /** Forgets the history, and continues from the given state. */
  restart(revision: number, keyValues: readonly KeyValue[]): void {
    this.base = this.revision = revision;
    this.#changes = [];
    this.#folders = new Map();
    this.#versions = new OrderedMap();
    for (const keyValue of keyValues) this.#versions.set(keyValue.key, [keyValue]);
  }

  /** Adds a change of the newest revision or of the next one. */
  append({ type, keyValue }: Event): Event {
    const change = { type, keyValue, previous: this.at(keyValue.key, keyValue.modRevision) };
    const versions = this.#versions.get(keyValue.key);
    if (versions === undefined) this.#versions.set(keyValue.key, [keyValue]);
    else versions.push(keyValue);
    this.#changes.push(change);
    this.revision = keyValue.modRevision;
    return change;
  }

  at(key: string, revision: number): KeyValue | null {
    return versionAt(this.#versions.get(key) ?? [], revision);
  }

  range(range: KeyRange, revision: number): readonly KeyValue[] {
    const found: KeyValue[] = [];
    for (const { start, end } of partsOf(range))
      this.#versions.scan(start, end, (versions) => {
        const version = versionAt(versions, revision);
        if (version !== null) found.push(version);
        return true;
      });
    return found;
  }

  /** Returns all states that a key has had from `revision` on. Null stands for its absence. */
  statesSince(key: string, revision: number): readonly (KeyValue | null)[] {
    const versions = this.#versions.get(key) ?? [];
    const later = versions.slice(countUpTo(versions, revision, ({ modRevision }) => modRevision));
    return [this.at(key, revision), ...later.map((version) => (isTombstone(version) ? null : version))];
  }

  /** Returns a key with this prefix that exists or has existed, or null. */
  anyKey(prefix: string): string | null {
    let found: string | null = null;
    this.#versions.scan(prefix, prefixRange(prefix).end, (_, key) => {
      found = key;
      return false;
    });
    return found;
  }

  /** Returns the changes after one revision and up to another one. */
  between(after: number, upTo: number, prefix = ''): readonly Event[] {
    const changes = prefix === '' ? this.#changes : this.#changesBelow(prefix);
    const countOf = (revision: number): number => countUpTo(changes, revision, (each) => each.keyValue.modRevision);
    return changes.slice(countOf(after), countOf(upTo));
  }

  #changesBelow(prefix: string): readonly Event[] {
    const folder = this.#folders.get(prefix) ?? { changes: [], sorted: 0 };
    this.#folders.set(prefix, folder);
    for (; folder.sorted < this.#changes.length; folder.sorted += 1) {
      const change = this.#changes[folder.sorted] as Event;
      if (change.keyValue.key.startsWith(prefix)) folder.changes.push(change);
    }
    return folder.changes;
  }
}

/** The changes that a watch still has to deliver. */
export class WatchPosition {
  readonly #log: CommittedLog;
  readonly #selected: (after: number, upTo: number) => readonly Event[];
  #through: number;
  #due: Event[] = [];
  /** Events up to this revision are not judged, because it is unknown where the watch was before. */
  #blindThrough = -1;

  /** The watch begins after `revision`. -1 if that is unknown. */
  constructor(log: CommittedLog, revision: number, selected: (after: number, upTo: number) => readonly Event[]) {
    this.#log = log;
    this.#selected = selected;
    this.#through = revision;
  }

  get isKnown(): boolean {
    return this.#through >= this.#log.base;
  }

  /** Takes an event. Returns the change that it stands for, or the violation, or null if it cannot be judged. */
  event(key: string, revision: number): Event | string | null {
    this.#advance(revision);
    if (revision <= this.#blindThrough) return null;
    const [due] = this.#due;
    if (due?.keyValue.key === key && due.keyValue.modRevision === revision) return this.#due.shift() ?? null;
    const shown = `shows ${key} at revision ${revision}`;
    return due === undefined ? `${shown}, which is not its next change` : `${shown}, ${this.#skipped(due)}`;
  }

  /** Takes the promise that all changes up to `revision` were delivered. Returns the violation, or null. */
  progress(revision: number): string | null {
    if (revision > Math.max(this.#log.revision, this.#through)) return `reports ${revision}, which is not committed`;
    if (revision < this.#through) return `goes back from revision ${this.#through} to ${revision}`;
    this.#advance(revision);
    const [due] = this.#due;
    return due === undefined || due.keyValue.modRevision > revision
      ? null
      : `reports ${revision}, ${this.#skipped(due)}`;
  }

  #advance(revision: number): void {
    if (revision <= this.#through) return;
    if (this.isKnown) this.#due.push(...this.#selected(this.#through, revision));
    else this.#blindThrough = revision;
    this.#through = revision;
  }

  #skipped({ keyValue }: Event): string {
    this.#due = [];
    return `but has skipped ${keyValue.key} at revision ${keyValue.modRevision}`;
  }
}

function versionAt(versions: readonly KeyValue[], revision: number): KeyValue | null {
  const version = versions[countUpTo(versions, revision, ({ modRevision }) => modRevision) - 1];
  return version === undefined || isTombstone(version) ? null : version;
}
