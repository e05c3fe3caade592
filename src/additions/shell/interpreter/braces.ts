/** Brace expansion, as in bash. `{a,b}` and `{1..5}` turn one word into several, before all other expansions. */
import type { Word, WordPart } from './syntax.ts';

/** A character that may have a meaning here, or a part of the word that has none. */
type Token = string | WordPart;
type Tokens = readonly Token[];

const wordsMax = 10_000;
/** The maximum number of tokens that are read or copied for one word. */
const workMax = 4_000_000;

/** Expands the braces in a word. Throws if there would be too many words, or if the expansion takes too long. */
export function expandBraces(word: Word): readonly Word[] {
  const hasBraces = word.some((part) => part.type === 'text' && !part.isQuoted && part.text.includes('{'));
  if (!hasBraces) return [word];
  const tokens = word.flatMap((part): Tokens => (part.type === 'text' && !part.isQuoted ? [...part.text] : [part]));
  let work = 0;
  const count: Count = (more) => {
    work += more;
    if (work > workMax) throw new Error('argument list too long');
  };
  return expanded(tokens, count).map(wordOf);
}

/** Called with the number of tokens before they are read or copied. Throws if there are too many. */
type Count = (tokens: number) => void;

function expanded(tokens: Tokens, count: Count): readonly Tokens[] {
  count(tokens.length);
  for (let at = tokens.indexOf('{'); at >= 0; at = tokens.indexOf('{', at + 1)) {
    const group = groupAt(tokens, at, count);
    if (group === null) continue;
    const middles = group.options.flatMap((option) => expanded(option, count));
    const rests = expanded(tokens.slice(group.end + 1), count);
    const words = middles.length * rests.length;
    if (words > wordsMax) throw new Error('argument list too long');
    count(words * tokens.length);
    return middles.flatMap((middle) => rests.map((rest) => [...tokens.slice(0, at), ...middle, ...rest]));
  }
  return [tokens];
}

/** Returns null if the brace is an ordinary character. */
function groupAt(
  tokens: Tokens,
  start: number,
  count: Count,
): { readonly end: number; readonly options: readonly Tokens[] } | null {
  const commas: number[] = [start];
  let depth = 0;
  for (let at = start; at < tokens.length; at += 1) {
    const token = tokens[at];
    count(1);
    if (token === '{') depth += 1;
    else if (token === ',' && depth === 1) commas.push(at);
    else if (token === '}') {
      depth -= 1;
      if (depth > 0) continue;
      const options = commas.map((comma, index) => tokens.slice(comma + 1, commas[index + 1] ?? at));
      if (commas.length > 1) return { end: at, options };
      const sequence = sequenceOf(options[0] ?? []);
      return sequence === null ? null : { end: at, options: sequence };
    }
  }
  return null;
}

/** Expands a sequence: `1..5`, `01..10..2`, `a..e`. */
function sequenceOf(tokens: Tokens): readonly Tokens[] | null {
  if (tokens.some((token) => typeof token !== 'string')) return null;
  const text = tokens.join('');
  const [, from, to, given] = /^(-?\d+|[A-Za-z])\.\.(-?\d+|[A-Za-z])(?:\.\.(-?\d+))?$/.exec(text) ?? [];
  if (from === undefined || to === undefined) return null;
  const isOfLetters = /[A-Za-z]/.test(from);
  if (isOfLetters !== /[A-Za-z]/.test(to)) return null;
  const [first, last] = isOfLetters ? [from.charCodeAt(0), to.charCodeAt(0)] : [Number(from), Number(to)];
  const step = Math.abs(Number(given ?? 1)) || 1;
  const count = Math.floor(Math.abs(last - first) / step) + 1;
  if (count > wordsMax) throw new Error('argument list too long');
  const width = /^-?0\d/.test(from) || /^-?0\d/.test(to) ? Math.max(from.length, to.length) : 0;
  return Array.from({ length: count }, (_, index) => {
    const value = first + (last < first ? -step : step) * index;
    if (isOfLetters) return [String.fromCharCode(value)];
    const digits = String(Math.abs(value)).padStart(width - (value < 0 ? 1 : 0), '0');
    return [...(value < 0 ? `-${digits}` : digits)];
  });
}

function wordOf(tokens: Tokens): Word {
  const parts: WordPart[] = [];
  for (const token of tokens) {
    const last = parts.at(-1);
    if (typeof token !== 'string') parts.push(token);
    else if (last?.type === 'text' && !last.isQuoted) parts[parts.length - 1] = { ...last, text: last.text + token };
    else parts.push({ type: 'text', text: token, isQuoted: false });
  }
  return parts;
}
