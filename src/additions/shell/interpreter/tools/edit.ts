/** The commands of the built-in shell that select and change parts of lines, such as `cut` and `tr`. */
import { optionTable, readOptions } from '../options.ts';
import { readLine, TextSource } from '../streams.ts';
import type { Task } from '../tasks.ts';
import { eachInput, openWriter, type Tool, type ToolCall, UsageError } from '../tool.ts';
import { unescaped } from './text.ts';

const uniqOptions = optionTable(
  'c,count d,repeated D all-repeated=? f,skip-fields= i,ignore-case s,skip-chars= u,unique w,check-chars= z,zero-terminated',
);

function* uniq(call: ToolCall): Task<number> {
  const options = readOptions(call.args, uniqOptions);
  const keyOf = (line: string): string => {
    const fields = Number(options.value('f') ?? 0);
    const rest = line.replace(new RegExp(`^(?:\\s*\\S+){0,${fields}}`), '').slice(Number(options.value('s') ?? 0));
    const key = rest.slice(0, Number(options.value('w') ?? rest.length));
    return options.has('i') ? key.toLowerCase() : key;
  };
  const [input, output] = options.operands;
  const writer = output === undefined ? call.stdout : openWriter(call, output, 'w');
  let last: string | null = null;
  let count = 0;
  function* tell(): Task<void> {
    if (last === null || (options.has('d') && count < 2) || (options.has('u') && count > 1)) return;
    yield* writer.write(`${options.has('c') ? `${String(count).padStart(7)} ` : ''}${last}\n`);
  }
  const showsAll = options.has('D', 'all-repeated');
  const code = yield* eachInput(call, input === undefined ? [] : [input], function* (reader) {
    for (let line = yield* readLine(reader, call.memory); line !== null; line = yield* readLine(reader, call.memory)) {
      if (last !== null && keyOf(line) === keyOf(last)) {
        count += 1;
        if (showsAll) yield* writer.write(count === 2 ? `${last}\n${line}\n` : `${line}\n`);
      } else {
        if (!showsAll) yield* tell();
        [last, count] = [line, 1];
      }
    }
  });
  if (!showsAll) yield* tell();
  return code;
}

const cutOptions = optionTable(
  'b,bytes= c,characters= d,delimiter= f,fields= n complement s,only-delimited output-delimiter= z,zero-terminated',
);

interface Range {
  readonly from: number;
  readonly to: number;
}

function rangesOf(list: string): readonly Range[] {
  return list.split(',').map((text) => {
    const [, from = '', dash, to = ''] = /^(\d*)(-?)(\d*)$/.exec(text) ?? [];
    if (dash === undefined || from + to === '' || from === '0') throw new UsageError(`invalid field value '${text}'`);
    const first = Number(from === '' ? 1 : from);
    return { from: first, to: dash === '' ? first : to === '' ? Number.POSITIVE_INFINITY : Number(to) };
  });
}

function* cut(call: ToolCall): Task<number> {
  const options = readOptions(call.args, cutOptions);
  const fields = options.value('f');
  const list = fields ?? options.value('c') ?? options.value('b');
  if (list === undefined) throw new UsageError('you must specify a list of bytes, characters, or fields');
  const ranges = rangesOf(list);
  const delimiter = fields === undefined ? '' : (options.value('d') ?? '\t');
  const joint = options.value('output-delimiter') ?? delimiter;
  const isWanted = (position: number): boolean =>
    ranges.some(({ from, to }) => position >= from && position <= to) !== options.has('complement');
  return yield* eachInput(call, options.operands, function* (reader) {
    for (let line = yield* readLine(reader, call.memory); line !== null; line = yield* readLine(reader, call.memory)) {
      if (fields !== undefined && !line.includes(delimiter)) {
        // A line without the delimiter is a single field, and is printed completely.
        if (!options.has('s')) yield* call.stdout.write(`${line}\n`);
        continue;
      }
      const parts = fields === undefined ? [...line] : line.split(delimiter);
      yield* call.stdout.write(`${parts.filter((_part, index) => isWanted(index + 1)).join(joint)}\n`);
    }
  });
}

