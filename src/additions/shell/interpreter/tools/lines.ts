/** The commands of the built-in shell that reorder, join and select lines. */
import { heldBytesMax } from '../limits.ts';
import { countOf, optionTable, readOptions, withCount } from '../options.ts';
import { readLine, readText } from '../streams.ts';
import type { Task } from '../tasks.ts';
import { eachInput, type Tool, type ToolCall, UsageError } from '../tool.ts';

/** Reads all lines of the given files. */
function* linesOf(call: ToolCall, paths: readonly string[]): Task<string[]> {
  const lines: string[] = [];
  yield* eachInput(call, paths, function* (reader) {
    const text = yield* readText(reader, call.memory);
    if (text !== '') for (const line of text.replace(/\n$/, '').split('\n')) lines.push(line);
  });
  return lines;
}

function* writeLines({ stdout }: ToolCall, lines: readonly string[]): Task<number> {
  for (const line of lines) yield* stdout.write(`${line}\n`);
  return 0;
}

function* tac(call: ToolCall): Task<number> {
  return yield* writeLines(call, (yield* linesOf(call, call.args)).toReversed());
}

function* rev(call: ToolCall): Task<number> {
  return yield* eachInput(call, call.args, function* (reader) {
    for (let line = yield* readLine(reader, call.memory); line !== null; line = yield* readLine(reader, call.memory))
      yield* call.stdout.write(`${[...line].toReversed().join('')}\n`);
  });
}

const shuffleOptions = optionTable('n,head-count= e,echo i,input-range=');

function* shuf(call: ToolCall): Task<number> {
  const options = readOptions(withCount(call.args), shuffleOptions);
  const [, from, to] = /^(\d+)-(\d+)$/.exec(options.value('i') ?? '') ?? [];
  const count = Number(to) - Number(from) + 1;
  if (count > heldBytesMax / 16) throw new UsageError('range too large');
  const range =
    from === undefined ? null : Array.from({ length: Math.max(0, count) }, (_none, at) => String(Number(from) + at));
  const lines = range ?? (options.has('e') ? [...options.operands] : yield* linesOf(call, options.operands));
  for (let left = lines.length; left > 1; left -= 1) {
    const chance = call.machine.random(4).reduce((sum, byte) => sum * 256 + byte, 0) % left;
    [lines[left - 1], lines[chance]] = [lines[chance] ?? '', lines[left - 1] ?? ''];
  }
  return yield* writeLines(call, lines.slice(0, countOf(options.value('n') ?? String(lines.length))));
}

const pasteOptions = optionTable('d,delimiters= s,serial');

function* paste(call: ToolCall): Task<number> {
  const options = readOptions(call.args, pasteOptions);
  const delimiters = [
    ...(options.value('d') ?? '\t').replaceAll('\\t', '\t').replaceAll('\\n', '\n').replaceAll('\\0', ''),
  ];
  const joined = (parts: readonly string[]): string =>
    parts
      .map((part, at) => (at === 0 ? part : (delimiters[(at - 1) % Math.max(1, delimiters.length)] ?? '') + part))
      .join('');
  const columns: string[][] = [];
  for (const path of options.operands.length === 0 ? ['-'] : options.operands)
    columns.push(yield* linesOf(call, [path]));
  if (options.has('s')) return yield* writeLines(call, columns.map(joined));
  const length = Math.max(...columns.map((lines) => lines.length));
  return yield* writeLines(
    call,
    Array.from({ length }, (_none, at) => joined(columns.map((lines) => lines[at] ?? ''))),
  );
}

const foldOptions = optionTable('w,width= s,spaces b,bytes');

function* fold(call: ToolCall): Task<number> {
  const options = readOptions(withCount(call.args, 'w'), foldOptions);
  const width = Math.max(1, countOf(options.value('w') ?? '80'));
  const pieces: string[] = [];
  for (const line of yield* linesOf(call, options.operands)) {
    let rest = line;
    while (rest.length > width) {
      const space = options.has('s') ? rest.lastIndexOf(' ', width - 1) : -1;
      pieces.push(rest.slice(0, space < 0 ? width : space + 1));
      rest = rest.slice(space < 0 ? width : space + 1);
    }
    pieces.push(rest);
  }
  return yield* writeLines(call, pieces);
}

const commonOptions = optionTable('1 2 3');

/** Prints the lines of two sorted files in three columns: only in the first, only in the second, and in both. */
function* comm(call: ToolCall): Task<number> {
  const options = readOptions(call.args, commonOptions);
  const [first = '', second = ''] = options.operands;
  const lefts = yield* linesOf(call, [first]);
  const permissions = yield* linesOf(call, [second]);
  const shown = (column: '1' | '2' | '3', line: string): readonly string[] => {
    const before = ['1', '2'].filter((each) => each < column && !options.has(each)).length;
    return options.has(column) ? [] : ['\t'.repeat(before) + line];
  };
  const lines: string[] = [];
  for (let at = 0, beside = 0; at < lefts.length || beside < permissions.length;) {
    const left = lefts[at];
    const right = permissions[beside];
    const order = left === right ? 0 : right === undefined || (left !== undefined && left < right) ? -1 : 1;
    lines.push(...shown(order === 0 ? '3' : order < 0 ? '1' : '2', (order > 0 ? right : left) ?? ''));
    if (order <= 0) at += 1;
    if (order >= 0) beside += 1;
  }
  return yield* writeLines(call, lines);
}

const differenceOptions = optionTable('q,brief u,unified=? a,text N,new-file');

/** Compares two files and prints the different lines. The result is not always the shortest possible difference. */
function* diff(call: ToolCall): Task<number> {
  const options = readOptions(call.args, differenceOptions);
  const [first = '', second = ''] = options.operands;
  const lefts = yield* linesOf(call, [first]);
  const permissions = yield* linesOf(call, [second]);
  let start = 0;
  while (start < Math.min(lefts.length, permissions.length) && lefts[start] === permissions[start]) start += 1;
  if (start === lefts.length && start === permissions.length) return 0;
  if (options.has('q')) {
    yield* call.stdout.write(`Files ${first} and ${second} differ\n`);
    return 1;
  }
  let same = 0;
  while (same < Math.min(lefts.length, permissions.length) - start && lefts.at(-1 - same) === permissions.at(-1 - same))
    same += 1;
  const removed = lefts.slice(start, lefts.length - same);
  const added = permissions.slice(start, permissions.length - same);
  const head = `--- ${first}\n+++ ${second}\n@@ -${start + 1},${removed.length} +${start + 1},${added.length} @@`;
  yield* writeLines(call, [head, ...removed.map((line) => `-${line}`), ...added.map((line) => `+${line}`)]);
  return 1;
}

export const lineTools: Readonly<Record<string, Tool>> = { tac, rev, shuf, paste, fold, comm, diff };
