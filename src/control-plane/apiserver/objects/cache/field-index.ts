/**
 * An index of the watch cache: pods by `spec.nodeName` and Nodes by name, with their recent changes. Each kubelet lists
 * and watches only its own Node and pods, and the index saves it a scan of all others.
 */

import { RingBuffer } from '../../../../base/ring-buffer.ts';
import { pinnedField } from '../../../../kubernetes/api/selectors/field-selector.ts';
import { historyEventsMax } from '../limits.ts';
import type { StoredResource } from '../storage/stored-resource.ts';
import type { CacheEntry } from './cache-entry.ts';
import type { Selection } from './selection.ts';

const nameField = 'metadata.name';
const indexedFields: ReadonlyMap<string, string> = new Map([
  ['pods', 'spec.nodeName'],
  ['nodes', nameField],
]);

/** Returns the field by whose value a resource is often listed and watched. */
function indexedFieldOf({ info }: StoredResource): string | undefined {
  return info.group === '' ? indexedFields.get(info.resource) : undefined;
}

/** Returns the value that a selection requires of the indexed field. */
export function pinnedValueOf(stored: StoredResource, selection: Selection): string | undefined {
  const field = indexedFieldOf(stored);
  return field === undefined ? undefined : pinnedField(selection.fields, field);
}

/** Returns the value of the indexed field; undefined if there is no object or no such field. */
export function indexedValueOf(entry: CacheEntry | null): string | undefined {
  const field = entry === null ? undefined : indexedFieldOf(entry.stored);
  if (field === nameField) return entry?.name;
  return field === undefined ? undefined : entry?.field(field);
}

interface Change {
  readonly entry: CacheEntry | null;
  readonly previous: CacheEntry | null;
}

/** The empty value is not in the index, because any number of objects can have it. */
export class FieldIndex<Event extends Change> {
  readonly #entries = new Map<string, Set<CacheEntry>>();
  readonly #events = new Map<string, Event[]>();
  /** The values of each event of the history. */
  readonly #history = new RingBuffer<readonly string[]>(historyEventsMax);

  constructor(entries: readonly CacheEntry[], history: readonly Event[]) {
    for (const entry of entries) this.#add(entry);
    for (const event of history) this.#remember(event);
  }

  apply(event: Event): void {
    if (event.entry !== null) this.#add(event.entry);
    if (event.previous !== null) this.#remove(event.previous);
    this.#remember(event);
  }

  forgetOldestEvent(): void {
    for (const value of this.#history.shift() ?? []) {
      const events = this.#events.get(value);
      events?.shift();
      if (events?.length === 0) this.#events.delete(value);
    }
  }

  /** Returns the objects with a value, in the order of their keys. */
  entriesWith(value: string): readonly CacheEntry[] {
    return [...(this.#entries.get(value) ?? [])].sort((left, right) => (left.key < right.key ? -1 : 1));
  }

  /** Returns the events of objects that had a value before or after the event. */
  eventsWith(value: string): readonly Event[] {
    return this.#events.get(value) ?? [];
  }

  #add(entry: CacheEntry): void {
    const value = indexedValueOf(entry) ?? '';
    if (value !== '') this.#entries.set(value, (this.#entries.get(value) ?? new Set<CacheEntry>()).add(entry));
  }

  #remove(entry: CacheEntry): void {
    const value = indexedValueOf(entry) ?? '';
    const sharing = this.#entries.get(value);
    sharing?.delete(entry);
    if (sharing?.size === 0) this.#entries.delete(value);
  }

  #remember(event: Event): void {
    const values = new Set([indexedValueOf(event.entry) ?? '', indexedValueOf(event.previous) ?? '']);
    values.delete('');
    this.#history.push([...values]);
    for (const value of values) {
      const events = this.#events.get(value);
      if (events === undefined) this.#events.set(value, [event]);
      else events.push(event);
    }
  }
}
