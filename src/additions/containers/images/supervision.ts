/** Runs the child of a launcher, such as npm or tini, and decides which of the launcher's signals reach it. */
import { exitCodeAfter, type Process, type SignalEffect } from '../../shell/interpreter/process.ts';
import type { Task } from '../../shell/interpreter/tasks.ts';
import { type ToolCall, UnsupportedError } from '../../shell/interpreter/tool.ts';
import type { Variables } from './node-options.ts';

/** What a launcher does with a signal while its child runs. Null gives the signal its default effect. */
export type Forward = (signal: string, child: Pick<Process, 'signal'>, call: ToolCall) => SignalEffect | null;

export interface Supervision {
  readonly forward: Forward;
  /** Signals all processes below the launcher, and not only its child. */
  readonly signalsGroup?: boolean;
  /** The exit code of the launcher if a signal has ended its child. Default: that of the child. */
  readonly afterSignal?: number | undefined;
  readonly env?: Variables;
  readonly folder?: string;
}

export const forwardStops: Forward = (signal, child) =>
  /^SIG(?:TERM|INT)$/.test(signal) ? child.signal(signal) : null;

/** Runs a command in place of the caller. */
export function exec(call: ToolCall, argv: readonly string[]): Task<number> {
  return call.run(argv, call, {}, call);
}

export function* supervise(call: ToolCall, argv: readonly string[], options: Supervision): Task<number> {
  const { forward, signalsGroup = false, afterSignal, env = {}, folder = '.' } = options;
  const { machine, ownProcess } = call;
  if (argv.length === 0) throw unsupported('it is given no program to run: name one');
  const child = machine.tasks.fork();
  const codes = new Set<number>();
  const signal = (name: string): SignalEffect => {
    codes.add(exitCodeAfter(name));
    if (signalsGroup)
      for (const other of machine.tasks.processes.values()) if (other.pid > child.pid) other.signal(name);
    return child.signal(name);
  };
  ownProcess.handler = (name) => (name === 'SIGKILL' ? null : forward(name, { signal }, call));
  const code = yield* child.run(call.run(argv, call, env, { ownProcess: child, folder }));
  return codes.has(code) ? (afterSignal ?? code) : code;
}

/** `message` ends with a remedy. */
export function unsupported(message: string): UnsupportedError {
  return new UnsupportedError(message, { hasRemedy: true });
}

/** Reports a failure that the real program has too. A dry run lists it, because it explains why a pod fails. */
export function* fails(call: ToolCall, message: string, exitCode = 1): Task<number> {
  if (call.machine.programs?.isDryRun === true) throw unsupported(message);
  yield* call.report(new Error(message));
  return exitCode;
}
