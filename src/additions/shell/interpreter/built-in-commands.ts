/**
 * The commands that must run inside the built-in shell because they change its state or control flow, such as `cd`,
 * `export`, `set` and `exit`. Ordinary commands such as `cat` are called tools and are implemented separately.
 */

import { attempt } from './files.ts';
import { applyShellOptions } from './shell-options.ts';
import { kill, setTrap, waitFor } from './signal-commands.ts';
import { readText } from './streams.ts';
import { ended, type Task } from './tasks.ts';
import { Leave, openReader, type Shell } from './tool.ts';
import { findCommand } from './tools/index.ts';
import { declare, exportVariables, letBe, readLines, readVariables, setReadonly, unset } from './variable-commands.ts';

type BuiltIn = (shell: Shell, args: readonly string[]) => Task<number>;

/** Commands that `sh` does not have. */
const ofBash: ReadonlySet<string> = new Set(['declare', 'typeset', 'mapfile', 'readarray']);

const builtInCommands: Readonly<Record<string, BuiltIn>> = {
  ':': () => ended(0),
  cd: changeFolder,
  *pwd({ state, streams }) {
    yield* streams.stdout.write(`${state.files.folder}\n`);
    return 0;
  },
  exit: ({ state }, [code]) => leave('exit', code === undefined ? state.lastStatus : Number(code) & 0xff),
  return: ({ state }, [code]) => leave('return', code === undefined ? state.lastStatus : Number(code) & 0xff),
  break: (_shell, [loops = '1']) => leave('break', Number(loops)),
  continue: (_shell, [loops = '1']) => leave('continue', Number(loops)),
  export: exportVariables,
  local: declare,
  declare,
  typeset: declare,
  readonly: setReadonly,
  unset,
  let: letBe,
  set: setOptions,
  shift: ({ state }, [count = '1']) => {
    state.args = state.args.slice(Number(count));
    return ended(0);
  },
  eval: (shell, args) => shell.runText(args.join(' ')),
  exec: (shell, args) => shell.exec(args),
  command: describeOrRun,
  type: (shell, args) => describeOrRun(shell, ['-v', ...args.filter((word) => !/^-[pP]$/.test(word))]),
  read: readVariables,
  mapfile: readLines,
  readarray: readLines,
  trap: setTrap,
  wait: waitFor,
  kill,
  jobs: ({ state }) => {
    state.backgrounds = state.backgrounds.filter(({ job }) => !job.isOver);
    return ended(0);
  },
  umask: () => ended(0),
  ulimit: () => ended(0),
  '.': runFile,
  source: runFile,
};

export function builtInCommand(name: string, isBash: boolean): BuiltIn | undefined {
  return Object.hasOwn(builtInCommands, name) && (isBash || !ofBash.has(name)) ? builtInCommands[name] : undefined;
}

function leave(what: Leave['what'], value: number): never {
  throw new Leave(what, value);
}

function* runFile(shell: Shell, [path = '']: readonly string[]): Task<number> {
  const { state, streams, machine } = shell;
  const file = openReader({ ...streams, files: state.files, machine }, path);
  try {
    return yield* shell.holding(function* (memory) {
      return yield* shell.runText(yield* readText(file, memory));
    });
  } finally {
    file.close();
  }
}

function* changeFolder({ state, streams }: Shell, [path]: readonly string[]): Task<number> {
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
    return 1;
  }
  state.files = state.files.at(target);
  state.variables.set('OLDPWD', former);
  state.variables.set('PWD', state.files.folder);
  return 0;
}

function* setOptions({ state, streams }: Shell, args: readonly string[]): Task<number> {
  if (args.length === 0) {
    for (const [name, value] of [...state.variables].toSorted()) yield* streams.stdout.write(`${name}='${value}'\n`);
    return 0;
  }
  const index = applyShellOptions(args, state.options);
  if (index < args.length) state.args = args.slice(args[index] === '--' ? index + 1 : index);
  return 0;
}

function* describeOrRun(shell: Shell, args: readonly string[]): Task<number> {
  const [flag, name = ''] = args;
  if (flag !== '-v' && flag !== '-V') return yield* shell.runArgv(args);
  const isKnown = builtInCommand(name, shell.state.isBash) !== undefined || shell.state.functions.has(name);
  if (!isKnown && findCommand(shell.machine, name, shell.state.files, shell.state.get('PATH')) === undefined) return 1;
  yield* shell.streams.stdout.write(isKnown ? `${name}\n` : `/bin/${name}\n`);
  return 0;
}
