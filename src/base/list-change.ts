/** Describes a change of a list by the one part that differs, so that a copy of the list can follow it cheaply. */

export interface ListChange<Item> {
  readonly start: number;
  /** The number of former items from `start` on that `added` replaces. */
  readonly removed: number;
  readonly added: readonly Item[];
}

/** Returns the change from one list to another. Items are compared by their identity. */
export function changeBetween<Item>(former: readonly Item[], next: readonly Item[]): ListChange<Item> {
  const shortest = Math.min(former.length, next.length);
  let start = 0;
  while (start < shortest && former[start] === next[start]) start += 1;
  let tail = 0;
  while (start + tail < shortest && former.at(-1 - tail) === next.at(-1 - tail)) tail += 1;
  return { start, removed: former.length - start - tail, added: next.slice(start, next.length - tail) };
}

export function withChange<Item>(list: readonly Item[], { start, removed, added }: ListChange<Item>): readonly Item[] {
  return list.slice(0, start).concat(added, list.slice(start + removed));
}
