/**
 * The commands that must run inside the built-in shell because they change its state or control flow, such as `cd`,
 * `export`, `set` and `exit`. Ordinary commands such as `cat` are called tools and are implemented separately.
 */

import { attempt } from './files.ts';
import { joinPath } from './paths.ts';
import { report } from './problems.ts';
import { interpreterAt, notFoundCode, readScript } from './script-file.ts';
import { applyShellOptions, readShellOptions } from './shell-options.ts';
import { kill, setTrap, waitFor } from './signal-commands.ts';
import { FatalError } from './syntax.ts';
import { ended, type Task } from './tasks.ts';
import { Leave, type Shell, UnsupportedError } from './tool.ts';
import { pathOfCommand } from './tools/index.ts';
import {
  declare,
  exportVariables,
  letBe,
  local,
  readLines,
  readVariables,
  setReadonly,
  unset,
} from './variable-commands.ts';
import type { Grammar } from './words.ts';

type BuiltIn = (shell: Shell, args: readonly string[]) => Task<number>;

/** Commands that only bash has, and those that BusyBox has too. */
const ofBash = /^(?:declare|typeset|mapfile|readarray)$/;
const notOfDash = /^(?:source|let)$/;

const builtInCommands: Readonly<Record<string, BuiltIn>> = {
  ':': () => ended(0),
  cd: changeFolder,
  *pwd({ state, streams }) {
    yield* streams.stdout.write(`${state.files.folder}\n`);
    return 0;
  },
  exit: (shell, args) => leave('exit', exitCodeIn(shell, args)),
  return: (shell, args) => leave('return', exitCodeIn(shell, args)),
  break: (_shell, [loops = '1']) => leave('break', Number(loops)),
  continue: (_shell, [loops = '1']) => leave('continue', Number(loops)),
  export: exportVariables,
  local,
  declare,
  typeset: declare,
  readonly: setReadonly,
  unset,
  let: letBe,
  set: setOptions,
  shift,
  eval: (shell, args) => shell.runText(args.join(' ')),
  exec,
  command: describeOrRun,
  type: describe,
  read: readVariables,
  mapfile: readLines,
  readarray: readLines,
  trap: setTrap,
  wait: waitFor,
  kill,
  *jobs({ state, streams }, args) {
    state.backgrounds = state.backgrounds.filter(({ job }) => !job.isOver);
    if (args.includes('-p')) for (const { pid } of state.backgrounds) yield* streams.stdout.write(`${pid}\n`);
    return 0;
  },
  umask,
  ulimit: (shell) => skipped(shell, 'ulimit'),
  '.': runFile,
  source: runFile,
};

export function builtInCommand(name: string, { isBash, isDash }: Grammar): BuiltIn | undefined {
  const isLacking = (!isBash && ofBash.test(name)) || (isDash && notOfDash.test(name));
  return Object.hasOwn(builtInCommands, name) && !isLacking ? builtInCommands[name] : undefined;
}

/** Returns whether an error of this command ends the shell. POSIX.1-2017 2.14. */
export function isSpecialCommand(name: string): boolean {
  return /^(?:[:.]|break|continue|eval|exec|exit|export|readonly|return|set|shift|trap|unset)$/.test(name);
}

function leave(what: Leave['what'], value: number): never {
  throw new Leave(what, value);
}

function exitCodeIn({ state }: Shell, [code]: readonly string[]): number {
  if (code !== undefined && !/^-?\d+$/.test(code)) throw new FatalError(`Illegal number: ${code}`, 2);
  return code === undefined ? state.lastStatus : Number(code) & 0xff;
}

function* shift({ state }: Shell, [count = '1']: readonly string[]): Task<number> {
  const isTooMany = Number(count) > state.args.length;
  if (isTooMany && state.isDash) throw new FatalError("shift: can't shift that many");
  if (!isTooMany) state.args = state.args.slice(Number(count));
  return yield* ended(isTooMany ? 1 : 0);
}

/** dash has no options, so it takes one for the name of the command. */
function exec(shell: Shell, args: readonly string[]): Task<number> {
  const [first = ''] = args;
  if (shell.state.isDash || !first.startsWith('-')) return shell.exec(args);
  if (first !== '--') throw new UnsupportedError(`exec: unrecognized option: ${first}`);
  return shell.exec(args.slice(1));
}

