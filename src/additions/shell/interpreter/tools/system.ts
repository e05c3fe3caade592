/** The commands of the built-in shell that show information about the system, wait, or run other commands. */
import { formatDate, parseDate } from '../dates.ts';
import { durationMs } from '../durations.ts';
import { fieldWidthMax } from '../limits.ts';
import { optionTable, readOptions } from '../options.ts';
import { exitCodeAfter, signalNamed } from '../process.ts';
import { readLine, readText } from '../streams.ts';
import { breath, ended, type Task } from '../tasks.ts';
import { openReader, type Tool, type ToolCall, UnsupportedError, UsageError } from '../tool.ts';
import { unescaped } from './text.ts';

const timedOutCode = 124;

function* sleep({ args, machine }: ToolCall): Task<number> {
  if (args.length === 0) throw new UsageError('missing operand');
  yield* machine.tasks.sleep(args.reduce((sum, arg) => sum + durationMs(arg), 0));
  return 0;
}

const dateOptions = optionTable(
  'd,date= f,file= I,iso-8601=? r,reference= R,rfc-email,rfc-2822,rfc-822 rfc-3339= s,set= u,utc,universal debug',
);
const isoForms: Readonly<Record<string, string>> = {
  date: '%F',
  hours: '%FT%H%:z',
  minutes: '%FT%R%:z',
  seconds: '%FT%T%:z',
  ns: '%FT%T,%N%:z',
};

function* date({ args, stdout, files, machine }: ToolCall): Task<number> {
  const options = readOptions(args, dateOptions);
  if (options.has('s', 'f')) throw new UnsupportedError('the time cannot be set, nor dates be read from a file');
  const date = options.value('d');
  const reference = options.value('r');
  const now = machine.wallMs();
  const atMs =
    reference === undefined ? (date === undefined ? now : parseDate(date, now)) : files.stat(reference).modifiedAtMs;
  const own = options.operands.find((operand) => operand.startsWith('+'))?.slice(1);
  const rfc = options.value('rfc-3339');
  const iso = options.has('I') ? isoForms[options.value('I') || 'date'] : undefined;
  const form =
    own ?? iso ?? (rfc === undefined ? undefined : (isoForms[rfc] ?? '%F').replace('%FT', '%F ').replace(',', '.'));
  const format = form ?? (options.has('R') ? '%a, %d %b %Y %T %z' : '%a %b %e %T %Z %Y');
  yield* stdout.write(`${formatDate(format, atMs)}\n`);
  return 0;
}

const envOptions = optionTable('i,ignore-environment u,unset= 0,null C,chdir= S,split-string= v,debug');

function* env(call: ToolCall): Task<number> {
  const options = readOptions(call.args, envOptions, true);
  const words = [...(options.value('S')?.match(/\S+/g) ?? []), ...options.operands];
  const end = words.findIndex((word) => !/^[^=]+=/.test(word));
  const extra = Object.fromEntries(
    words.slice(0, end < 0 ? words.length : end).map((word) => word.split(/=(.*)/s).slice(0, 2) as [string, string]),
  );
  const command = end < 0 ? [] : words.slice(end);
  const removed = new Set(options.values('u'));
  const kept = Object.entries(options.has('i') ? {} : call.env).filter(([name]) => !removed.has(name));
  const variables = { ...Object.fromEntries(kept), ...extra };
  if (command.length === 0) {
    for (const [name, value] of Object.entries(variables))
      yield* call.stdout.write(`${name}=${value}${options.has('0') ? '\0' : '\n'}`);
    return 0;
  }
  const removals = Object.keys(call.env).flatMap((name) => (name in variables ? [] : [[name, null] as const]));
  const folder = options.value('C');
  if (folder !== undefined) throw new UnsupportedError('a command cannot be run in another folder');
  return yield* call.run(command, call, { ...Object.fromEntries(removals), ...variables }, call);
}

const printOptions = optionTable('0,null');

function* printenv({ args, env: variables, stdout }: ToolCall): Task<number> {
  const options = readOptions(args, printOptions);
  const end = options.has('0') ? '\0' : '\n';
  if (options.operands.length === 0) {
    for (const [key, value] of Object.entries(variables)) yield* stdout.write(`${key}=${value}${end}`);
    return 0;
  }
  const found = options.operands.filter((name) => Object.hasOwn(variables, name));
  for (const name of found) yield* stdout.write(`${variables[name]}${end}`);
  return found.length === options.operands.length ? 0 : 1;
}

