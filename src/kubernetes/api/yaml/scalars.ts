/**
 * The values of YAML scalars, as kubectl and kube-apiserver read them: YAML 1.1 without numbers to base 60, so that
 * `12:30` is a string, and with dates as strings. Models resolve.go of go-yaml v2, on which sigs.k8s.io/yaml is based.
 */
import { decodeBase64 } from '../../../base/base64.ts';
import { utf8Text } from '../../../base/bytes.ts';
import type { Json } from '../json/json.ts';
import { wholeNumber } from '../json/json-text.ts';

/** A scalar with a tag that its text does not match, or with a value that JSON does not have. */
export class ScalarError extends Error {}

const tagPrefix = 'tag:yaml.org,2002:';

const words: ReadonlyMap<string, Json> = new Map<string, Json>([
  ...wordsFor(true, ['y', 'yes', 'true', 'on']),
  ...wordsFor(false, ['n', 'no', 'false', 'off']),
  ...wordsFor(null, ['null']),
  ...wordsFor(Number.POSITIVE_INFINITY, ['.inf', '+.inf']),
  ...wordsFor(Number.NEGATIVE_INFINITY, ['-.inf']),
  ['', null],
  ['~', null],
  ['.nan', Number.NaN],
  ['.NaN', Number.NaN],
  ['.NAN', Number.NaN],
]);

const decimal = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;
/** The forms of integers in Go. `0` begins an octal number, as in file modes. */
const integer = /^[-+]?(?:0[xX][\da-fA-F]+|0[bB][01]+|0[oO]?[0-7]+|0|[1-9]\d*)$/;
/** The longest integer with a prefix that is read exactly. Longer ones exceed 64 bits. */
const prefixedMax = 70;
/** From this size on, Go writes numbers in JSON with an exponent. Smaller whole numbers are integers there. */
const exponentMin = 1e21;

/** Returns the value of a scalar without quotes. It can be an infinite number, which JSON does not have. */
export function valueOfPlain(text: string): Json {
  const word = words.get(text);
  if (word !== undefined) return word;
  // All other values that are not texts begin like a number.
  return /^[-+.\d]/.test(text) ? (numberOf(text) ?? text) : text;
}

/**
 * Returns the value of a scalar with an explicit tag. Unknown tags have no effect, such as those of CloudFormation.
 * Throws ScalarError if the text does not match the tag.
 */
export function valueOfTagged(tag: string, text: string): Json {
  const name = tag.startsWith(tagPrefix) ? tag.slice(tagPrefix.length) : '';
  if (name === 'binary') return textOfBase64(text);
  if (!['bool', 'int', 'float', 'null', 'timestamp'].includes(name)) return text;
  const value = valueOfPlain(text);
  const type = typeOf(value, text);
  if (type === name || (name === 'float' && type === 'int')) return value;
  throw new ScalarError(`cannot decode !!${type} as a !!${name}`);
}

/**
 * Returns the name of a field whose key has this value and text. Throws ScalarError if there is no such field in JSON.
 */
export function nameOfKey(value: Json, text: string): string {
  if (typeof value === 'string') return value;
  if (value === null) throw new ScalarError('unsupported map key: null');
  return typeOf(value, text) === 'float' ? shortDecimal(Number(value)) : String(value);
}

function wordsFor(value: Json, names: readonly string[]): [string, Json][] {
  return names.flatMap((name) => {
    const upper = name.toUpperCase();
    const capital = name.replace(/[a-z]/, (letter) => letter.toUpperCase());
    return [name, upper, capital].map((each): [string, Json] => [each, value]);
  });
}

/** Returns undefined for a string. */
function numberOf(text: string): number | bigint | undefined {
  const plain = text.startsWith('.') ? text.replaceAll(/(?<=\d)_(?=\d)/g, '') : text.replaceAll('_', '');
  if (integer.test(plain)) return integerOf(plain);
  if (!decimal.test(plain)) return undefined;
  const value = Number(plain);
  return Number.isFinite(value) ? asInJson(value) : undefined;
}

function integerOf(text: string): number | bigint {
  const digits = text.replace(/^[-+]/, '');
  const sign = text.startsWith('-') ? '-' : '';
  if (!/^0./.test(digits)) return wholeNumber(`${sign}${digits}`) || 0;
  const prefixed = /^0[0-7]/.test(digits) ? `0o${digits.slice(1)}` : digits;
  const size = prefixed.length > prefixedMax ? Number(prefixed) : BigInt(prefixed);
  if (typeof size === 'number') return sign === '' ? size : -size;
  return wholeNumber(`${sign}${size}`) || 0;
}

/** Returns a decimal as a reader of Go's JSON gets it: whole numbers are integers. */
function asInJson(value: number): number | bigint {
  return Number.isInteger(value) && Math.abs(value) < exponentMin ? wholeNumber(String(value)) || 0 : value;
}

function typeOf(value: Json, text: string): string {
  if (value === null) return 'null';
  if (typeof value === 'boolean') return 'bool';
  if (typeof value === 'string') return /^\d{4}-\d/.test(text) ? 'timestamp' : 'str';
  return typeof value === 'bigint' || integer.test(text.replaceAll('_', '')) ? 'int' : 'float';
}

function textOfBase64(text: string): string {
  const digits = text.replaceAll(/[\r\n]/g, '');
  if (digits.length % 4 !== 0 || !/^[A-Za-z\d+/]*={0,2}$/.test(digits))
    throw new ScalarError('!!binary value contains invalid base64 data');
  return utf8Text(decodeBase64(digits));
}

/** Writes a decimal as sigs.k8s.io/yaml does in keys: with the precision of 32 bits (`%g` of Go). */
function shortDecimal(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? '.nan' : value > 0 ? '.inf' : '-.inf';
  const rounded = Math.fround(value);
  let digits = 1;
  while (Math.fround(Number(rounded.toPrecision(digits))) !== rounded) digits += 1;
  const [number = '', exponent = '0'] = rounded.toExponential(digits - 1).split('e');
  const power = Number(exponent);
  if (power >= -4 && power < 6) return String(Number(rounded.toPrecision(digits)));
  return `${number}e${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`;
}
