/** The commands of the built-in shell that read and write bytes and text. */

import { formatted, type Printable } from '../format.ts';
import { countOf, optionTable, readOptions, withCount } from '../options.ts';
import { type Reader, readAll, readLine, TextSource } from '../streams.ts';
import type { Task } from '../tasks.ts';
import { eachInput, openWriter, type Tool, type ToolCall, UnsupportedError } from '../tool.ts';
import { tail, titles } from './tail.ts';

const catOptions = optionTable(
  'A,show-all b,number-nonblank e E,show-ends n,number s,squeeze-blank t T,show-tabs u v,show-nonprinting',
);

function* cat(call: ToolCall): Task<number> {
  const options = readOptions(call.args, catOptions);
  if (options.given.every(([name]) => name === 'u')) {
    return yield* eachInput(call, options.operands, (reader) => pass(call, reader));
  }
  const showsEnds = options.has('A', 'e', 'E');
  const showsTabs = options.has('A', 't', 'T');
  const showsOthers = options.has('A', 'e', 't', 'v');
  let number = 0;
  let wasBlank = false;
  return yield* eachInput(call, options.operands, function* (reader) {
    for (let line = yield* readLine(reader, call.memory); line !== null; line = yield* readLine(reader, call.memory)) {
      if (options.has('s') && wasBlank && line === '') continue;
      wasBlank = line === '';
      const isNumbered = options.has('b') ? line !== '' : options.has('n');
      if (isNumbered) number += 1;
      const visible = showsOthers ? [...line].map(visibleCharacter).join('') : line;
      const text = showsTabs ? visible.replaceAll('\t', '^I') : visible;
      yield* call.stdout.write(
        `${isNumbered ? `${String(number).padStart(6)}\t` : ''}${text}${showsEnds ? '$' : ''}\n`,
      );
    }
  });
}

/** Returns `^A` for a control character. Tabs have their own option. */
function visibleCharacter(character: string): string {
  const isControl = character < ' ' && character !== '\t';
  return isControl ? `^${String.fromCharCode(character.charCodeAt(0) + 64)}` : character;
}

function* pass({ stdout }: ToolCall, reader: Reader): Task<void> {
  for (let bytes = yield* reader.read(); bytes !== null; bytes = yield* reader.read()) yield* stdout.write(bytes);
}

/** That of dash has only the option -n, and always decodes escape sequences. */
function* echo({ name, args, stdout, dialect }: ToolCall): Task<number> {
  const isOfDash = name === 'echo' && (dialect === 'dash' || dialect === 'newDash');
  let words = args;
  let ends = true;
  let escapes = isOfDash;
  while (isOfDash ? ends && words[0] === '-n' : /^-[neE]+$/.test(words[0] ?? '')) {
    if (words[0]?.includes('n')) ends = false;
    if (words[0]?.includes('e')) escapes = true;
    words = words.slice(1);
  }
  const text = words.join(' ');
  yield* stdout.write((escapes ? unescaped(text) : text) + (ends ? '\n' : ''));
  return 0;
}

const escapes: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  v: '\v',
  f: '\f',
  b: '\b',
  '\\': '\\',
  a: '\u0007',
  e: '\u001b',
};

/** Decodes the escape sequences of C. */
export function unescaped(text: string): string {
  return text.replaceAll(
    /\\(?:([0-7]{1,4})|x([0-9A-Fa-f]{1,2})|([ntrvfb\\ae]))/g,
    (_found, octal: string, hex: string, letter: string) => {
      if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8) & 0xff);
      return hex === undefined ? (escapes[letter] ?? letter) : String.fromCharCode(Number.parseInt(hex, 16));
    },
  );
}

function* printf({ args, stdout, stderr, dialect }: ToolCall): Task<number> {
  const [first = ''] = args;
  if (dialect === 'bash' && first.startsWith('-v')) throw new UnsupportedError('unrecognized option: -v');
  if (dialect !== 'busybox' && /^-(?!-?$)/.test(first)) {
    yield* stderr.write(`printf: Illegal option ${first.slice(0, 2)}\n`);
    return 2;
  }
  const [format = '', ...values] = args.slice(first === '--' ? 1 : 0);
  const text = unescaped(format);
  const take = (): Printable => {
    const value = values.shift() ?? '';
    return {
      isNumber: false,
      number: () => Number(value) || 0,
      text: (letter) => (letter === 'b' ? unescaped(value) : value),
    };
  };
  let output = '';
  let before: number;
  // The format is repeated as long as it uses some of the remaining arguments.
  do {
    before = values.length;
    output += formatted(text, take);
  } while (values.length > 0 && values.length < before);
  yield* stdout.write(output);
  return 0;
}

const headOptions = optionTable('c,bytes= n,lines= q,quiet,silent v,verbose z,zero-terminated');

function* head(call: ToolCall): Task<number> {
  const options = readOptions(withCount(call.args), headOptions);
  const isBytes = options.last('c', 'n') === 'c';
  const asked = options.value(isBytes ? 'c' : 'n') ?? '10';
  const count = countOf(asked);
  const title = titles(call, options);
  return yield* eachInput(call, options.operands, function* (reader, path) {
    yield* title(path);
    if (asked.startsWith('-')) yield* allButLast(call, reader, isBytes, count);
    else yield* isBytes ? headBytes(call, reader, count) : headLines(call, reader, count);
  });
}

