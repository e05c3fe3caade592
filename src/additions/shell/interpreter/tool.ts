/**
 * Defines a tool: a command of the built-in shell, such as `cat` or `grep`, that is written in TypeScript. A tool is a
 * function that receives arguments and streams. It returns a task, a generator that yields while it waits and returns
 * the exit code.
 */
import type { WallMs } from '../../../base/brand.ts';
import type { Files } from './files.ts';
import { readBytesMax } from './limits.ts';
import type { CommandMemory } from './memory.ts';
import type { Process } from './process.ts';
import type { Dialect, ShellState } from './shell-state.ts';
import type { ShellUser } from './shell-user.ts';
import { BrokenPipe, type Reader, type Streams, sourceOf, type Writer, writerTo } from './streams.ts';
import type { Script } from './syntax.ts';
import type { Tasks } from './task-runner.ts';
import type { Task } from './tasks.ts';

export const rootUser: ShellUser = { uid: 0, gid: 0, groups: [] };

/** The environment in which commands run. */
export interface Machine {
  readonly hostname: string;
  readonly address: string;
  /** The command line of the container. */
  readonly command: readonly string[];
  readonly tty: boolean;
  /** The output of `uname -r`. */
  readonly release: string;
  readonly user: ShellUser;
  readonly tasks: Tasks;
  wallMs(): WallMs;
  /** Returns random bytes. */
  random(length: number): Uint8Array;
  /** Finds a command that is not one of the standard tools. */
  tool(name: string): Tool | undefined;
  /** Called when a command needs a feature that the tools do not support. It can throw Interrupted. */
  unsupported(problem: string): void;
  /** Sets the handler for the request to stop the container. With null, the container ends. */
  onTerminate(handler: (() => void) | null): void;
  /** Only in a container whose shell starts other programs than its tools. */
  readonly programs?: Programs;
}

export interface Programs {
  /** What `sh` is in the image. */
  readonly dialect: Dialect;
  /** The first process of the container, for a shell that is not a part of its command. */
  readonly init: Pick<Process, 'signal'> | undefined;
  /** Finds a program of the image, which takes precedence over a tool. Returns null if the image lacks that tool. */
  find(name: string, files: Files, path: string): Tool | null | undefined;
  /** Returns the path of a program, with an obstacle if that is in doubt. Undefined leaves the answer to the shell. */
  locate(
    name: string,
    files: Files,
    path: string,
  ): { readonly path: string; readonly doubt?: string } | null | undefined;
  /** Returns whether a file has an execute bit in the image. Undefined leaves the answer to `files`. */
  isExecutable(path: string, files: Files): boolean | undefined;
  /** In a dry run, what is not supported counts as successful, so that a script gets to all its commands. */
  readonly isDryRun: boolean;
  /** Says that a command is not known, and what to do. */
  missing(name: string, files: Files, path: string): string;
  /** Returns whether a RUN of the Dockerfile removes the carriage returns from a file. */
  isConverted(path: string, files: Files): boolean;
}

/** Where a command runs that a tool has called. */
export interface Placement {
  /** Default: a new one. With that of the tool, the command replaces it. */
  readonly ownProcess?: Process;
  readonly folder?: string;
}

export interface ToolCall extends Streams {
  readonly name: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Relative paths begin at the current folder of the shell. */
  readonly files: Files;
  /** That of the shell which has started the command. */
  readonly dialect: Dialect;
  readonly machine: Machine;
  readonly ownProcess: Process;
  /** Its memory account, which is closed when it ends. */
  readonly memory: CommandMemory;
  /** Runs another command in the same environment. `env` contains changed variables; null removes a variable. */
  run(
    argv: readonly string[],
    streams: Streams,
    env?: Readonly<Record<string, string | null>>,
    placement?: Placement,
  ): Task<number>;
  /** Reports an error without ending the command. An UnsupportedError becomes an obstacle. */
  report(error: Error): Task<void>;
  /** Creates a shell that is independent of the one that has called the tool. */
  newShell(state: ShellState, streams: Streams): Shell;
}

