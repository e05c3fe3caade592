/** The commands of the built-in shell that show, change and compare bytes. */
import { decodeBase64, encodeBase64 } from '../../../../base/base64.ts';
import { concatBytes, utf8, utf8Text } from '../../../../base/bytes.ts';
import { readBytesMax } from '../limits.ts';
import { countOf, optionTable, readOptions } from '../options.ts';
import { type Reader, readAll } from '../streams.ts';
import { ended, type Task } from '../tasks.ts';
import { openReader, openWriter, type Tool, type ToolCall, UnsupportedError, UsageError } from '../tool.ts';

const base64Options = optionTable('d,decode i,ignore-garbage w,wrap=');
const lineCharacters = 76;

/** How many characters and bytes are converted at once. Both are whole groups, of four characters and three bytes. */
const textPiece = 4 * 16_384;
const bytesPiece = 3 * 16_384;

function* base64(call: ToolCall): Task<number> {
  const options = readOptions(call.args, base64Options);
  const reader = openReader(call, options.operands[0] ?? '-');
  try {
    if (options.has('d')) return yield* decode(call, reader, options.has('i'));
    const wrap = Number(options.value('w') ?? lineCharacters);
    let waiting = '';
    for (
      let bytes = yield* readBlock(reader, bytesPiece);
      bytes !== null;
      bytes = yield* readBlock(reader, bytesPiece)
    ) {
      waiting += encodeBase64(bytes);
      const end = wrap > 0 ? waiting.length - (waiting.length % wrap) : waiting.length;
      const lines = wrap > 0 ? (waiting.slice(0, end).match(new RegExp(`.{${wrap}}`, 'g')) ?? []) : [waiting];
      yield* call.stdout.write(lines.map((line) => line + (wrap > 0 ? '\n' : '')).join(''));
      waiting = waiting.slice(end);
    }
    if (waiting !== '') yield* call.stdout.write(`${waiting}\n`);
    return 0;
  } finally {
    reader.close();
  }
}

function* decode(call: ToolCall, reader: Reader, isLenient: boolean): Task<number> {
  const whole = utf8Text(yield* readAll(reader, call.memory));
  const text = whole.replaceAll(isLenient ? /[^A-Za-z0-9+/]/g : /[\s=]/g, '');
  if (/[^A-Za-z0-9+/]/.test(text) || text.length % 4 === 1) throw new UsageError('invalid input');
  for (let at = 0; at < text.length; at += textPiece)
    yield* call.stdout.write(decodeBase64(text.slice(at, at + textPiece)));
  return 0;
}

/** Reads a whole block, independent of the pieces in which the input arrives. */
function* readBlock(reader: Reader, size: number): Task<Uint8Array | null> {
  const parts: Uint8Array[] = [];
  let missing = size;
  while (missing > 0) {
    const bytes = yield* reader.read();
    if (bytes === null) break;
    parts.push(bytes.subarray(0, missing));
    if (bytes.length > missing) reader.unread(bytes.subarray(missing));
    missing -= Math.min(missing, bytes.length);
  }
  return parts.length === 0 ? null : concatBytes(parts);
}

const blockBytesMax = 64 * 1024 * 1024;

function* dd(call: ToolCall): Task<number> {
  const given = new Map(call.args.map((arg) => arg.split(/=(.*)/s).slice(0, 2) as [string, string]));
  for (const [name, value] of given) {
    const isKnown = /^(if|of|bs|ibs|obs|count|skip|seek|status|conv|iflag|oflag)$/.test(name) && value !== undefined;
    if (!isKnown) throw new UnsupportedError(`unrecognized operand '${name}'`);
  }
  const size = countOf(given.get('bs') ?? given.get('ibs') ?? '512');
  if (size === 0 || size > blockBytesMax) throw new UsageError(`invalid number '${given.get('bs') ?? ''}'`);
  const count = given.has('count') ? countOf(given.get('count') ?? '') : Number.POSITIVE_INFINITY;
  const source = given.get('if');
  const reader = openReader(call, source ?? '-');
  const target = given.get('of');
  const writer =
    target === undefined ? null : openWriter(call, target, /append/.test(given.get('oflag') ?? '') ? 'a' : 'w');
  let blocks = 0;
  let rest = 0;
  let total = 0;
  try {
    for (let left = countOf(given.get('skip') ?? '0'); left > 0; left -= 1)
      if ((yield* readBlock(reader, size)) === null) break;
    if (writer !== null)
      for (let left = countOf(given.get('seek') ?? '0'); left > 0; left -= 1) yield* writer.write(new Uint8Array(size));
    while (blocks + rest < count) {
      const bytes = yield* readBlock(reader, size);
      if (bytes === null) break;
      if (bytes.length === size) blocks += 1;
      else rest += 1;
      total += bytes.length;
      yield* (writer ?? call.stdout).write(bytes);
    }
  } finally {
    reader.close();
    writer?.close();
  }
  if (given.get('status') === 'none') return 0;
  const records = `${blocks}+${rest} records`;
  yield* call.stderr.write(`${records} in\n${records} out\n`);
  if (given.get('status') !== 'noxfer') yield* call.stderr.write(`${total} bytes copied\n`);
  return 0;
}

