/** Small helpers for searching and grouping lists, which the lab's checks and reports share. */

/** Counts the items up to a time or a revision, by bisection. They must be in that order. */
export function countUpTo<Item>(items: readonly Item[], last: number, valueOf: (item: Item) => number): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (valueOf(items[middle] as Item) <= last) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Adds an item to the list of a key. */
export function addTo<Key, Item>(groups: Map<Key, Item[]>, key: Key, item: Item): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [item]);
  else group.push(item);
}