const trOptions = optionTable('c,C,complement d,delete s,squeeze-repeats t,truncate-set1');

function* tr(call: ToolCall): Task<number> {
  const options = readOptions(call.args, trOptions, true);
  const [first, second] = options.operands;
  if (first === undefined) throw new UsageError('missing operand');
  const from = characters(first);
  const to = second === undefined ? [] : characters(second, from.length);
  const isDeleted = options.has('d');
  if (to.length === 0 && !isDeleted && !options.has('s')) throw new UsageError(`missing operand after '${first}'`);
  const places = new Map(from.map((character, index) => [character, index]));
  const squeezed = new Set(to.length > 0 ? to : from);
  const isSqueezed = (character: string): boolean =>
    options.has('s') && (to.length === 0 && options.has('c') ? !places.has(character) : squeezed.has(character));
  const translate = (character: string): string => {
    const position = places.get(character);
    if ((position === undefined) !== options.has('c')) return character;
    if (isDeleted) return '';
    if (options.has('t') && (position ?? 0) >= to.length) return character;
    return to[options.has('c') ? to.length - 1 : Math.min(position ?? 0, to.length - 1)] ?? character;
  };
  const input = new TextSource(call.stdin);
  let last = '';
  for (let text = yield* input.read(); text !== null; text = yield* input.read()) {
    let output = '';
    for (const character of text) {
      const translated = translate(character);
      if (translated === '') continue;
      if (translated !== last || !isSqueezed(translated)) output += translated;
      last = translated;
    }
    if (output !== '') yield* call.stdout.write(output);
  }
  return 0;
}

const upper = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ';
const digits = '0123456789';
const marks = '!"#$%&\'()*+,-./:;<=>?@[\\]^_`{|}~';
const classes: Readonly<Record<string, string>> = {
  upper,
  lower: upper.toLowerCase(),
  alpha: upper + upper.toLowerCase(),
  digit: digits,
  alnum: digits + upper + upper.toLowerCase(),
  xdigit: `${digits}ABCDEFabcdef`,
  space: '\t\n\v\f\r ',
  blank: '\t ',
  punct: marks,
  graph: digits + upper + upper.toLowerCase() + marks,
  print: ` ${digits}${upper}${upper.toLowerCase()}${marks}`,
  cntrl: [...Array(32).keys(), 127].map((code) => String.fromCharCode(code)).join(''),
};

/** Expands a set of characters: classes, ranges, escape sequences, and `[x*]`, which fills the set up to `length`. */
function characters(set: string, length = 0): string[] {
  const all: string[] = [];
  for (let rest = set; rest !== '';) {
    const [whole, name, filler, count] = /^\[(?::(\w+):|(.)\*(\d*))\]/s.exec(rest) ?? [];
    const named = name === undefined ? undefined : classes[name];
    if (name !== undefined && named === undefined) throw new UsageError(`invalid character class '${name}'`);
    if (whole !== undefined) {
      all.push(...(named ?? (filler ?? '').repeat(count === '' ? Math.max(0, length - all.length) : Number(count))));
      rest = rest.slice(whole.length);
      continue;
    }
    const [range = '', first = '', last] = /^(\\[0-7]{1,3}|\\.|.)(?:-(\\[0-7]{1,3}|\\.|[^\]]))?/su.exec(rest) ?? [];
    const from = unescaped(first).codePointAt(0) ?? 0;
    const to = last === undefined ? from : (unescaped(last).codePointAt(0) ?? 0);
    if (to < from) throw new UsageError(`range-endpoints of '${range}' are in reverse collating sequence order`);
    for (let code = from; code <= to; code += 1) all.push(String.fromCodePoint(code));
    rest = rest.slice(range.length || 1);
  }
  return all;
}

export const editTools: Readonly<Record<string, Tool>> = { uniq, cut, tr };
