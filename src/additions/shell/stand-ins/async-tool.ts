/**
 * Lets commands of the built-in shell be written as async functions, as network tools and servers need. The shell
 * itself runs tasks, which are generators that yield while they wait. `asTask` wraps an `AsyncTool` in such a task, and
 * gives it an `AsyncCall` with Promise-based streams. So a container, a script and `kubectl exec` all start it in the
 * same way.
 */

import type { Container } from '../../node-pods/container/container.ts';
import type { ContainerFiles } from '../../node-pods/container/container-files.ts';
import { type Reader, readAll, Source, type Streams, type Writer } from '../interpreter/streams.ts';
import type { Tasks } from '../interpreter/task-runner.ts';
import type { Task } from '../interpreter/tasks.ts';
import { openWriter, type ToolCall } from '../interpreter/tool.ts';
import type { ConditionVariable } from './condition-variable.ts';

/** A writer with Promises. */
export interface AsyncWriter {
  write(chunk: string | Uint8Array): Promise<void>;
  close(): void;
}

/** The streams for a command that another command runs. Missing ones are those of the caller. */
interface InnerStreams {
  readonly input?: AsyncIterable<Uint8Array>;
  readonly stdout?: (bytes: Uint8Array) => Promise<void> | void;
  readonly stderr?: (bytes: Uint8Array) => Promise<void> | void;
}

export interface AsyncCall {
  /** The name or path by which the command was called. */
  readonly name: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly container: Container;
  /** The files of the container. Relative paths begin at the current folder of the shell. */
  readonly fs: ContainerFiles;
  readonly stdout: AsyncWriter;
  readonly stderr: AsyncWriter;
  /**
   * Aborted when the command has ended or was cancelled. The command then has to close everything that it has opened.
   */
  readonly over: AbortSignal;
  /**
   * Resolves when the command is asked to stop. After calling this method, the command has to end by itself. Other
   * commands are ended at once.
   */
  askedToEnd(): Promise<void>;
  /** Reads the next piece of the standard input. Resolves with null at its end. */
  read(): Promise<Uint8Array | null>;
  /** Reads the whole standard input. */
  input(): Promise<Uint8Array>;
  /** Opens a new file for writing. */
  create(path: string): AsyncWriter;
  /** Runs another command in the same environment and resolves with its exit code. */
  run(argv: readonly string[], streams?: InnerStreams): Promise<number>;
}

/** The shell that runs asynchronous commands. Ringing its `bell` makes it check whether a waiting task can continue. */
export interface ToolHost {
  readonly tasks: Tasks;
  readonly bell: ConditionVariable;
  readonly container: Container;
  /** Calls `handler` when the container is asked to stop. The returned function removes the handler. */
  onAskedToEnd(handler: () => void): () => void;
}

export type AsyncTool = (call: AsyncCall) => Promise<number>;

/**
 * Runs an asynchronous command as a task of the shell. Its reads and writes are tasks, too, so pipes have
 * back-pressure.
 */
export function* asTask(machine: ToolHost, call: ToolCall, tool: AsyncTool): Task<number> {
  const over = new AbortController();
  try {
    return yield* awaited(machine.bell, tool(asyncCall(machine, call, over.signal)));
  } finally {
    over.abort();
  }
}

/** Waits for a Promise in a task. */
function* awaited<Result>(bell: ConditionVariable, promise: Promise<Result>): Task<Result> {
  const outcomes: ({ readonly result: Result } | { readonly error: unknown })[] = [];
  const settle = (outcome: (typeof outcomes)[number]): void => {
    outcomes.push(outcome);
    bell.ring();
  };
  promise.then(
    (result) => settle({ result }),
    (error: unknown) => settle({ error }),
  );
  for (;;) {
    const [outcome] = outcomes;
    if (outcome === undefined) yield { isOver: () => outcomes.length > 0 };
    else if ('error' in outcome) throw outcome.error;
    else return outcome.result;
  }
}

function asyncCall(machine: ToolHost, call: ToolCall, over: AbortSignal): AsyncCall {
  const perform = <Result>(task: Task<Result>): Promise<Result> =>
    new Promise((resolve, reject) => {
      machine.tasks.start(
        (function* (): Task<void> {
          try {
            resolve(yield* task);
          } catch (error) {
            reject(error as Error);
          }
        })(),
      );
      machine.bell.ring();
    });
  // A read that outlives its command would take the next line from the shell.
  const reader = new Source(() => unlessAborted(over, call.stdin.read()));
  const writing = (writer: Writer, close: () => void): AsyncWriter => ({
    write: (chunk) => perform(writer.write(chunk)),
    close,
  });
  const { container } = machine;
  const { stdout, stderr }: Streams = call;
  return {
    name: call.name,
    args: call.args,
    env: call.env,
    container,
    fs: container.fs.at(call.files.folder),
    stdout: writing(stdout, () => {}),
    stderr: writing(stderr, () => {}),
    over,
    askedToEnd: () => untilAsked(machine, over),
    read: () => perform(reader.read()),
    input: () => perform(readAll(reader, call.memory)),
    create: (path) => {
      const file = openWriter(call, path, 'w');
      return writing(file, () => file.close());
    },
    run: (argv, streams = {}) => perform(call.run(argv, innerStreams(machine.bell, call, streams))),
  };
}

/** Runs a read, but ends it with null as soon as `signal` is aborted. */
function* unlessAborted(signal: AbortSignal, read: Task<Uint8Array | null>): Task<Uint8Array | null> {
  while (!signal.aborted) {
    const { done, value } = read.next();
    if (done === true) return value;
    yield { ...value, isOver: () => signal.aborted || value.isOver() };
  }
  return null;
}

function untilAsked(machine: ToolHost, over: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const forget = machine.onAskedToEnd(resolve);
    over.addEventListener('abort', () => {
      forget();
      resolve();
    });
  });
}

function innerStreams(bell: ConditionVariable, outer: Streams, { input, stdout, stderr }: InnerStreams): Streams {
  const reading = (source: AsyncIterable<Uint8Array>): Reader => {
    const chunks = source[Symbol.asyncIterator]();
    return new Source(function* () {
      const { done, value } = yield* awaited(bell, chunks.next());
      return done === true ? null : value;
    });
  };
  const writing = (take: NonNullable<InnerStreams['stdout']>): Writer => ({
    *write(chunk) {
      const taken = take(typeof chunk === 'string' ? Buffer.from(chunk) : chunk);
      if (taken !== undefined) yield* awaited(bell, taken);
    },
  });
  return {
    stdin: input === undefined ? outer.stdin : reading(input),
    stdout: stdout === undefined ? outer.stdout : writing(stdout),
    stderr: stderr === undefined ? outer.stderr : writing(stderr),
  };
}
