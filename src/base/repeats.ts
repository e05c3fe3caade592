/** Finds duplicates in a list in linear time. */

/** Returns the positions of items that also occur earlier in the list. */
export function duplicatesIn(items: readonly unknown[]): ReadonlySet<number> {
  const known = new Set<unknown>();
  const repeats = new Set<number>();
  for (let index = 0; index < items.length; index += 1) {
    if (known.has(items[index])) repeats.add(index);
    else known.add(items[index]);
  }
  return repeats;
}
