/** The values of awk: numbers, texts, and input texts that look like numbers. */
import { formatted } from '../../format.ts';
import { lineBytesMax } from '../../limits.ts';

/** An input text that looks like a number. It is compared as a number. */
export class Numeral {
  readonly text: string;
  readonly value: number;

  constructor(text: string) {
    this.text = text;
    this.value = Number(text);
  }
}

/** Undefined is both 0 and ''. */
export type Value = number | string | Numeral | undefined;

const numeral = /^\s*[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?\s*$/;
const leading = /^\s*[-+]?(\d+\.?\d*|\.\d+)([eE][-+]?\d+)?/;

/** Makes a value from an input text. */
export function fromOutside(text: string): Value {
  return numeral.test(text) ? new Numeral(text) : text;
}

export function asNumber(value: Value): number {
  if (typeof value === 'number') return value;
  if (value instanceof Numeral) return value.value;
  return value === undefined ? 0 : Number(leading.exec(value)?.[0] ?? 0);
}

export function asText(value: Value, format = '%.6g'): string {
  if (typeof value === 'string') return value;
  if (value === undefined) return '';
  if (value instanceof Numeral) return value.text;
  return Number.isInteger(value) && Math.abs(value) < 1e16 ? String(value) : formatText(format, [value]);
}

export function isTrue(value: Value): boolean {
  if (value instanceof Numeral) return value.value !== 0;
  return typeof value === 'number' ? value !== 0 : value !== undefined && value !== '';
}

/**
 * Compares two values as numbers if both are numeric, otherwise as strings. Returns a negative number, zero or a
 * positive number.
 */
export function compareValues(left: Value, right: Value): number {
  if (typeof left !== 'string' && typeof right !== 'string') return asNumber(left) - asNumber(right);
  const a = asText(left);
  const b = asText(right);
  return a === b ? 0 : a < b ? -1 : 1;
}

/** Throws if the text gets too long. */
export function joined(left: string, right: string): string {
  if (left.length + right.length > lineBytesMax) throw new Error('out of memory');
  return left + right;
}

/** Formats values like printf. Throws if the text gets too long. */
export function formatText(format: string, values: readonly Value[]): string {
  let next = 0;
  const text = formatted(format, () => {
    const value = values[next];
    next += 1;
    return { isNumber: typeof value === 'number', number: () => asNumber(value), text: () => asText(value) };
  });
  if (text.length > lineBytesMax) throw new Error('out of memory');
  return text;
}
