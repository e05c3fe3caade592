/**
 * Extracts terms (ids, names and words) from the text of a violation and from messages. The search for the causes of a
 * failure uses them to decide whether a call is about the same thing as the violation, or as another call.
 */

import type { RunViolation } from '../../../engine/core/violation.ts';
import { hasName, isNumber } from '../../../stress/core/names.ts';
import type { Part } from '../run-message.ts';

const termsMax = 24;
const wordPattern = /[\p{L}\d]+(?:[_./:-][\p{L}\d]+)*/gu;
/** The words that Node.js, Vitest and the lab put around the message of an error. */
const boilerplate =
  /^\w*Error( \[\w+\])?: |Expected values to be [\w -]+:|\+ actual - expected|\{".*|^Invariant .* was violated by|\(written at revision .*|at [\d.]+ ms \(seed.*/g;

/**
 * Returns the names and values of a violation, and the words of its message. In place of one that the run does not
 * have, it returns its parts: `web` for `pod/web`, and `t123` for `order-t123`.
 */
export function termsOf(
  { names, values = [], text }: RunViolation,
  isKnown: (term: string) => boolean,
): readonly string[] {
  // In an assertion's diff, lines without `+` or `-` are equal on both sides, so they say nothing about the failure.
  const message = text.includes('+ actual - expected') ? text.replace(/^ .*/gm, '') : text;
  const words = message.replace(boilerplate, ' ').match(wordPattern) ?? [];
  const whole = new Set([...names, ...values, ...words].filter((word) => word.length > 2 || /\d/.test(word)));
  const terms = byVagueness(whole).flatMap((word) => {
    // Object names cannot contain a slash, so a test that stores `seat/7` as an object calls it `seat-7`.
    const known = [word, word.replaceAll('/', '-'), word.slice(word.indexOf('/') + 1)].find(isKnown);
    return known ?? idsIn(word).filter(isKnown);
  });
  return byVagueness(new Set(terms));
}

function byVagueness(terms: ReadonlySet<string>): readonly string[] {
  return [...terms].toSorted((one, other) => vaguenessOf(one) - vaguenessOf(other)).slice(0, termsMax);
}

/** Returns the words that one string has more often than the other. */
export function difference(one: string, other: string): string {
  const counts = new Map<string, number>();
  for (const [text, sign] of [
    [one, 1],
    [other, -1],
  ] as const)
    for (const word of text.match(wordPattern) ?? []) counts.set(word, (counts.get(word) ?? 0) + sign);
  return [...counts].flatMap(([word, count]) => (count === 0 ? [] : word)).join(' ');
}

/** Returns how easily a term matches by chance: 0 for an id, 1 for a word, and more for a small number. */
export function vaguenessOf(term: string): number {
  if (isNumber(term)) return term.length > 3 ? 0 : 2.5 - term.length / 2;
  return /[\d/-]/.test(term) ? 0 : 1;
}

/** Returns `t123` for `order-t123`. A short number is an id only with the word before it, as in `job-7`. */
export function idsIn(text: string): readonly string[] {
  const words = text.match(/(?:\p{L}+[/-](?=\d{1,5}(?![\p{L}\d])))?[\p{L}\d]+/gu) ?? [];
  return words.filter((word) => word.length > 2 && /\d/.test(word) && !/^\d{1,5}$/.test(word));
}

export function mentions({ name, content = '' }: Part, term: string): boolean {
  return hasName(name, term) || hasName(content, term);
}