const hex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0');
const visible = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.')).join('');

/** Shows pairs of bytes in little-endian order. */
const pairs =
  (radix: number, width: number) =>
  (bytes: Uint8Array): string =>
    Array.from({ length: Math.ceil(bytes.length / 2) }, (_none, at) => {
      const value = (bytes[2 * at + 1] ?? 0) * 256 + (bytes[2 * at] ?? 0);
      return ` ${value.toString(radix).padStart(width, radix === 10 ? ' ' : '0')}`;
    }).join('');

interface Dump {
  readonly bytesMax: number;
  line(at: number, bytes: Uint8Array): string;
  /** Returns the text after the last line. */
  end(at: number): string;
}

/** Shows the input in lines of 16 bytes. */
function* dump(call: ToolCall, paths: readonly string[], { bytesMax, line, end }: Dump): Task<number> {
  let at = 0;
  for (const path of paths.length === 0 ? ['-'] : paths) {
    const reader = openReader(call, path);
    try {
      while (at < bytesMax) {
        const bytes = yield* readBlock(reader, Math.min(16, bytesMax - at));
        if (bytes === null) break;
        yield* call.stdout.write(`${line(at, bytes)}\n`);
        at += bytes.length;
      }
    } finally {
      reader.close();
    }
  }
  yield* call.stdout.write(end(at));
  return 0;
}

const dumpOptions = optionTable('C b c d x n= s= v l= p g= u');

function hexdump(call: ToolCall): Task<number> {
  const options = readOptions(call.args, dumpOptions);
  const bytesMax = Number(options.value('n') ?? Number.POSITIVE_INFINITY);
  if (!options.has('C')) {
    const words = pairs(16, 4);
    return dump(call, options.operands, {
      bytesMax,
      line: (at, bytes) => hex(at, 7) + words(bytes),
      end: (at) => (at === 0 ? '' : `${hex(at, 7)}\n`),
    });
  }
  const half = (bytes: Uint8Array): string =>
    Array.from(bytes, (byte) => ` ${hex(byte, 2)}`)
      .join('')
      .padEnd(24);
  const line = (at: number, bytes: Uint8Array): string =>
    `${hex(at, 8)} ${half(bytes.subarray(0, 8))} ${half(bytes.subarray(8))}  |${visible(bytes)}|`;
  return dump(call, options.operands, { bytesMax, line, end: (at) => (at === 0 ? '' : `${hex(at, 8)}\n`) });
}

function xxd(call: ToolCall): Task<number> {
  const options = readOptions(call.args, dumpOptions);
  const bytesMax = Number(options.value('l') ?? Number.POSITIVE_INFINITY);
  const digits = (bytes: Uint8Array): string => Array.from(bytes, (byte) => hex(byte, 2)).join('');
  if (options.has('p'))
    return dump(call, options.operands, { bytesMax, line: (_at, bytes) => digits(bytes), end: () => '' });
  const line = (at: number, bytes: Uint8Array): string =>
    `${hex(at, 8)}: ${(digits(bytes).match(/.{1,4}/g) ?? []).join(' ').padEnd(39)}  ${visible(bytes)}`;
  return dump(call, options.operands, { bytesMax, line, end: () => '' });
}

const octalOptions = optionTable('A,address-radix= t,format= N,read-bytes= v c b x o d');
const names: Readonly<Record<number, string>> = {
  0: '\\0',
  7: '\\a',
  8: '\\b',
  9: '\\t',
  10: '\\n',
  11: '\\v',
  12: '\\f',
  13: '\\r',
};

