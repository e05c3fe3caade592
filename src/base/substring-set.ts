/** Replaces many strings in one pass over a text, so the cost does not grow with their number. */
import { assert } from './assert.ts';

export const substringLengthMin = 4;

export class SubstringSet {
  /** The strings by a hash of their first characters, and then by their length. */
  readonly #strings = new Map<number, Map<number, Set<string>>>();

  add(text: string): void {
    assert(text.length >= substringLengthMin, 'a string is long enough to be indexed');
    const byLength = this.#strings.get(headAt(text, 0)) ?? new Map<number, Set<string>>();
    this.#strings.set(headAt(text, 0), byLength);
    byLength.set(text.length, (byLength.get(text.length) ?? new Set<string>()).add(text));
  }

  /** Replaces each occurrence of a string. Those that overlap are replaced as one, so no part of either remains. */
  replaceIn(text: string, replacement: string): string {
    if (this.#strings.size === 0) return text;
    let result = '';
    let end = 0;
    for (let at = 0; at + substringLengthMin <= text.length; at += 1) {
      const byLength = this.#strings.get(headAt(text, at));
      if (byLength === undefined) continue;
      for (const [length, strings] of byLength) {
        if (at + length <= end || at + length > text.length || !strings.has(text.slice(at, at + length))) continue;
        if (at >= end) result += text.slice(end, at) + replacement;
        end = at + length;
      }
    }
    return result + text.slice(end);
  }
}

function headAt(text: string, at: number): number {
  let hash = 0;
  for (let index = at; index < at + substringLengthMin; index += 1) hash = (hash << 7) ^ text.charCodeAt(index);
  return hash;
}