/** A name without a slash is searched in PATH. Only bash and Alpine's BusyBox also look in the current folder. */
function* runFile(shell: Shell, [name = '', ...args]: readonly string[]): Task<number> {
  const { state, streams, machine } = shell;
  const { files } = state;
  const folders = (state.get('PATH') ?? '').split(':');
  const isFile = (path: string): boolean => attempt(() => files.stat(path))?.type === 'file';
  const looksHere = !state.isPosix || state.dialect === 'busybox';
  const inPath = (): string | undefined => folders.map((folder) => joinPath(folder, name)).find(isFile);
  const path = name.includes('/') || (looksHere && isFile(name)) ? name : inPath();
  if (path === undefined || (!path.startsWith('/dev/') && !isFile(path))) {
    const message = `.: ${name}: not found${path === undefined && isFile(name) ? `: write ./${name}` : ''}`;
    throw state.isPosix ? new FatalError(message) : new Error(message);
  }
  const outer = state.args;
  const replacesArguments = args.length > 0 && !state.isDash;
  if (replacesArguments) state.args = args;
  try {
    return yield* shell.holding(function* (memory) {
      return yield* shell.runText(yield* readScript({ ...streams, files, machine, memory }, path), { file: path });
    });
  } catch (error) {
    if (error instanceof Leave && error.what === 'return') return error.value;
    throw error;
  } finally {
    if (replacesArguments) state.args = outer;
  }
}

function* changeFolder({ state, streams }: Shell, args: readonly string[]): Task<number> {
  const path = args.find((word) => !/^-[-LP]$/.test(word));
  const former = state.files.folder;
  const target =
    path === undefined
      ? (state.variables.get('HOME') ?? '/')
      : path === '-'
        ? (state.variables.get('OLDPWD') ?? '/')
        : path;
  const type = attempt(() => state.files.stat(target))?.type;
  if (type !== 'folder') {
    const reason = type === undefined ? 'No such file or directory' : 'Not a directory';
    yield* streams.stderr.write(`cd: can't cd to ${target}: ${reason}\n`);
    return state.isBash ? 1 : 2;
  }
  state.files = state.files.at(target);
  state.variables.set('OLDPWD', former);
  state.variables.set('PWD', state.files.folder);
  state.exported.add('OLDPWD');
  return 0;
}

function* setOptions(shell: Shell, args: readonly string[]): Task<number> {
  const { state, streams } = shell;
  if (args.length === 0) {
    for (const [name, value] of [...state.variables].toSorted()) yield* streams.stdout.write(`${name}='${value}'\n`);
    return 0;
  }
  const { changes, operands } = readShellOptions(args);
  try {
    applyShellOptions(state, changes);
  } catch (error) {
    if (!(error instanceof FatalError)) throw error;
    const message = `set: ${error.message}`;
    const goesOn = !state.isPosix || (state.dialect === 'busybox' && error.message.includes('-o '));
    if (!goesOn) throw new FatalError(message, 2);
    yield* report(shell, new Error(message));
    return state.isBash ? 2 : 1;
  }
  if (operands !== null) state.args = operands;
  return 0;
}

function* describeOrRun(shell: Shell, args: readonly string[]): Task<number> {
  const { state, streams } = shell;
  const [flag, ...names] = args;
  if (flag !== '-v' && flag !== '-V')
    return args.length === 0 ? 0 : yield* shell.runWithoutFunctions(flag === '-p' || flag === '--' ? names : args);
  let code = state.isBash ? 1 : notFoundCode;
  // Only bash reads more than one name, and it succeeds if it finds any.
  for (const name of state.isBash ? names : names.slice(0, 1)) {
    const path = yield* meaningOf(shell, name);
    if (path === null) continue;
    yield* streams.stdout.write(`${path}\n`);
    code = 0;
  }
  return code;
}

/** dash takes an option of `type` for a name. */
function* describe(shell: Shell, args: readonly string[]): Task<number> {
  const { state, streams } = shell;
  const [first = ''] = args;
  const hasOption = !state.isDash && first.startsWith('-');
  if (hasOption && !/^-[pP]$/.test(first)) throw new UnsupportedError(`type: unrecognized option: ${first}`);
  let code = 0;
  for (const name of args.slice(hasOption ? 1 : 0)) {
    const path = yield* meaningOf(shell, name);
    const kind = state.functions.has(name) ? 'a function' : 'a shell builtin';
    if (path === null) code = state.isBash ? 1 : notFoundCode;
    else yield* streams.stdout.write(hasOption ? `${path}\n` : `${name} is ${path.includes('/') ? path : kind}\n`);
  }
  return code;
}

/** Returns the path of a program, the name of a function or of a command of the shell, or null. */
function* meaningOf(shell: Shell, name: string): Task<string | null> {
  const { state, machine } = shell;
  if (builtInCommand(name, state) !== undefined || state.functions.has(name)) return name;
  const context = { machine, files: state.files, report: (error: Error) => report(shell, error) };
  return (yield* pathOfCommand(context, name, state.get('PATH'))) ?? (interpreterAt(state, name) && name);
}

/** The mask and the limits are always the defaults. A script that changes them goes on. */
function* umask(shell: Shell, [mask]: readonly string[]): Task<number> {
  if (mask === undefined) yield* shell.streams.stdout.write('0022\n');
  return /^0*22$/.test(mask ?? '22') ? 0 : yield* skipped(shell, 'umask');
}

function* skipped(shell: Shell, name: string): Task<number> {
  if (shell.machine.programs !== undefined) yield* report(shell, new UnsupportedError(`${name} has no effect`));
  return 0;
}
