/** The tool `tail`: shows the end of a stream, and then new data in a file. Only the data to show is kept in memory. */

import { durationMs } from '../durations.ts';
import { attempt } from '../files.ts';
import { KeptEnd } from '../kept-end.ts';
import { readBytesMax } from '../limits.ts';
import { countOf, type Options, optionTable, readOptions, withCount } from '../options.ts';
import type { Reader } from '../streams.ts';
import type { Task } from '../tasks.ts';
import { eachInput, type ToolCall } from '../tool.ts';

const followMs = 100;
const newline = 0x0a;

/** The requested part of a stream. `+N` begins at the Nth line or byte. `N` means the last N ones. */
interface Asked {
  readonly unit: 'lines' | 'bytes';
  readonly isFromStart: boolean;
  readonly count: number;
}

const tailOptions = optionTable(
  'c,bytes= f follow=? F n,lines= max-unchanged-stats= pid= q,quiet,silent retry s,sleep-interval= v,verbose z,zero-terminated',
);

export function* tail(call: ToolCall): Task<number> {
  const options = readOptions(withCount(call.args), tailOptions);
  const { operands } = options;
  const isBytes = options.last('c', 'n') === 'c';
  const asked = askedBy(isBytes ? 'bytes' : 'lines', options.value(isBytes ? 'c' : 'n') ?? '10');
  const title = titles(call, options);
  const [path] = operands;
  let seen = 0;
  const code = yield* eachInput(call, operands, function* (reader, from) {
    yield* title(from);
    const bytes = yield* asked.isFromStart ? showFrom(call, reader, asked) : showEnd(call, reader, asked);
    if (from === path) seen = bytes;
  });
  if (path === undefined || !options.has('f', 'F', 'follow')) return code;
  // With -F, a missing file is awaited.
  if (code !== 0 && !options.has('F', 'retry')) return code;
  return yield* follow(call, path, seen, durationMs(options.value('s') ?? String(followMs / 1_000)));
}

function askedBy(unit: Asked['unit'], text: string): Asked {
  return { unit, isFromStart: text.startsWith('+'), count: countOf(text) };
}

/** Prints the name of each file if there are several, or if an option says so. */
export function titles({ stdout }: ToolCall, options: Options): (path: string) => Task<void> {
  const last = options.last('q', 'v');
  let isFirst = true;
  return function* (path) {
    if (last === 'q' || (last === undefined && options.operands.length < 2)) return;
    yield* stdout.write(`${isFirst ? '' : '\n'}==> ${path === '-' ? 'standard input' : path} <==\n`);
    isFirst = false;
  };
}

/** Returns the total number of bytes. */
function* showEnd({ stdout, memory }: ToolCall, reader: Reader, { unit, count }: Asked): Task<number> {
  const kept = new KeptEnd({ type: unit, count }, memory);
  let seen = 0;
  try {
    for (let bytes = yield* reader.read(); bytes !== null; bytes = yield* reader.read()) {
      kept.push(bytes);
      seen += bytes.length;
    }
    for (const piece of kept.pieces()) yield* stdout.write(piece);
  } finally {
    kept.drop();
  }
  return seen;
}

function* showFrom({ stdout }: ToolCall, reader: Reader, { unit, count }: Asked): Task<number> {
  let skips = Math.max(0, count - 1);
  let seen = 0;
  for (let bytes = yield* reader.read(); bytes !== null; bytes = yield* reader.read()) {
    seen += bytes.length;
    let start = 0;
    for (; skips > 0 && start < bytes.length; skips -= unit === 'bytes' ? start : 1) {
      const at = unit === 'bytes' ? Math.min(skips, bytes.length) - 1 : bytes.indexOf(newline, start);
      if (at < 0) break;
      start = at + 1;
    }
    if (skips === 0 && start < bytes.length) yield* stdout.write(bytes.subarray(start));
  }
  return seen;
}

/**
 * Shows data that is added after the first `seen` bytes of a file. If the file gets shorter, shows it from the
 * beginning.
 */
function* follow({ files, machine, stdout }: ToolCall, path: string, seen: number, pauseMs: number): Task<number> {
  if (path === '/dev/null') for (;;) yield { isOver: () => false };
  for (let shown = seen; ;) {
    yield* machine.tasks.sleep(pauseMs);
    const size = attempt(() => files.stat(path).size) ?? 0;
    if (size < shown) shown = 0;
    if (size === shown) continue;
    const file = files.open(path, 'r');
    try {
      let at = 0;
      for (let bytes = file.read(readBytesMax); bytes !== null; bytes = file.read(readBytesMax)) {
        if (at + bytes.length > shown) yield* stdout.write(bytes.subarray(Math.max(0, shown - at)));
        at += bytes.length;
      }
      shown = at;
    } finally {
      file.close();
    }
  }
}