/**
 * Writes all but the last lines or bytes. The end is only known when everything was read, so the whole input is kept in
 * memory.
 */
function* allButLast({ stdout, memory }: ToolCall, reader: Reader, isBytes: boolean, count: number): Task<void> {
  const bytes = yield* readAll(reader, memory);
  let end = isBytes ? Math.max(0, bytes.length - count) : bytes.length;
  for (let left = isBytes ? 0 : count; left > 0 && end > 0; left -= 1) {
    end = end < 2 ? 0 : bytes.lastIndexOf(newline, end - 2) + 1;
  }
  yield* stdout.write(bytes.subarray(0, end));
}

function* headBytes({ stdout }: ToolCall, reader: Reader, bytesMax: number): Task<void> {
  for (let left = bytesMax; left > 0;) {
    const bytes = yield* reader.read();
    if (bytes === null) return;
    reader.unread(bytes.subarray(left));
    yield* stdout.write(bytes.subarray(0, left));
    left -= Math.min(left, bytes.length);
  }
}

const newline = 0x0a;

function* headLines({ stdout }: ToolCall, reader: Reader, linesMax: number): Task<void> {
  for (let left = linesMax; left > 0;) {
    const bytes = yield* reader.read();
    if (bytes === null) return;
    let end = 0;
    for (; left > 0 && end < bytes.length; left -= 1) {
      const at = bytes.indexOf(newline, end);
      if (at < 0) break;
      end = at + 1;
    }
    if (left > 0) end = bytes.length;
    reader.unread(bytes.subarray(end));
    yield* stdout.write(bytes.subarray(0, end));
  }
}

const countOptions = optionTable('c,bytes m,chars l,lines L,max-line-length w,words files0-from= total=');

interface Counts {
  readonly lines: number;
  readonly words: number;
  readonly characters: number;
  readonly bytes: number;
  /** The length of the longest line. */
  readonly width: number;
}

function* wc(call: ToolCall): Task<number> {
  const options = readOptions(call.args, countOptions);
  const isAll = !options.has('c', 'm', 'l', 'L', 'w');
  const shown = (counts: Counts): string =>
    [
      ...(isAll || options.has('l') ? [counts.lines] : []),
      ...(isAll || options.has('w') ? [counts.words] : []),
      ...(options.has('m') ? [counts.characters] : []),
      ...(isAll || options.has('c') ? [counts.bytes] : []),
      ...(options.has('L') ? [counts.width] : []),
    ].join(' ');
  let total: Counts = { lines: 0, words: 0, characters: 0, bytes: 0, width: 0 };
  const code = yield* eachInput(call, options.operands, function* (reader, path) {
    const counts = yield* countsOf(new TextSource(reader));
    total = {
      lines: total.lines + counts.lines,
      words: total.words + counts.words,
      characters: total.characters + counts.characters,
      bytes: total.bytes + counts.bytes,
      width: Math.max(total.width, counts.width),
    };
    if (options.value('total') !== 'only')
      yield* call.stdout.write(`${shown(counts)}${path === '-' ? '' : ` ${path}`}\n`);
  });
  const when = options.value('total') ?? 'auto';
  if (when === 'only') yield* call.stdout.write(`${shown(total)}\n`);
  else if (when === 'always' || (when === 'auto' && options.operands.length > 1))
    yield* call.stdout.write(`${shown(total)} total\n`);
  return code;
}

function* countsOf(input: TextSource): Task<Counts> {
  let lines = 0;
  let words = 0;
  let characters = 0;
  let width = 0;
  let open = 0;
  let isInWord = false;
  for (let text = yield* input.read(); text !== null; text = yield* input.read()) {
    if (text === '') continue;
    const parts = text.split('\n');
    lines += parts.length - 1;
    for (const [index, part] of parts.entries()) {
      open = (index === 0 ? open : 0) + part.length;
      width = Math.max(width, open);
    }
    words += text.split(/\s+/).filter((word) => word !== '').length;
    if (isInWord && !/^\s/.test(text)) words -= 1;
    isInWord = !/\s/.test(text.at(-1) ?? '');
    // Two UTF-16 units can be one character.
    characters += text.length - (text.match(/[\uD800-\uDBFF]/g)?.length ?? 0);
  }
  return { lines, words, characters, width, bytes: input.bytes };
}

const teeOptions = optionTable('a,append i,ignore-interrupts p output-error=?');

function* tee(call: ToolCall): Task<number> {
  const options = readOptions(call.args, teeOptions);
  if (options.has('i')) call.ownProcess.ignored.add('SIGINT');
  const writers = options.operands.map((path) => openWriter(call, path, options.has('a') ? 'a' : 'w'));
  try {
    for (let bytes = yield* call.stdin.read(); bytes !== null; bytes = yield* call.stdin.read()) {
      for (const writer of [call.stdout, ...writers]) yield* writer.write(bytes);
    }
  } finally {
    for (const writer of writers) writer.close();
  }
  return 0;
}

export const textTools: Readonly<Record<string, Tool>> = { cat, echo, printf, head, tail, wc, tee };