/** The methods of a shell that its commands can use. The interpreter implements them. */
export interface Shell {
  readonly state: ShellState;
  readonly machine: Machine;
  readonly streams: Streams;
  run(script: Script): Task<number>;
  /** Runs a script up to its first syntax error, and throws that. With `execsLast`, it execs its last command. */
  runText(text: string, options?: { readonly file?: string; readonly execsLast?: boolean }): Task<number>;
  /** Runs `work` as all that this shell does, and then its trap for EXIT. Returns the shell's exit code. */
  runToExit(work: Task<number>): Task<number>;
  /** Runs a command in place of this shell. Without one, the redirections of the current command stay. */
  exec(argv: readonly string[]): Task<number>;
  /** Runs a command: a function of the script, a command of the shell, or a tool. */
  runArgv(argv: readonly string[]): Task<number>;
  /** Does the same, but skips the functions. */
  runWithoutFunctions(argv: readonly string[]): Task<number>;
  /** Returns the exit code for an exception. Throws it again if it does not belong to this shell. */
  left(error: unknown): Task<number>;
  /** Runs `work` with its own memory account. */
  holding<Result>(work: (memory: CommandMemory) => Task<Result>): Task<Result>;
}

export type Tool = (call: ToolCall) => Task<number>;

/** Thrown by `exit`, `return`, `break` and `continue`. */
export class Leave extends Error {
  readonly what: 'exit' | 'return' | 'break' | 'continue';
  /** The exit code, or the number of loops. */
  readonly value: number;

  constructor(what: Leave['what'], value: number) {
    super(what);
    this.what = what;
    this.value = value;
  }
}

/** The arguments of a command are invalid. */
export class UsageError extends Error {}

/** The arguments may be valid, but the built-in tool does not support them. */
export class UnsupportedError extends UsageError {
  /** True if the message says what to do. */
  readonly hasRemedy: boolean;
  readonly exitCode: number | undefined;

  constructor(message: string, options: { readonly hasRemedy?: boolean; readonly exitCode?: number } = {}) {
    super(message);
    this.hasRemedy = options.hasRemedy === true;
    this.exitCode = options.exitCode;
  }
}

/** Ctrl-C was typed, which ends the running command. */
export class Interrupted extends Error {
  constructor() {
    super('interrupted');
    this.name = 'Interrupted';
  }
}

/** Returns whether an error belongs to a caller further up. The current command has not failed then. */
export function passesThrough(error: unknown): boolean {
  return error instanceof BrokenPipe || error instanceof Interrupted;
}

export interface Closing {
  close(): void;
}

function close(): void {}

/** Opens a file for reading. `-` means the standard input. */
export function openReader(
  { files, stdin, machine }: Pick<ToolCall, 'files' | 'stdin' | 'machine'>,
  path: string,
): Reader & Closing {
  const from = (next: () => Uint8Array | null): Reader & Closing => Object.assign(sourceOf(next), { close });
  switch (path) {
    case '-':
    case '/dev/stdin':
      return { read: () => stdin.read(), unread: (bytes) => stdin.unread(bytes), close };
    case '/dev/null':
      return from(() => null);
    case '/dev/zero':
      return from(() => new Uint8Array(readBytesMax));
    case '/dev/random':
    case '/dev/urandom':
      return from(() => machine.random(readBytesMax));
    default: {
      const file = files.open(path, 'r');
      return Object.assign(
        sourceOf(() => file.read(readBytesMax)),
        { close: () => file.close() },
      );
    }
  }
}

/** Opens a file for writing. */
export function openWriter(
  { files, stdout, stderr }: Pick<ToolCall, 'files' | 'stdout' | 'stderr'>,
  path: string,
  flags: 'w' | 'a',
): Writer & Closing {
  if (path === '/dev/null') return { ...writerTo(() => {}), close };
  if (path === '/dev/stdout') return { write: (chunk) => stdout.write(chunk), close };
  if (path === '/dev/stderr') return { write: (chunk) => stderr.write(chunk), close };
  const file = files.open(path, flags);
  return { ...writerTo((bytes) => file.write(bytes)), close: () => file.close() };
}

/** Opens the files in the arguments one after another, or the standard input if there are none. */
export function* eachInput(
  call: ToolCall,
  paths: readonly string[],
  use: (reader: Reader, path: string) => Task<void>,
): Task<number> {
  return yield* eachOperand(call, paths.length === 0 ? ['-'] : paths, function* (path) {
    const reader = openReader(call, path);
    try {
      yield* use(reader, path);
    } finally {
      reader.close();
    }
  });
}

/** Calls a function for each operand and prints errors. Returns the exit code. */
export function* eachOperand(
  call: ToolCall,
  operands: readonly string[],
  use: (operand: string) => Task<void>,
): Task<number> {
  let code = 0;
  for (const operand of operands) {
    try {
      yield* use(operand);
    } catch (error) {
      if (passesThrough(error) || error instanceof UnsupportedError) throw error;
      yield* call.stderr.write(`${call.name}: ${(error as Error).message}\n`);
      code = 1;
    }
  }
  return code;
}
