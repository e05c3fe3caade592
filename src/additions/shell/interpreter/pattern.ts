/**
 * Matches glob patterns (`*`, `?`, `[a-z]`), which the built-in shell uses for file names and in `case`. A backslash
 * escapes a character.
 */
import { patternWorkMax, wordCharactersMax } from './limits.ts';

/** One element of a pattern: a star for any text, or a function that checks one character. */
type Sign = '*' | ((character: string) => boolean);

/** Returns whether the whole text matches. */
export function matchesPattern(text: string, pattern: string): boolean {
  const signs = signsOf(pattern);
  mustBeShort(text, signs);
  let at = 0;
  let position = 0;
  // The position of the last star, and the end of the text that it matches. Earlier stars never need to match more.
  let star = -1;
  let taken = 0;
  while (at < text.length) {
    const sign = signs[position];
    if (sign === '*') [star, taken, position] = [position, at, position + 1];
    else if (sign?.(text.charAt(at)) === true) [at, position] = [at + 1, position + 1];
    else if (star < 0) return false;
    else {
      taken += 1;
      [at, position] = [taken, star + 1];
    }
  }
  return signs.slice(position).every((sign) => sign === '*');
}

/** A bracket that is not closed is an ordinary character, as in the command `[`. */
export function hasWildcard(pattern: string): boolean {
  const plain = pattern.replaceAll(/\\./gs, '_');
  const bracket = plain.indexOf('[');
  return /[*?]/.test(plain) || (bracket >= 0 && plain.includes(']', bracket + 2));
}

/** Escapes all special characters of patterns in a string. */
export function escapedPattern(text: string): string {
  return text.replaceAll(/[\\*?[\]]/g, (character) => `\\${character}`);
}

/** Returns a value after applying `#`, `##`, `%` or `%%`. */
export function trimmed(value: string, pattern: string, operator: string): string {
  const isPrefix = operator.startsWith('#');
  const isLongest = operator.length === 2;
  const signs = signsOf(pattern);
  mustBeShort(value, signs);
  const length = matchLength(
    (index) => value.charAt(isPrefix ? index : value.length - 1 - index),
    value.length,
    isPrefix ? signs : signs.toReversed(),
    isLongest,
  );
  return isPrefix ? value.slice(length) : value.slice(0, value.length - length);
}

/**
 * Returns a value with replaced matches: `/` replaces the first one, `//` all, `/#` one at the beginning, `/%` one at
 * the end.
 */
export function replaced(value: string, pattern: string, replacement: string, operator: string): string {
  const signs = signsOf(pattern);
  if (signs.length === 0) return value;
  if (operator === '//' && !hasWildcard(pattern)) {
    return withAllReplaced(value, pattern.replaceAll(/\\(.)/gs, '$1'), replacement);
  }
  const work = value.length ** (signs.includes('*') ? 2 : 1) * signs.length;
  if (work > patternWorkMax) throw new Error('pattern too long');
  if (operator === '/%') {
    const end =
      value.length -
      matchLength((index) => value.charAt(value.length - 1 - index), value.length, signs.toReversed(), true);
    return end === value.length ? value : value.slice(0, end) + replacement;
  }
  const parts: string[] = [];
  let kept = 0;
  let added = 0;
  for (let at = 0; at < value.length;) {
    const length = matchLength((index) => value.charAt(at + index), value.length - at, signs, true);
    if (length === 0) at += 1;
    else {
      added += replacement.length;
      if (added > wordCharactersMax) throw new Error('argument list too long');
      parts.push(value.slice(kept, at), replacement);
      at += length;
      kept = at;
    }
    if (operator === '/#' || (operator === '/' && length > 0)) break;
  }
  return parts.join('') + value.slice(kept);
}

function withAllReplaced(value: string, text: string, replacement: string): string {
  let added = 0;
  for (let at = value.indexOf(text); at !== -1; at = value.indexOf(text, at + text.length)) {
    added += replacement.length;
    if (added > wordCharactersMax) throw new Error('argument list too long');
  }
  return value.replaceAll(text, () => replacement);
}

/** Returns the length of the shortest or longest match at the beginning, or 0 if there is none. */
function matchLength(
  characterAt: (index: number) => string,
  length: number,
  signs: readonly Sign[],
  isLongest: boolean,
): number {
  // Without `*` there is only one length, and most patterns have none.
  if (!signs.includes('*')) {
    const isMatch = signs.length <= length && signs.every((sign, index) => sign !== '*' && sign(characterAt(index)));
    return isMatch ? signs.length : 0;
  }
  let found = 0;
  let states = withStars(new Set([0]), signs);
  for (let index = 0; states.size > 0; index += 1) {
    if (states.has(signs.length)) {
      found = index;
      if (!isLongest) return found;
    }
    if (index >= length) return found;
    const next = new Set<number>();
    const character = characterAt(index);
    for (const state of states) {
      const sign = signs[state];
      if (sign === '*') next.add(state);
      else if (sign?.(character) === true) next.add(state + 1);
    }
    states = withStars(next, signs);
  }
  return found;
}

/** Adds the states after stars that match no text. */
function withStars(states: Set<number>, signs: readonly Sign[]): Set<number> {
  for (const state of states) if (signs[state] === '*') states.add(state + 1);
  return states;
}

/** Throws if matching would take too long. */
function mustBeShort(text: string, signs: readonly Sign[]): void {
  if (signs.includes('*') && text.length * signs.length > patternWorkMax) throw new Error('pattern too long');
}

function signsOf(pattern: string): readonly Sign[] {
  const signs: Sign[] = [];
  for (let at = 0; at < pattern.length; at += 1) {
    const character = pattern.charAt(at);
    const end = character === '[' ? pattern.indexOf(']', at + (pattern.charAt(at + 1) === '!' ? 3 : 2)) : -1;
    if (character === '*') {
      if (signs.at(-1) !== '*') signs.push('*');
    } else if (character === '?') signs.push(() => true);
    else if (end >= 0) {
      signs.push(oneOf(pattern.slice(at + 1, end)));
      at = end;
    } else {
      if (character === '\\') at += 1;
      const meant = pattern.charAt(at);
      if (meant !== '') signs.push((other) => other === meant);
    }
  }
  return signs;
}

function oneOf(set: string): Sign {
  const isNot = /^[!^]/.test(set);
  const characters = (isNot ? set.slice(1) : set).replaceAll(/[\\\]^]/g, (each) => `\\${each}`);
  const expression = new RegExp(`^[${isNot ? '^' : ''}${characters}]$`);
  return (character) => expression.test(character);
}
