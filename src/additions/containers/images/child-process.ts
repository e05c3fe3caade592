/**
 * Lets the built-in shell run a program that is not one of its own tools, such as Node.js, as a child process. The
 * built-in shell is the implementation of `sh` in TypeScript that containers of the runtime `worker` use.
 */
import type { ChildEvents, ChildProcess, ChildRequest } from '../../../kubernetes/ports/container-thread.ts';
import { BrokenPipe, type Streams, type Writer } from '../../shell/interpreter/streams.ts';
import type { Task } from '../../shell/interpreter/tasks.ts';
import type { ToolCall } from '../../shell/interpreter/tool.ts';

export interface ChildHost {
  /** The streams of the container. A child writes to these itself. */
  readonly streams: Streams;
  /** The tasks of the shell must run after each event. */
  start(request: ChildRequest, events: ChildEvents): ChildProcess;
}

/** Returns the child's exit code. If the task is cancelled, the child goes on as an orphan. */
export function* runChild(
  call: ToolCall,
  host: ChildHost,
  program: ChildRequest['program'],
  args: readonly string[],
): Task<number> {
  const { ownProcess, env, files, machine } = call;
  const inherited = (writer: Writer): 'stdout' | 'stderr' | null =>
    writer === host.streams.stdout ? 'stdout' : writer === host.streams.stderr ? 'stderr' : null;
  const piped: { readonly stream: 'stdout' | 'stderr'; readonly bytes: Uint8Array }[] = [];
  const outcome: { exitCode?: number; isAwaited: boolean } = { isAwaited: true };
  const child = host.start(
    {
      program,
      args,
      env,
      workingDirectory: files.folder,
      pid: ownProcess.pid,
      user: ownProcess.user,
      isInit: ownProcess.isInit,
      inherits: { stdout: inherited(call.stdout), stderr: inherited(call.stderr) },
    },
    {
      output: (stream, bytes) => void (outcome.isAwaited && piped.push({ stream, bytes })),
      wantsInput: () => void machine.tasks.start(passInput()),
      exited: (exitCode) => void (outcome.exitCode = exitCode),
    },
  );
  function* passInput(): Task<void> {
    child.input(yield* call.stdin.read());
  }
  ownProcess.program = 'external';
  ownProcess.handler = (signal) => child.signal(signal);
  try {
    for (let next = piped.shift(); ; next = piped.shift()) {
      if (next !== undefined) yield* unlessBroken(call[next.stream].write(next.bytes));
      else if (outcome.exitCode !== undefined) return outcome.exitCode;
      else yield { isOver: () => piped.length > 0 || outcome.exitCode !== undefined };
    }
  } finally {
    outcome.isAwaited = false;
  }
}

/** Node.js ignores SIGPIPE. */
function* unlessBroken(write: Task<void>): Task<void> {
  try {
    yield* write;
  } catch (error) {
    if (!(error instanceof BrokenPipe)) throw error;
  }
}