/** Returns the formatter of `od` for a type. */
function shownBy(type: string): (bytes: Uint8Array) => string {
  const each = (show: (byte: number) => string) => (bytes: Uint8Array) => Array.from(bytes, show).join('');
  if (type === 'c')
    return each((byte) =>
      (
        names[byte] ?? (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : byte.toString(8).padStart(3, '0'))
      ).padStart(4),
    );
  if (type === 'x1') return each((byte) => ` ${hex(byte, 2)}`);
  if (type === 'o1') return each((byte) => ` ${byte.toString(8).padStart(3, '0')}`);
  if (type === 'u1' || type === 'd1') return each((byte) => String(byte).padStart(4));
  if (type === 'x2' || type === 'x') return pairs(16, 4);
  if (type === 'u2' || type === 'd') return pairs(10, 5);
  if (type === 'o2') return pairs(8, 6);
  throw new UnsupportedError(`unknown format '${type}'`);
}

function od(call: ToolCall): Task<number> {
  const options = readOptions(call.args, octalOptions);
  const letter = options.last('c', 'b', 'x', 'd', 'o');
  const short: Readonly<Record<string, string>> = { c: 'c', b: 'o1', x: 'x2', d: 'u2', o: 'o2' };
  const show = shownBy(options.value('t') ?? short[letter ?? 'o'] ?? 'o2');
  const radix = options.value('A') ?? 'o';
  const address = (at: number): string =>
    radix === 'n' ? '' : radix === 'x' ? hex(at, 6) : at.toString(radix === 'd' ? 10 : 8).padStart(7, '0');
  const bytesMax = options.has('N') ? countOf(options.value('N') ?? '') : Number.POSITIVE_INFINITY;
  const line = (at: number, bytes: Uint8Array): string => address(at) + show(bytes);
  return dump(call, options.operands, { bytesMax, line, end: (at) => (radix === 'n' ? '' : `${address(at)}\n`) });
}

const compareOptions = optionTable('s,quiet,silent l,verbose n,bytes= b,print-bytes');

function* cmp(call: ToolCall): Task<number> {
  const options = readOptions(call.args, compareOptions);
  const [first = '-', second = '-'] = options.operands;
  const readers = [openReader(call, first), openReader(call, second)] as const;
  let at = 0;
  let line = 1;
  try {
    for (;;) {
      const left = yield* readBlock(readers[0], readBytesMax);
      const right = yield* readBlock(readers[1], readBytesMax);
      if (left === null && right === null) return 0;
      const length = Math.min(left?.length ?? 0, right?.length ?? 0);
      for (let index = 0; index < length; index += 1) {
        if (left?.[index] !== right?.[index]) {
          if (!options.has('s'))
            yield* call.stdout.write(`${first} ${second} differ: char ${at + index + 1}, line ${line}\n`);
          return 1;
        }
        if (left?.[index] === 0x0a) line += 1;
      }
      at += length;
      if (left?.length === right?.length) continue;
      const shorter = (left?.length ?? 0) < (right?.length ?? 0) ? first : second;
      if (!options.has('s')) yield* call.stderr.write(`cmp: EOF on ${shorter} after byte ${at}\n`);
      return 1;
    }
  } finally {
    for (const reader of readers) reader.close();
  }
}

const truncateOptions = optionTable('s,size= c,no-create');

/** Changes the size of files. */
function* truncate(call: ToolCall): Task<number> {
  const options = readOptions(call.args, truncateOptions);
  const size = countOf(options.value('s') ?? '');
  for (const path of options.operands) {
    let kept: Uint8Array = utf8('');
    try {
      const reader = openReader(call, path);
      kept = (yield* readBlock(reader, size)) ?? kept;
      reader.close();
    } catch (error) {
      if (options.has('c')) continue;
      if (!(error as Error).message.includes('No such file')) throw error;
    }
    const writer = openWriter(call, path, 'w');
    yield* writer.write(kept);
    for (let left = size - kept.length; left > 0; left -= readBytesMax)
      yield* writer.write(new Uint8Array(Math.min(left, readBytesMax)));
    writer.close();
  }
  return 0;
}

const sync: Tool = () => ended(0);

export const byteTools: Readonly<Record<string, Tool>> = {
  base64,
  dd,
  hexdump,
  hd: (call) => hexdump({ ...call, args: ['-C', ...call.args] }),
  xxd,
  od,
  cmp,
  truncate,
  sync,
};
