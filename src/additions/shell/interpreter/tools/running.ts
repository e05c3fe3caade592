/** The commands of the built-in shell that run other commands, show processes, or show disk usage. */
import { Expression } from '../expression.ts';
import { attempt } from '../files.ts';
import { optionTable, readOptions } from '../options.ts';
import { joinPath } from '../paths.ts';
import { readText } from '../streams.ts';
import { ended, type Task } from '../tasks.ts';
import { eachOperand, openReader, type Tool, type ToolCall, UsageError } from '../tool.ts';

const lineFile = '/proc/1/cmdline';

/** Returns the command line of the container. Commands in other threads read it from a file. */
function* programOf(call: ToolCall): Task<readonly string[]> {
  if (attempt(() => call.files.stat(lineFile)) === undefined) return call.machine.command;
  const reader = openReader(call, lineFile);
  const text = yield* readText(reader, call.memory);
  reader.close();
  return text.split('\0');
}

/**
 * Returns the names of a program: its own, and for a shell with a script, the name of the last command in the script.
 */
function namesOf([first = '', flag, script = '']: readonly string[]): readonly string[] {
  const bare = (path: string | undefined): string => path?.replace(/^.*\//, '') ?? '';
  const own = bare(first);
  if (!/^(ba|a|da)?sh$/.test(own) || flag !== '-c') return [own];
  const last = script
    .trim()
    .split(/[;&|\n]+/)
    .at(-1)
    ?.trim()
    .replace(/^exec\s+/, '');
  return [own, bare(last?.split(/\s+/)[0])];
}

function* ps(call: ToolCall): Task<number> {
  yield* call.stdout.write(`PID   USER     COMMAND\n    1 root     ${(yield* programOf(call)).join(' ')}\n`);
  return 0;
}

/** Only the program of the container is visible. Its process id is 1. */
function* pidof(call: ToolCall): Task<number> {
  const isThere = namesOf(yield* programOf(call)).some((name) => call.args.includes(name));
  if (isThere) yield* call.stdout.write('1\n');
  return isThere ? 0 : 1;
}

const findOptions = optionTable('f,full l,list-name a,list-full x,exact o n c,count u=');

function* pgrep(call: ToolCall): Task<number> {
  const options = readOptions(call.args, findOptions);
  const [pattern = ''] = options.operands;
  const program = yield* programOf(call);
  const line = program.join(' ');
  const expression = new Expression(options.has('x') ? `^(?:${pattern})$` : pattern);
  let found: string | undefined;
  for (const name of options.has('f') ? [line] : namesOf(program))
    if ((yield* expression.find(name)) !== null) found ??= name;
  if (options.has('c')) yield* call.stdout.write(`${found === undefined ? 0 : 1}\n`);
  else if (found !== undefined)
    yield* call.stdout.write(options.has('a') ? `1 ${line}\n` : options.has('l') ? `1 ${found}\n` : '1\n');
  return found === undefined ? 1 : 0;
}

/** The program of the container cannot be killed, and other commands have no name. */
function* pkill(call: ToolCall): Task<number> {
  const wanted = call.args.findLast((arg) => !arg.startsWith('-')) ?? '';
  if (!(yield* programOf(call)).join(' ').includes(wanted)) return 1;
  yield* call.stderr.write(`${call.name}: can't kill pid 1: Operation not permitted\n`);
  return 1;
}

const watchOptions = optionTable('n,interval= t,no-title d,differences=? e,errexit g,chgexit x,exec');

function* watch(call: ToolCall): Task<number> {
  const options = readOptions(call.args, watchOptions, true);
  const seconds = Number(options.value('n') ?? 2);
  if (!(seconds >= 0)) throw new UsageError(`invalid number '${options.value('n') ?? ''}'`);
  const script = options.operands.join(' ');
  for (;;) {
    if (!options.has('t')) yield* call.stdout.write(`Every ${seconds.toFixed(1)}s: ${script}\n\n`);
    const code = yield* call.run(options.has('x') ? options.operands : ['sh', '-c', script], call);
    if (code !== 0 && options.has('e')) return code;
    yield* call.machine.tasks.sleep(Math.max(100, seconds * 1_000));
  }
}

function* time(call: ToolCall): Task<number> {
  const { tasks } = call.machine;
  const startedMs = tasks.nowMs;
  const code = yield* call.run(
    call.args.filter((arg, at) => at > 0 || arg !== '-p'),
    call,
  );
  const seconds = (tasks.nowMs - startedMs) / 1_000;
  const shown =
    call.args[0] === '-p'
      ? `real ${seconds.toFixed(2)}\nuser 0.00\nsys 0.00\n`
      : `real\t${Math.floor(seconds / 60)}m ${(seconds % 60).toFixed(2)}s\nuser\t0m 0.00s\nsys\t0m 0.00s\n`;
  yield* call.stderr.write(shown);
  return code;
}

/** Runs the command after the options. Priorities and sessions do not exist here. */
function passOn(known: string): Tool {
  const table = optionTable(known);
  return (call) => {
    const [first = '', ...rest] = call.args;
    const { operands } = readOptions(/^-\d+$/.test(first) ? [`-n${first.slice(1)}`, ...rest] : call.args, table, true);
    return call.run(operands.length === 0 ? ['true'] : operands, call, {}, call);
  };
}

const usageOptions = optionTable('a,all s,summarize h,human-readable k m c,total d,max-depth= b,bytes x');

/** Prints the sizes of files and folders in KiB. */
function* du(call: ToolCall): Task<number> {
  const options = readOptions(call.args, usageOptions);
  const shown = (bytes: number): string => {
    if (options.has('b')) return String(bytes);
    if (!options.has('h')) return String(Math.ceil(bytes / (options.has('m') ? 1024 ** 2 : 1024)));
    const power = Math.min(3, Math.floor(Math.log2(Math.max(1024, bytes)) / 10));
    return `${(bytes / 1024 ** power).toFixed(1)}${'BKMG'.charAt(power)}`;
  };
  const depthMax = options.has('s') ? 0 : Number(options.value('d') ?? Number.POSITIVE_INFINITY);
  function* measure(path: string, depth: number): Task<number> {
    const { type, size } = call.files.lstat(path);
    let sum = type === 'folder' ? 0 : size;
    if (type === 'folder')
      for (const name of call.files.names(path).toSorted()) sum += yield* measure(joinPath(path, name), depth + 1);
    if (depth === 0 || (depth <= depthMax && (type === 'folder' || options.has('a'))))
      yield* call.stdout.write(`${shown(sum)}\t${path}\n`);
    return sum;
  }
  let total = 0;
  const code = yield* eachOperand(call, options.operands.length === 0 ? ['.'] : options.operands, function* (path) {
    total += yield* measure(path, 0);
  });
  if (options.has('c')) yield* call.stdout.write(`${shown(total)}\ttotal\n`);
  return code;
}

const said = (text: string): Tool =>
  function* ({ stdout }) {
    yield* stdout.write(text);
    return 0;
  };

export const runningTools: Readonly<Record<string, Tool>> = {
  ps,
  pidof,
  pgrep,
  pkill,
  killall: pkill,
  watch,
  time,
  nohup(call) {
    call.ownProcess.ignored.add('SIGHUP');
    return passOn('')(call);
  },
  nice: passOn('n,adjustment='),
  ionice: passOn('c,class= n,classdata= t,ignore'),
  setsid: passOn('w,wait'),
  du,
  arch: said('x86_64\n'),
  clear: said('\u001b[H\u001b[J'),
  tty: function* ({ machine, stdout }) {
    yield* stdout.write(machine.tty ? '/dev/pts/0\n' : 'not a tty\n');
    return machine.tty ? 0 : 1;
  },
  *usleep({ args, machine }) {
    yield* machine.tasks.sleep(Number(args[0] ?? 0) / 1_000);
    return 0;
  },
  logger: () => ended(0),
};
