/** Formats values like printf in C, for the commands `printf` and `awk` of the built-in shell. */
import { fieldWidthMax } from './limits.ts';

/** A value for a directive. */
export interface Printable {
  /** True for a number. `%c` shows the character with this code. */
  readonly isNumber: boolean;
  number(): number;
  /** `letter` is the letter of the directive. */
  text(letter: string): string;
}

const directive = /%([-+ #0]*)(\*|\d+)?(?:\.(\*|\d+))?([a-zA-Z%])/g;

/** `take` returns the next value. If there is none, it returns an empty one. */
export function formatted(format: string, take: () => Printable): string {
  const size = (given: string | undefined): number | undefined =>
    given === undefined ? undefined : Math.min(given === '*' ? take().number() : Number(given), fieldWidthMax);
  return format.replaceAll(directive, (_found, flags: string, wide?: string, fine?: string, letter = '') => {
    if (letter === '%') return '%';
    const width = size(wide) ?? 0;
    const precision = size(fine);
    return padded(shown(letter, take(), precision, flags), Math.abs(width), width < 0 ? `-${flags}` : flags, letter);
  });
}

function shown(letter: string, value: Printable, precision: number | undefined, flags: string): string {
  const number = value.number();
  const signed = (text: string): string =>
    number >= 0 && /[+ ]/.test(flags) ? (flags.includes('+') ? '+' : ' ') + text : text;
  switch (letter) {
    case 'd':
    case 'i':
      return signed(String(Math.trunc(number)));
    case 'u':
      return String(Math.trunc(number));
    case 'o':
      return Math.trunc(number).toString(8);
    case 'x':
      return Math.trunc(number).toString(16);
    case 'X':
      return Math.trunc(number).toString(16).toUpperCase();
    case 'c':
      return value.isNumber
        ? String.fromCodePoint(Math.min(Math.max(0, Math.trunc(number)), 0x10_ffff))
        : value.text(letter).slice(0, 1);
    case 'f':
    case 'F':
      return signed(number.toFixed(Math.min(precision ?? 6, 100)));
    case 'e':
    case 'E':
      return signed(exponential(number, precision ?? 6));
    case 'g':
    case 'G':
      return signed(shortest(number, precision ?? 6));
    default:
      return value.text(letter).slice(0, precision);
  }
}

function exponential(number: number, digits: number): string {
  return number.toExponential(Math.min(digits, 100)).replace(/e([-+])(\d)$/, 'e$10$2');
}

/** Returns the shorter of both notations, without zeros at the end. */
function shortest(number: number, given: number): string {
  const precision = Math.min(Math.max(1, given), 100);
  if (number === 0) return '0';
  if (!Number.isFinite(number)) return Number.isNaN(number) ? 'nan' : number < 0 ? '-inf' : 'inf';
  const exponent = Number(/e([-+]\d+)$/.exec(number.toExponential(precision - 1))?.[1]);
  if (exponent < -4 || exponent >= precision) return exponential(number, precision - 1).replace(/\.?0+e/, 'e');
  const text = number.toFixed(Math.min(100, Math.max(0, precision - 1 - exponent)));
  return text.includes('.') ? text.replace(/\.?0+$/, '') : text;
}

function padded(text: string, width: number, flags: string, letter: string): string {
  if (flags.includes('-')) return text.padEnd(width);
  if (!flags.includes('0') || 'sc'.includes(letter)) return text.padStart(width);
  const sign = /^[-+ ]/.exec(text)?.[0] ?? '';
  return sign + text.slice(sign.length).padStart(width - sign.length, '0');
}
