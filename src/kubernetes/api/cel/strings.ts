/**
 * CEL functions for strings. Positions count characters, not UTF-16 units. Models google/cel-go ext/strings.go, version
 * 2.
 */

import { formatText } from './format-text.ts';
import type { FunctionTable } from './function-table.ts';
import { type CelValue, EvaluationError, listItems, noOverload } from './values.ts';

/** White space as Go defines it: without the byte order mark, but with the next line character (U+0085). */
const outerSpace = /^(?:(?!\ufeff)[\s\u0085])+|(?:(?!\ufeff)[\s\u0085])+$/g;

function checkedIndex(index: bigint, count: number): number {
  if (index < 0n || index > BigInt(count)) throw new EvaluationError(`index out of range: ${index}`);
  return Number(index);
}

/** Returns a substring. The indexes count code points. */
function slice(text: string, from: bigint, to: bigint): string {
  const characters = [...text];
  if (from > to) throw new EvaluationError(`invalid substring range. start: ${from}, end: ${to}`);
  return characters.slice(checkedIndex(from, characters.length), checkedIndex(to, characters.length)).join('');
}

function lengthOf(text: string): bigint {
  return BigInt([...text].length);
}

function indexOf(text: string, part: string, from = 0n): bigint {
  const characters = [...text];
  if (part === '') return from;
  if (from >= BigInt(characters.length)) return -1n;
  const start = characters.slice(0, checkedIndex(from, characters.length)).join('').length;
  const found = text.indexOf(part, start);
  return found === -1 ? -1n : lengthOf(text.slice(0, found));
}

function lastIndexOf(text: string, part: string, from?: bigint): bigint {
  const characters = [...text];
  if (part === '') return from ?? BigInt(characters.length);
  if (from !== undefined && from >= BigInt(characters.length)) return -1n;
  const start = characters
    .slice(0, from === undefined ? undefined : checkedIndex(from, characters.length))
    .join('').length;
  const found = text.lastIndexOf(part, start);
  return found === -1 ? -1n : lengthOf(text.slice(0, found));
}

function replace(text: string, from: string, to: string, limit = -1n): string {
  // The empty string occurs before, between and after all characters.
  const parts = from === '' ? ['', ...text, ''] : text.split(from);
  if (limit < 0n) return parts.join(to);
  const count = Math.min(Number(limit), parts.length - 1);
  return parts.slice(1).reduce((sum, part, index) => sum + (index < count ? to : from) + part, parts[0] ?? '');
}

function split(text: string, separator: string, limit = -1n): readonly string[] {
  if (limit === 0n) return [];
  const parts = separator === '' ? [...text] : text.split(separator);
  if (limit < 0n || BigInt(parts.length) <= limit) return parts;
  const kept = parts.slice(0, Number(limit) - 1);
  return [...kept, parts.slice(kept.length).join(separator)];
}

/** Characters with an escape sequence, and the letter after the backslash for each. */
const escaped = '\u0007\b\f\n\r\t\v\\"';
const letters = 'abfnrtv\\"';

function quote(text: string): string {
  return `"${[...text].map((character) => (escaped.includes(character) ? `\\${letters.charAt(escaped.indexOf(character))}` : character)).join('')}"`;
}

function joined(parts: CelValue, separator: string): string {
  const items = listItems(parts) ?? [];
  if (items.some((item) => typeof item !== 'string')) throw noOverload();
  return items.join(separator);
}

export const stringFunctions: FunctionTable = {
  charAt: [
    [
      'string.(int) string',
      (text: string, index: bigint) => slice(text, index, index < lengthOf(text) && index >= 0n ? index + 1n : index),
    ],
  ],
  indexOf: [
    ['string.(string) int', (text: string, part: string) => indexOf(text, part)],
    ['string.(string, int) int', indexOf],
  ],
  lastIndexOf: [
    ['string.(string) int', (text: string, part: string) => lastIndexOf(text, part)],
    ['string.(string, int) int', lastIndexOf],
  ],
  lowerAscii: [['string.() string', (text: string) => text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase())]],
  upperAscii: [['string.() string', (text: string) => text.replace(/[a-z]+/g, (letters) => letters.toUpperCase())]],
  replace: [
    ['string.(string, string) string', (text: string, from: string, to: string) => replace(text, from, to)],
    ['string.(string, string, int) string', replace],
  ],
  split: [
    ['string.(string) list<string>', (text: string, separator: string) => split(text, separator)],
    ['string.(string, int) list<string>', split],
  ],
  substring: [
    [
      'string.(int) string',
      (text: string, from: bigint) => slice(text, from, from > lengthOf(text) ? from : lengthOf(text)),
    ],
    ['string.(int, int) string', slice],
  ],
  trim: [['string.() string', (text: string) => text.replace(outerSpace, '')]],
  join: [
    ['list<string>.() string', (parts: CelValue) => joined(parts, '')],
    ['list<string>.(string) string', joined],
  ],
  format: [['string.(list<dyn>) string', formatText]],
  'strings.quote': [['(string) string', quote]],
};
