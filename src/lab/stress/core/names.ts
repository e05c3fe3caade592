/** The keys, objects and values by which messages and violations are brought together. */

/** Longer values are documents, which no violation names. */
const valueMax = 100;
const namesMax = 8;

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

/** Returns a short value as a name, or null. */
export function nameOfValue(value: string): string | null {
  return value.length > 0 && value.length <= valueMax && !value.startsWith('{') ? value : null;
}
