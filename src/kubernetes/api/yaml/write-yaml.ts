/**
 * Writes YAML as kubectl and kube-apiserver do: in block style, with sorted keys. Texts that YAML 1.1 would read as
 * something else get quotes, such as `no`, `1_000` and `12:30`. Models Marshal of sigs.k8s.io/yaml, encode.go and
 * emitterc.go of go-yaml v2.
 */
import { Document, Pair, Scalar, YAMLMap, YAMLSeq } from 'yaml';
import { isJsonObject } from '../json/json.ts';
import { valueOfPlain } from './scalars.ts';

/** Dates and times. They are read as strings, but other programs read them as dates. */
const timestamp =
  /^\d{4}-\d\d?-\d\d?(?:[Tt]\d\d?:\d\d?:\d\d?(?:\.\d+)?(?:Z|[-+]\d\d:\d\d)| \d\d?:\d\d?:\d\d?(?:\.\d+)?)?$/;
/** Numbers to base 60, such as times, which other programs read as numbers. */
const sexagesimal = /^[-+]?\d[\d_]*(?::[0-5]?\d)+(?:\.[\d_]*)?$/;
/** Characters that have to be escaped, apart from line feeds. */
const unprintable = /[^\n\x20-\x7e\xa0-\u2027\u202a-\ud7ff\ue000-\ufefe\uff00-\ufffd\u{10000}-\u{10ffff}]/u;
/** The beginnings and parts that have a meaning in YAML. */
const indicators = /^(?:[#,[\]{}&*!|>'"%@`]|[-?:](?: |$)|---|\.\.\.)|:(?: |$)| #/;

/** Writes a JSON value, with a final line feed. Fields that are undefined are left out. */
export function writeYaml(value: unknown): string {
  const document = new Document(null, { schema: 'failsafe' });
  document.contents = nodeOf(value) as typeof document.contents;
  const text = document.toString({
    lineWidth: 0,
    indentSeq: false,
    // Otherwise long texts in double quotes would have line breaks.
    doubleQuotedMinMultiLineLength: Number.POSITIVE_INFINITY,
  });
  // These characters only occur in double quotes, where the library leaves some of them as they are.
  return unprintable.test(text) ? text.replaceAll(new RegExp(unprintable, 'gu'), escaped) : text;
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

function nodeOf(value: unknown): unknown {
  if (Array.isArray(value)) {
    const list = new YAMLSeq();
    list.items = value.map(nodeOf);
    list.flow = value.length === 0;
    return list;
  }
  if (isJsonObject(value)) {
    const map = new YAMLMap();
    const names = Object.keys(value).filter((name) => value[name] !== undefined);
    map.items = names.sort(compareKeys).map((name) => new Pair(textNode(name, true), nodeOf(value[name])));
    map.flow = names.length === 0;
    return map;
  }
  return typeof value === 'string' ? textNode(value, false) : styled(numberText(value), Scalar.PLAIN);
}

function numberText(value: unknown): string {
  if (typeof value !== 'number' || Number.isInteger(value)) return String(value ?? null);
  return String(value).replace(/e([-+])(\d)$/, 'e$10$2');
}

function textNode(text: string, isKey: boolean): Scalar {
  return styled(text, styleOf(text, isKey));
}

function styled(value: string, type: Scalar.Type): Scalar {
  const node = new Scalar(value);
  node.type = type;
  return node;
}

function styleOf(text: string, isKey: boolean): Scalar.Type {
  const needsEscapes = unprintable.test(text) || / \n/.test(text);
  if (text.includes('\n'))
    return needsEscapes || isKey || text.endsWith(' ') ? Scalar.QUOTE_DOUBLE : Scalar.BLOCK_LITERAL;
  const isAmbiguous =
    typeof valueOfPlain(text) !== 'string' || text === '<<' || timestamp.test(text) || sexagesimal.test(text);
  if (needsEscapes || isAmbiguous) return Scalar.QUOTE_DOUBLE;
  return indicators.test(text) || /^ | $/.test(text) ? Scalar.QUOTE_SINGLE : Scalar.PLAIN;
}

/** Compares names so that numbers in them are in order: `a2` comes before `a10`. Letters come last. */
function compareKeys(left: string, right: string): number {
  const ours = [...left];
  const theirs = [...right];
  const index = ours.findIndex((character, at) => character !== theirs[at]);
  if (index < 0 || theirs[index] === undefined) return ours.length - theirs.length;
  const own = ours[index] ?? '';
  const other = theirs[index] ?? '';
  const isLetter = /\p{L}/u.test(own);
  if (isLetter !== /\p{L}/u.test(other)) return isLetter ? 1 : -1;
  return (isLetter ? 0 : numberAt(ours, index) - numberAt(theirs, index)) || (own < other ? -1 : 1);
}

/** Returns the number of which the digits begin at `index`, or 0. */
function numberAt(characters: readonly string[], index: number): number {
  return Number(/^\d*/.exec(characters.slice(index).join(''))?.[0]);
}
