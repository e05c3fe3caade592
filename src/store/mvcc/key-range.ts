/** A range of keys: start <= key < end. The range of a single key ends at the next possible key. */

export interface KeyRange {
  readonly start: string;
  /** The first key after the range, or null if the range has no end. */
  readonly end: string | null;
  /**
   * Ranges whose keys do not belong to this one, in ascending order. They do not overlap, and have no exceptions.
   * @internal
   */
  readonly except?: readonly KeyRange[];
}

/** The whole keyspace. */
export const everyKey: KeyRange = { start: '', end: null };

/** Returns the range that contains only `key`. */
export function singleKey(key: string): KeyRange {
  return { start: key, end: `${key}\0` };
}

/**
 * Returns the range of all keys with this prefix. Its end is the prefix with its last byte below 0xff increased by one.
 */
export function prefixRange(prefix: string): KeyRange {
  for (let index = prefix.length - 1; index >= 0; index -= 1) {
    const unit = prefix.charCodeAt(index);
    if (unit < 0xff) return { start: prefix, end: prefix.slice(0, index) + String.fromCharCode(unit + 1) };
  }
  return { start: prefix, end: null };
}

/** Returns whether the range contains only its start. */
export function isSingleKey(range: KeyRange): boolean {
  const { start, end } = range;
  if (range.except !== undefined) return false;
  return end !== null && end.length === start.length + 1 && end.endsWith('\0') && end.startsWith(start);
}

export function containsKey(range: KeyRange, key: string): boolean {
  if (key < range.start || (range.end !== null && key >= range.end)) return false;
  return range.except === undefined || !range.except.some((gap) => containsKey(gap, key));
}

/** Returns whether each of two ranges begins before the other one ends. */
export function overlaps(left: KeyRange, right: KeyRange): boolean {
  return (left.end === null || right.start < left.end) && (right.end === null || left.start < right.end);
}

/** Returns the keys of a range as ranges without exceptions, in ascending order. None of them is empty. */
export function partsOf(range: KeyRange): readonly KeyRange[] {
  const { start, end, except = [] } = range;
  const parts: KeyRange[] = [];
  let from = start;
  for (const gap of except) {
    const to = end !== null && end < gap.start ? end : gap.start;
    if (from < to) parts.push({ start: from, end: to });
    if (gap.end === null) return parts;
    if (gap.end > from) from = gap.end;
  }
  return end === null || from < end ? [...parts, { start: from, end }] : parts;
}
