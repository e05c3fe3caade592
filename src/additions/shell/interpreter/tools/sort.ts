/** The tool `sort`: sorts lines by keys. It compares bytes, as in the locale C. */
import { wordCharactersMax } from '../limits.ts';
import { optionTable, readOptions } from '../options.ts';
import { readLine } from '../streams.ts';
import type { Task } from '../tasks.ts';
import { eachInput, openWriter, type Tool, type ToolCall, UsageError } from '../tool.ts';
import { compareVersions } from '../versions.ts';

const sortOptions =
  optionTable(`b,ignore-leading-blanks d,dictionary-order f,ignore-case g,general-numeric-sort i,ignore-nonprinting M,month-sort
  h,human-numeric-sort n,numeric-sort R,random-sort random-source= r,reverse sort= V,version-sort batch-size= c,check=? C compress-program= debug
  files0-from= k,key= m,merge o,output= s,stable S,buffer-size= t,field-separator= T,temporary-directory= parallel= u,unique z,zero-terminated`);
const orderWords: Readonly<Record<string, string>> = {
  'general-numeric': 'g',
  'human-numeric': 'h',
  month: 'M',
  numeric: 'n',
  random: 'R',
  version: 'V',
};

/** A sort key such as `2.3,4n`: from a character in one field to the end of another, with its own order. */
interface Key {
  readonly from: number;
  readonly fromCharacter: number;
  /** Infinite if the key ends with the line. */
  readonly to: number;
  /** 0 means the last character of the field. */
  readonly toCharacter: number;
  readonly order: string;
}

function keyOf(text: string, order: string): Key {
  const [, from, fromCharacter = '1', first = '', to, toCharacter = '0', second = ''] =
    /^(\d+)(?:\.(\d+))?([bdfgiMhnRrV]*)(?:,(\d+)(?:\.(\d+))?([bdfgiMhnRrV]*))?$/.exec(text) ?? [];
  if (from === undefined || Number(from) === 0) throw new UsageError(`invalid key '${text}'`);
  return {
    from: Number(from),
    fromCharacter: Number(fromCharacter),
    to: Number(to ?? Number.POSITIVE_INFINITY),
    toCharacter: Number(toCharacter),
    order: first + second || order,
  };
}

/** Returns the part of a line that belongs to a key. Without a separator, a field includes the blanks before it. */
function partOf(
  line: string,
  { from, fromCharacter, to, toCharacter, order }: Key,
  separator: string | undefined,
): string {
  const fields = separator === undefined ? (line.match(/\s*\S+/g) ?? []) : line.split(separator);
  const joint = separator ?? '';
  const chosen = fields.slice(from - 1, to === Number.POSITIVE_INFINITY ? undefined : to);
  if (toCharacter > 0 && chosen.length > 0) chosen[chosen.length - 1] = (chosen.at(-1) ?? '').slice(0, toCharacter);
  const text = chosen.join(joint);
  return (order.includes('b') ? text.trimStart() : text).slice(fromCharacter - 1);
}

const months = ['JAN', 'FEB', 'MAR', 'APR', 'MAY', 'JUN', 'JUL', 'AUG', 'SEP', 'OCT', 'NOV', 'DEC'];
const units = ' KMGTPE';

function compareTexts(left: string, right: string, order: string): number {
  if (/[ngh]/.test(order)) return numberIn(left, order) - numberIn(right, order) || 0;
  if (order.includes('V')) return compareVersions(left, right);
  const cleaned = (text: string): string => {
    const cased = order.includes('f') ? text.toUpperCase() : text;
    return order.includes('d') ? cased.replaceAll(/[^\sA-Za-z0-9]/g, '') : cased;
  };
  if (order.includes('M')) {
    const monthOf = (text: string): number => months.indexOf(text.trim().slice(0, 3).toUpperCase());
    return monthOf(left) - monthOf(right);
  }
  const a = cleaned(left);
  const b = cleaned(right);
  return a < b ? -1 : a > b ? 1 : 0;
}

function numberIn(text: string, order: string): number {
  const value = Number.parseFloat(text) || 0;
  if (!order.includes('h')) return value;
  const unit = /^\s*[-+]?[\d.]+([KMGTPE])/i.exec(text)?.[1]?.toUpperCase() ?? ' ';
  return value * 1_024 ** units.indexOf(unit);
}

function* sort(call: ToolCall): Task<number> {
  const options = readOptions(call.args, sortOptions);
  const word = options.value('sort');
  const order = [...'bdfgiMhnRV'].filter((letter) => options.has(letter)).join('') + (orderWords[word ?? ''] ?? '');
  const separator = options.value('t');
  const keys = options.values('k').map((text) => keyOf(text, order));
  const isReversed = options.has('r');
  const byKeys = (left: string, right: string): number => {
    if (keys.length === 0) return compareTexts(left, right, order) * (isReversed ? -1 : 1);
    for (const key of keys) {
      const result = compareTexts(partOf(left, key, separator), partOf(right, key, separator), key.order);
      // A key without its own order has that of the whole command.
      const isBackwards = key.order === order ? isReversed : key.order.includes('r');
      if (result !== 0) return isBackwards ? -result : result;
    }
    return 0;
  };
  const isExact = options.has('s', 'u');
  const compare = (left: string, right: string): number =>
    byKeys(left, right) || (isExact ? 0 : compareTexts(left, right, '') * (isReversed ? -1 : 1));
  const lines: string[] = [];
  const code = yield* readLines(call, options.operands, lines);
  if (options.has('c', 'C')) return yield* check(call, lines, compare, options.has('u'), options.has('C'));
  const sorted = options.has('R') ? shuffled(call, lines) : lines.toSorted(compare);
  const shown = options.has('u')
    ? sorted.filter((line, index) => index === 0 || byKeys(sorted[index - 1] ?? '', line) !== 0)
    : sorted;
  const text = shown.map((line) => `${line}\n`).join('');
  const path = options.value('o');
  if (path === undefined) yield* call.stdout.write(text);
  else {
    const writer = openWriter(call, path, 'w');
    yield* writer.write(text);
    writer.close();
  }
  return code === 0 ? 0 : 2;
}

function readLines(call: ToolCall, paths: readonly string[], lines: string[]): Task<number> {
  let characters = 0;
  return eachInput(call, paths, function* (reader) {
    for (let line = yield* readLine(reader, call.memory); line !== null; line = yield* readLine(reader, call.memory)) {
      characters += line.length + 1;
      if (characters > wordCharactersMax) throw new Error('out of memory');
      call.memory.take(line.length + 1);
      lines.push(line);
    }
  });
}

function* check(
  call: ToolCall,
  lines: readonly string[],
  compare: (left: string, right: string) => number,
  isUnique: boolean,
  isQuiet: boolean,
): Task<number> {
  const at = lines.findIndex((line, index) => index > 0 && compare(lines[index - 1] ?? '', line) > (isUnique ? -1 : 0));
  if (at < 0) return 0;
  if (!isQuiet) yield* call.stderr.write(`sort: -:${at + 1}: disorder: ${lines[at]}\n`);
  return 1;
}

/** Shuffles lines. Equal lines stay together. */
function shuffled({ machine }: ToolCall, lines: readonly string[]): readonly string[] {
  const ranks = new Map([...new Set(lines)].map((line) => [line, machine.random(4).join('.')]));
  const rankOf = (line: string): string => ranks.get(line) ?? '';
  return lines.toSorted((left, right) => (rankOf(left) < rankOf(right) ? -1 : 1));
}

export const sortTools: Readonly<Record<string, Tool>> = { sort };
