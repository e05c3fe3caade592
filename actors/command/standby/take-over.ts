/** Makes the waiting process what the process of a command would have been, and runs the command. */
import { closeSync, openSync } from 'node:fs';
import type { Socket } from 'node:net';
import type { Invocation } from '../../../src/tools/cli/invocation.ts';
import { visibleText } from '../../../src/tools/cli/visible-text.ts';
import { releaseWorkers } from '../../threads/spare-workers.ts';
import { serveReporting } from '../detached.ts';
import type { Home } from '../home.ts';
import { parse, runCommand } from '../run-command.ts';
import { type Start, startedText, titleOf } from '../start.ts';
import { printResult } from '../terminal.ts';
import { type Call, type Output, send } from './messages.ts';

const streams = ['stdout', 'stderr'] as const;

/** A command that this process can run, and the title of the command's own process if that changes. */
interface Wanted {
  readonly invocation: Invocation;
  readonly title: string | null;
}

/** Returns null if the command is to run by itself, for example because it has a typing error. */
export function wantedBy({ argv }: Call, home: Home): Wanted | null {
  const invocation = parse(argv.slice(2));
  if (invocation.type === 'demo') return { invocation, title: null };
  // A process that has just been killed keeps its locks for a moment. This process would be fast enough to find them.
  if (invocation.type !== 'start' || home.hasLock(invocation.name)) return null;
  return { invocation, title: titleOf(invocation.name) };
}

/** Resolves when the cluster has stopped. */
export async function takeOver(socket: Socket, call: Call, invocation: Invocation): Promise<void> {
  adopt(call);
  releaseWorkers();
  // The command ends when this process has ended, so the connection must not keep it alive.
  socket.unref();
  process.on('exit', (exitCode) => send(socket, { type: 'exit', exitCode }));
  const leaveForeground = enterForeground(socket);
  process.title = 'threemaster demo';
  process.exitCode = await runCommand(invocation, detachedStart(socket, leaveForeground));
}

function adopt({ argv, folder, variables }: Call): void {
  process.chdir(folder);
  process.argv = [...argv];
  for (const name of Object.keys(process.env)) if (!(name in variables)) delete process.env[name];
  Object.assign(process.env, variables);
}

/** Sends all output to the command, and ties the life of this process to it. Returns a function that undoes both. */
function enterForeground(socket: Socket): () => void {
  const die = (): void => void process.kill(process.pid, 'SIGKILL');
  // Node.js prints an uncaught error without using `process.stderr`.
  const report = (error: unknown): void => console.error(error);
  socket.on('close', die);
  process.on('uncaughtExceptionMonitor', report);
  for (const stream of streams) {
    process[stream]._write = (bytes: Buffer, _encoding, done) => {
      send(socket, { type: 'output', stream, bytes: bytes.toString('latin1') });
      done();
    };
  }
  return () => {
    socket.off('close', die);
    process.off('uncaughtExceptionMonitor', report);
    for (const stream of streams) Reflect.deleteProperty(process[stream], '_write');
  };
}

/** Returns `start --detach` for a process that is in the background already. */
function detachedStart(socket: Socket, leaveForeground: () => void): Start {
  const end = (exitCode: number, last: Output): void => send(socket, { type: 'done', exitCode, ...last });
  return async (surroundings, order, output) => {
    const { home } = surroundings;
    const logPath = home.logPath(order.name);
    await home.makeFolder(order.name);
    // An error must reach the command, so the log is tried while the output still goes there.
    closeSync(openSync(logPath, 'a', 0o600));
    leaveForeground();
    writeOutputTo(logPath);
    send(socket, { type: 'detached', logPath });
    return serveReporting(surroundings, order, (report) => {
      if (report.type === 'progress') return send(socket, { type: 'output', ...lineTo('stderr', report.text) });
      if (report.type === 'failed') return end(1, lineTo('stderr', `threemaster: ${report.message}`));
      const print = (line: string): void => end(0, lineTo('stdout', line));
      printResult({ ...surroundings.terminal, print }, output, startedText(report.started), report.started);
    });
  };
}

function lineTo(stream: Output['stream'], line: string): Output {
  return { stream, bytes: Buffer.from(`${visibleText(line)}\n`).toString('latin1') };
}

/**
 * Replaces standard output and standard error, so that the log also gets the last words of Node.js itself. Node.js has
 * no `dup2`, but a new file gets the lowest free descriptor, and no other thread is working yet.
 */
function writeOutputTo(path: string): void {
  for (const descriptor of [1, 2]) {
    closeSync(descriptor);
    // The command starts the cluster itself if this process ends before it has printed anything.
    if (openSync(path, 'a', 0o600) !== descriptor) process.exit(1);
  }
}
