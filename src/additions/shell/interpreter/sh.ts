/** The command `sh`. It runs a script from `-c`, a file or the standard input. In a terminal, it is interactive. */
import { interruptedExitCode } from '../../../base/line-discipline.ts';
import { execsLastCommand } from './last-commands.ts';
import { openCommandCharactersMax } from './limits.ts';
import { parseLines, parseScript } from './parser.ts';
import { baseName } from './paths.ts';
import { applyShellOptions } from './shell-options.ts';
import { type Dialect, ShellState } from './shell-state.ts';
import { readLine, readText } from './streams.ts';
import type { Job, Task } from './tasks.ts';
import { Interrupted, Leave, openReader, type Shell, type ToolCall } from './tool.ts';

/** Returns whether a command of this name is bash, which has more features than `sh`. */
export function isBash(name: string): boolean {
  return /(^|\/)bash$/.test(name);
}

/** Runs the shell. Returns its exit code. */
export function sh(call: ToolCall): Task<number> {
  return call.ownProcess.run(runShell(call));
}

function dialectOf({ name, machine }: ToolCall): Dialect {
  if (isBash(name)) return 'bash';
  const own = baseName(name);
  return own === 'dash' ? own : own === 'ash' ? 'busybox' : (machine.programs?.dialect ?? 'busybox');
}

function* runShell(call: ToolCall): Task<number> {
  const { options, script, name, args, isFile } = shellArguments(call.name, call.args);
  const state = new ShellState(call.env, call.files, name, args);
  const { stdin, stdout, stderr, ownProcess } = call;
  Object.assign(state, { dialect: dialectOf(call), ownProcess, pid: ownProcess.pid });
  ownProcess.program = 'shell';
  if (state.isBash && isFile) state.set('BASH_SOURCE[0]', name);
  for (const option of options) state.options.add(option);
  const shell = call.newShell(state, { stdin, stdout, stderr });
  const code = yield* runIn(shell, call, script, isFile);
  const last = state.traps.get('EXIT');
  if (last === undefined) return code;
  state.traps.delete('EXIT');
  state.lastStatus = code;
  try {
    yield* shell.run(parseScript(last, state.isBash));
    return code;
  } catch (error) {
    return yield* shell.left(error);
  }
}

/** Returns the exit code of a command that has ended, also if Ctrl-C has ended it. */
export function exitCodeOf(job: Job<number>): number {
  try {
    return job.result() ?? 0;
  } catch (error) {
    if (error instanceof Interrupted) return interruptedExitCode;
    throw error;
  }
}

function* runIn(shell: Shell, call: ToolCall, script: string | null, isFile: boolean): Task<number> {
  if (script !== null && isFile) return yield* shell.runText(yield* textOf(call, script));
  if (script !== null) return yield* shell.runText(script, execsLastCommand(shell.state.dialect, script));
  return yield* call.machine.tty ? converse(shell, call) : follow(shell, call);
}

function* textOf(call: ToolCall, path: string): Task<string> {
  const file = openReader(call, path);
  try {
    return yield* readText(file, call.memory);
  } finally {
    file.close();
  }
}

/**
 * Runs each command of the standard input as soon as it is complete. So a program can wait for the result of a command
 * before it sends the next one, and commands can read the lines after their own.
 */
function* follow(shell: Shell, { stdin, memory }: ToolCall): Task<number> {
  const { state } = shell;
  let waiting = '';
  try {
    for (;;) {
      const line = yield* readLine(stdin, memory);
      if (line === null) return waiting === '' ? state.lastStatus : yield* shell.runText(waiting);
      waiting += `${line}\n`;
      // Each further line leads to another try, so a long command is read to the end first.
      if (waiting.length > openCommandCharactersMax) {
        return yield* shell.runText(waiting + (yield* readText(stdin, memory)));
      }
      const script = parseLines(waiting, state.isBash);
      if (script === null) continue;
      waiting = '';
      yield* shell.run(script);
    }
  } catch (error) {
    return yield* shell.left(error);
  }
}

/** Runs an interactive shell: prints a prompt and reads a line. The terminal handles the editing of lines. */
function* converse(shell: Shell, { stdout, stdin, memory }: ToolCall): Task<number> {
  let waiting = '';
  let prompt = promptOf(shell);
  for (;;) {
    try {
      yield* stdout.write(prompt);
      const line = yield* readLine(stdin, memory);
      if (line === null) return shell.state.lastStatus;
      waiting += `${line.replace(/\r$/, '')}\n`;
      prompt = '> ';
      const script = parseLines(waiting, shell.state.isBash);
      if (script === null) continue;
      yield* shell.run(script);
    } catch (error) {
      if (error instanceof Leave && error.what === 'exit') return error.value;
      shell.state.lastStatus = error instanceof Interrupted ? interruptedExitCode : yield* shell.left(error);
    }
    waiting = '';
    prompt = promptOf(shell);
  }
}

function promptOf({ state }: Shell): string {
  return `${state.files.folder} # `;
}

interface ShellArguments {
  readonly options: readonly string[];
  readonly script: string | null;
  readonly isFile: boolean;
  readonly name: string;
  readonly args: readonly string[];
}

/** Reads the arguments of the shell with the name `name`. Long options, such as `--noprofile`, have no effect. */
export function shellArguments(name: string, words: readonly string[]): ShellArguments {
  const args = words.slice(
    Math.max(
      0,
      words.findIndex((word) => !/^--[a-z]+$/.test(word)),
    ),
  );
  const given = new Set<string>();
  const index = applyShellOptions(args, given);
  const options = ['a', 'e', 'u', 'x', 'pipefail'].filter((option) => given.has(option));
  const operands = args.slice(args[index] === '--' ? index + 1 : index);
  if (given.has('c')) {
    const [script = '', own = name, ...rest] = operands;
    return { options, script, isFile: false, name: own, args: rest };
  }
  const [file, ...rest] = operands;
  if (file === undefined || file === '-') return { options, script: null, isFile: false, name, args: rest };
  return { options, script: file, isFile: true, name: file, args: rest };
}