const argumentOptions =
  optionTable(`0,null a,arg-file= d,delimiter= E= e,eof=? I= i,replace=? L= l,max-lines=? n,max-args= o,open-tty P,max-procs=
  p,interactive r,no-run-if-empty s,max-chars= t,verbose x,exit show-limits`);

function* xargs(call: ToolCall): Task<number> {
  const options = readOptions(call.args, argumentOptions, true);
  const placeholder = options.value('I') ?? (options.has('i') ? options.value('i') || '{}' : undefined);
  const path = options.value('a');
  const source = path === undefined ? null : openReader(call, path);
  const read = yield* readText(source ?? call.stdin, call.memory);
  source?.close();
  const delimiter = options.has('0') ? '\0' : options.value('d');
  // Only BusyBox takes a carriage return for a blank.
  const isBusyBox = (call.machine.programs?.dialect ?? 'busybox') === 'busybox';
  const text = isBusyBox && delimiter === undefined ? read.replaceAll('\r\n', '\n') : read;
  const isByLine = placeholder !== undefined || options.has('L');
  const items = delimiter === undefined ? itemsOf(text, isByLine) : itemsBetween(text, unescaped(delimiter));
  const command = options.operands.length === 0 ? ['echo'] : options.operands;
  const size = placeholder === undefined ? Number(options.value('n') ?? options.value('L') ?? items.length) || 1 : 1;
  // Without items, the command runs once, except with -r or a placeholder.
  const groups = items.length === 0 && placeholder === undefined && !options.has('r') ? [[]] : groupsOf(items, size);
  let code = 0;
  for (const some of groups) {
    const words = options.has('L') && delimiter === undefined ? some.flatMap((line) => itemsOf(line, false)) : some;
    const argv =
      placeholder === undefined
        ? [...command, ...words]
        : command.map((part) => part.replaceAll(placeholder, words[0] ?? ''));
    if (options.has('t')) yield* call.stderr.write(`${argv.join(' ')}\n`);
    const ended = yield* call.run(argv, call);
    // The exit code 255 of the command stops xargs.
    if (ended === 255) return 124;
    if (ended !== 0) code = ended > 125 ? ended : 123;
  }
  return code;
}

/** Splits a string into items. Quotes and backslashes can include blanks. */
function itemsOf(text: string, isByLine: boolean): readonly string[] {
  if (isByLine)
    return text
      .split('\n')
      .map((line) => line.trimStart())
      .filter((line) => line !== '');
  const words = text.match(/(?:"[^"]*"|'[^']*'|\\[\s\S]|[^ \t\n"'\\])+/g) ?? [];
  return words.map((word) =>
    word.replaceAll(
      /"([^"]*)"|'([^']*)'|\\([\s\S])/g,
      (_found, double, single, escaped) => double ?? single ?? escaped,
    ),
  );
}

function itemsBetween(text: string, delimiter: string): readonly string[] {
  const items = text.split(delimiter);
  if (items.at(-1) === '') items.pop();
  return items;
}

function groupsOf(items: readonly string[], size: number): readonly (readonly string[])[] {
  const groups: (readonly string[])[] = [];
  for (let at = 0; at < items.length; at += size) groups.push(items.slice(at, at + size));
  return groups;
}

const timeoutOptions = optionTable('foreground f k,kill-after= p,preserve-status s,signal= v,verbose');

function* timeout(call: ToolCall): Task<number> {
  const options = readOptions(call.args, timeoutOptions, true);
  const [limit = '', ...command] = options.operands;
  const { tasks } = call.machine;
  const limitMs = durationMs(limit);
  // 0 means no limit.
  const endMs = limitMs === 0 ? Number.POSITIVE_INFINITY : tasks.nowMs + limitMs;
  const child = tasks.fork();
  call.ownProcess.handler = (name) => (/^SIG(?:HUP|INT|QUIT|TERM)$/.test(name) ? child.signal(name) : null);
  const job = tasks.start(child.run(call.run(command, call, {}, { ownProcess: child })));
  try {
    while (!job.isOver && tasks.nowMs < endMs) yield { isOver: () => job.isOver, atMs: endMs };
    const signal = signalNamed(options.value('s') ?? '') ?? 'SIGTERM';
    if (job.isOver) return job.result() ?? 0;
    child.signal(signal);
    const killAtMs = tasks.nowMs + durationMs(options.value('k') ?? '0');
    while (!job.isOver && tasks.nowMs < killAtMs) yield { isOver: () => job.isOver, atMs: killAtMs };
    if (job.isOver || !options.has('k'))
      return options.has('p') ? ((job.isOver ? job.result() : undefined) ?? exitCodeAfter(signal)) : timedOutCode;
    child.signal('SIGKILL');
    return exitCodeAfter('SIGKILL');
  } finally {
    job.cancel();
  }
}

