/** The command `sh`. It runs a script from `-c`, a file or the standard input. In a terminal, it is interactive. */
import { interruptedExitCode } from '../../../base/line-discipline.ts';
import { attempt } from './files.ts';
import { execsLastCommand } from './last-commands.ts';
import { openCommandCharactersMax } from './limits.ts';
import { parseLines } from './parse-script.ts';
import { baseName } from './paths.ts';
import { notFoundCode, readScript } from './script-file.ts';
import { applyShellOptions, readShellOptions, type ShellOptions } from './shell-options.ts';
import { type Dialect, ShellState } from './shell-state.ts';
import { handlerOf } from './signal-commands.ts';
import { readLine, readText } from './streams.ts';
import { FatalError } from './syntax.ts';
import type { Job, Task } from './tasks.ts';
import { Interrupted, Leave, type Shell, type ToolCall, UnsupportedError } from './tool.ts';

type Variables = ToolCall['env'];

const harmlessOptions = /^--(?:login|noediting|noprofile|norc)$/;

/** Returns whether a command of this name is bash, which has more features than `sh`. */
export function isBash(name: string): boolean {
  return /(^|\/)bash$/.test(name);
}

function dialectOf({ name, machine }: ToolCall): Dialect {
  const ofImage = machine.programs?.dialect ?? 'busybox';
  if (isBash(name)) return 'bash';
  if (baseName(name) === 'dash') return ofImage === 'newDash' ? ofImage : 'dash';
  return baseName(name) === 'ash' ? 'busybox' : ofImage;
}

/** Returns the variables that a shell passes on. dash drops those whose names it cannot use, such as `app.port`. */
export function exportedByShell(env: Variables, dialect: Dialect, folder: string): Variables {
  const drops = dialect === 'dash' || dialect === 'newDash';
  const kept = Object.entries(env).filter(([name]) => !drops || /^[A-Za-z_]\w*$/.test(name));
  return { ...Object.fromEntries(kept), PWD: folder };
}

/** Runs the shell. Returns its exit code. */
export function* sh(call: ToolCall): Task<number> {
  const given = shellArguments(call.name, call.args);
  const { stdin, stdout, stderr, ownProcess, files } = call;
  const dialect = dialectOf(call);
  const state = new ShellState(exportedByShell(call.env, dialect, files.folder), files, given.name, given.args);
  Object.assign(state, { dialect, isPosix: !isBash(call.name), ownProcess, pid: ownProcess.pid });
  ownProcess.program = 'shell';
  if (state.isBash && given.isFile) state.set('BASH_SOURCE[0]', given.name);
  const shell = call.newShell(state, { stdin, stdout, stderr });
  ownProcess.handler = handlerOf(shell);
  return yield* shell.runToExit(runIn(shell, call, given));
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

function* runIn(shell: Shell, call: ToolCall, { options, script, isFile }: ShellArguments): Task<number> {
  const { state, machine } = shell;
  // The profiles of the usual base images only set the prompt and the default PATH, so a login shell is like any other.
  applyShellOptions(
    state,
    options.filter(({ name }) => name !== 'c' && name !== 'l'),
  );
  const other = call.args.find((word, at) => at < longOptionsIn(call.args) && !harmlessOptions.test(word));
  if (other !== undefined) throw new UnsupportedError(`unrecognized option: ${other}`);
  if (script === null) return yield* machine.tty ? converse(shell, call) : follow(shell, call);
  if (!isFile) return yield* shell.runText(script, { execsLast: execsLastCommand(state.dialect, script) });
  if (state.isBash && !script.startsWith('/dev/') && attempt(() => call.files.stat(script)) === undefined)
    throw new FatalError(`${script}: No such file or directory`, notFoundCode);
  return yield* shell.runText(yield* readScript(call, script), { file: script });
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
      const script = parseLines(waiting, state);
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
      const script = parseLines(waiting, shell.state);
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
  readonly options: ShellOptions['changes'];
  readonly script: string | null;
  readonly isFile: boolean;
  readonly name: string;
  readonly args: readonly string[];
}

function longOptionsIn(words: readonly string[]): number {
  const index = words.findIndex((word) => !/^--[a-z]/.test(word));
  return index < 0 ? words.length : index;
}

/** Reads the arguments of the shell with the name `name`. */
export function shellArguments(name: string, words: readonly string[]): ShellArguments {
  const { changes: options, operands } = readShellOptions(words.slice(longOptionsIn(words)));
  const has = (letter: string): boolean => options.some((option) => option.name === letter);
  if (has('c')) {
    const [script = '', own = name, ...rest] = operands ?? [];
    return { options, script, isFile: false, name: own, args: rest };
  }
  const [file, ...rest] = operands ?? [];
  if (has('s')) return { options, script: null, isFile: false, name, args: operands ?? [] };
  if (file === undefined || file === '-') return { options, script: null, isFile: false, name, args: rest };
  return { options, script: file, isFile: true, name: file, args: rest };
}
