/**
 * Extracts the names of keys, objects and values from violations and messages, and matches them. Traces use these names
 * to find the messages that concern a violation.
 */

/** Longer values are documents, which no violation names. */
const valueMax = 100;
const namesMax = 8;
const scalarsMax = 500;

/**
 * Returns the names in the item that violated an invariant: a change of a key or of an object, or the fault of an
 * actor.
 */
export function namesIn(item: unknown): readonly string[] {
  if (typeof item !== 'object' || item === null) return [];
  if ('key' in item && typeof item.key === 'string') {
    const value = 'value' in item ? item.value : null;
    return typeof value === 'string' && value !== '' && value.length <= valueMax ? [item.key, value] : [item.key];
  }
  if ('fault' in item) {
    const { path } = (item.fault ?? {}) as { readonly path?: string };
    return path === undefined ? [] : [path];
  }
  return 'object' in item ? namesOfObject(item.object) : [];
}

function namesOfObject(object: unknown): readonly string[] {
  const { metadata } = (object ?? {}) as { readonly metadata?: { readonly name?: string } };
  return metadata?.name === undefined ? [] : [metadata.name];
}

/** Returns the words of a string that can be keys, objects or values, such as `stress-42-0-counter` or `seat/7`. */
export function namesInText(text: string): readonly string[] {
  return wordsIn(text)
    .filter((word) => /[/-]/.test(word) && /\d/.test(word))
    .slice(0, namesMax);
}

export function wordsIn(text: string): readonly string[] {
  return [...new Set(text.match(/\w[\w./-]*\w/g))];
}

/** Returns `web` for `pods/default/web`. */
export function lastSegment(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/**
 * Returns whether a string has a name as a whole or between separators: `t123` is in `order-t123`, but `1` is not in
 * `seat/17`. A number can have leading zeros there, and one of three digits or more can follow a letter.
 */
export function hasName(text: string, name: string): boolean {
  if (name === '') return false;
  for (let at = text.indexOf(name); at !== -1; at = text.indexOf(name, at + 1)) {
    const end = at + name.length;
    if (isAlphanumeric(name.at(-1)) && isAlphanumeric(text[end])) continue;
    let start = at;
    if (isNumber(name)) while (text[start - 1] === '0') start -= 1;
    const before = text[start - 1];
    if (!isAlphanumeric(name[0]) || !isAlphanumeric(before)) return true;
    if (isNumber(name) && name.length >= 3 && !isNumber(before ?? '')) return true;
  }
  return false;
}

export function isNumber(word: string): boolean {
  return /^\d+$/.test(word);
}

function isAlphanumeric(character = ''): boolean {
  return /[\p{L}\d]/u.test(character);
}

/** Returns the first strings and numbers in a value, at any depth. */
export function scalarsIn(value: unknown): readonly string[] {
  const found: string[] = [];
  const queue = [value];
  for (const each of queue) {
    if (['string', 'number', 'bigint'].includes(typeof each)) found.push(String(each));
    if (typeof each !== 'object' || each === null || ArrayBuffer.isView(each)) continue;
    const members = each instanceof Map || each instanceof Set ? [...each] : Object.values(each);
    // The limit also ends a cycle.
    queue.push(...members.slice(0, scalarsMax - queue.length));
  }
  return found;
}

/**
 * Returns the values that a failed assertion has compared, which its own message can lack. Of two collections, it
 * returns only the values in which they differ.
 */
export function comparedValues(error: unknown): readonly string[] {
  const { actual, expected } = (error ?? {}) as { readonly actual?: unknown; readonly expected?: unknown };
  const [ones = [], others = []] = [actual, expected].map(scalarsIn);
  const count = (values: readonly string[], value: string): number => values.filter((each) => each === value).length;
  const different = [...new Set([...ones, ...others])].filter((value) => count(ones, value) !== count(others, value));
  return different.filter((value) => value !== '' && value.length <= valueMax).slice(0, namesMax);
}

/** Returns a short value as a name, or null. */
export function nameOfValue(value: string): string | null {
  return value.length > 0 && value.length <= valueMax && !value.startsWith('{') ? value : null;
}
