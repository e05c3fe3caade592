/** Finds the name that a user has probably meant. */

/** Longer names are no typing errors of an option, and would only cost time. */
const lengthMax = 64;
const prefixLengthMin = 4;

/** Returns the known name that is most similar to `given`, or undefined if none is similar. */
export function nearestName(given: string, known: readonly string[]): string | undefined {
  if (given.length > lengthMax) return undefined;
  const word = plain(given);
  const editsMax = Math.max(1, Math.floor(word.length / 3));
  const ranked = known
    .map((name) => ({ name, edits: editDistance(word, plain(name)) }))
    .toSorted((one, other) => one.edits - other.edits);
  const found = ranked.find(({ edits }) => edits <= editsMax) ?? ranked.find(({ name }) => overlap(word, plain(name)));
  return found?.name;
}

/** Removes what distinguishes `data-dir`, `data_dir` and `dataDir`. */
function plain(name: string): string {
  return name.toLowerCase().replaceAll(/[-_\s]/g, '');
}

/** Returns whether one word begins or ends with the other, as with `datadir` and `datadirectory`. */
function overlap(one: string, other: string): boolean {
  const short = one.length < other.length ? one : other;
  const long = short === one ? other : one;
  return short.length >= prefixLengthMin && (long.startsWith(short) || long.endsWith(short));
}

/** Counts insertions, deletions, substitutions and swaps of neighbours (optimal string alignment). */
export function editDistance(from: string, to: string): number {
  const rows: number[][] = [];
  const at = (row: number, column: number): number => rows[row]?.[column] ?? Number.POSITIVE_INFINITY;
  for (let row = 0; row <= from.length; row += 1) {
    const distances = [row];
    rows.push(distances);
    for (let column = 1; column <= to.length; column += 1) {
      const isSwap = from[row - 1] === to[column - 2] && from[row - 2] === to[column - 1];
      const substituted = at(row - 1, column - 1) + (from[row - 1] === to[column - 1] ? 0 : 1);
      const swapped = isSwap ? at(row - 2, column - 2) + 1 : substituted;
      distances.push(Math.min(at(row - 1, column) + 1, at(row, column - 1) + 1, substituted, swapped));
    }
  }
  return at(from.length, to.length);
}