const sequenceOptions = optionTable('f,format= s,separator= w,equal-width');
const numeral = /^-?(\d|\.\d)/;

function* seq({ args, stdout }: ToolCall): Task<number> {
  // A negative number is an operand, not an option.
  const first = args.findIndex((arg) => numeral.test(arg));
  const at = first < 0 ? args.length : first;
  const options = readOptions(args.slice(0, at), sequenceOptions);
  const operands = args.slice(at);
  const numbers = operands.map(Number);
  const [from, step, to] =
    numbers.length === 1 ? [1, 1, numbers[0]] : numbers.length === 2 ? [numbers[0], 1, numbers[1]] : numbers;
  if (from === undefined || step === undefined || to === undefined || step === 0 || numbers.some(Number.isNaN))
    throw new UsageError('wrong operands');
  const decimals = Math.max(
    ...operands.slice(0, Math.max(1, operands.length - 1)).map((text) => text.split('.')[1]?.length ?? 0),
  );
  const width = Math.max(from.toFixed(decimals).length, to.toFixed(decimals).length);
  const separator = unescaped(options.value('s') ?? '\n');
  const shown = (value: number): string => {
    const text = value.toFixed(decimals);
    const format = options.value('f');
    if (format !== undefined) return formatted(format, value);
    return options.has('w')
      ? value < 0
        ? `-${text.slice(1).padStart(width - 1, '0')}`
        : text.padStart(width, '0')
      : text;
  };
  const count = Math.floor((to - from) / step + 1e-9) + 1;
  for (let index = 0; index < count; index += 1) {
    yield* stdout.write(`${index === 0 ? '' : separator}${shown(from + index * step)}`);
  }
  if (count > 0) yield* stdout.write('\n');
  return 0;
}

/** Formats a number like `%03g` or `%.2f`. */
function formatted(format: string, value: number): string {
  return format.replace(
    /%(0?)(\d*)(?:\.(\d+))?[gfe]/,
    (_found, zero: string, width: string, places: string | undefined) => {
      const text = places === undefined ? String(value) : value.toFixed(Number(places));
      return text.padStart(Math.min(Number(width), fieldWidthMax), zero === '' ? ' ' : '0');
    },
  );
}

function* yes({ args, stdout }: ToolCall): Task<number> {
  const line = `${args.length === 0 ? 'y' : args.join(' ')}\n`;
  const block = line.repeat(Math.max(1, Math.floor(4_096 / line.length)));
  for (;;) {
    yield* stdout.write(block);
    yield breath;
  }
}

const line =
  (text: (call: ToolCall) => string): Tool =>
  (call) =>
    said(call, text(call));

function* said({ stdout }: ToolCall, text: string): Task<number> {
  yield* stdout.write(`${text}\n`);
  return 0;
}

function* nl(call: ToolCall): Task<number> {
  let number = 0;
  for (
    let text = yield* readLine(call.stdin, call.memory);
    text !== null;
    text = yield* readLine(call.stdin, call.memory)
  ) {
    number += 1;
    yield* call.stdout.write(`${String(number).padStart(6)}\t${text}\n`);
  }
  return 0;
}

const unameOptions = optionTable('a,all s,kernel-name n,nodename r,kernel-release m,machine');

function uname({ machine, args }: ToolCall): string {
  const options = readOptions(args, unameOptions);
  const fields = Object.entries({ s: 'Linux', n: machine.hostname, r: machine.release, m: 'x86_64' });
  const asked = fields.filter(([letter]) => options.has('a', letter)).map(([, value]) => value);
  return asked.length === 0 ? 'Linux' : asked.join(' ');
}

export const systemTools: Readonly<Record<string, Tool>> = {
  sleep,
  date,
  env,
  printenv,
  xargs,
  timeout,
  seq,
  yes,
  nl,
  true: () => ended(0),
  false: () => ended(1),
  hostname: line(({ machine, args }) => (args[0] === '-i' ? machine.address : machine.hostname)),
  pwd: line(({ files }) => files.folder),
  uname: line(uname),
  nproc: line(() => '1'),
};
