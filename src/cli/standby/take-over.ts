/**
 * The standby process's side of a hand-over (see hand-over.ts). It adopts the arguments, working directory and
 * environment of the user's command, redirects its output to that command, and runs the command in its place.
 */

import { closeSync, openSync } from 'node:fs';
import { redirectOutput } from '../../platform/nodejs/output.ts';
import { releaseWorkers } from '../../platform/threads/spare-workers.ts';
import type { Invocation } from '../core/invocation.ts';
import { visibleText } from '../core/visible-text.ts';
import { serveReporting } from '../detached.ts';
import type { Home } from '../home.ts';
import { parse, runCommand } from '../run-command.ts';
import { type Start, startedText, titleOf } from '../start.ts';
import { printResult } from '../terminal.ts';
import type { CommandChannel } from './messages.ts';
import { type Call, type Output } from './messages.ts';

/** A command that this process can run. */
export interface Wanted {
  readonly call: Call;
  readonly invocation: Invocation;
}

/** Returns null if the command is to run by itself, for example because it has a typing error. */
export function wantedBy(call: Call, home: Home): Wanted | null {
  const invocation = parse(call.argv.slice(2));
  // A process that has just been killed keeps its locks for a moment. This process would be fast enough to find them.
  const isFree = invocation.type === 'start' && !invocation.isUnnamed && !home.hasLock(invocation.name);
  return isFree || invocation.type === 'demo' ? { call, invocation } : null;
}

/** Resolves when the cluster has stopped. */
export async function takeOver(channel: CommandChannel, { call, invocation }: Wanted): Promise<void> {
  if (invocation.type === 'start') channel.send({ type: 'title', title: titleOf(invocation.name) });
  adopt(call);
  releaseWorkers();
  // The command ends when this process has ended, so the connection must not keep it alive.
  channel.socket.unref();
  process.on('exit', (exitCode) => channel.send({ type: 'exit', exitCode }));
  const leaveForeground = enterForeground(channel);
  process.title = 'threemaster demo';
  process.exitCode = await runCommand(invocation, detachedStart(channel, leaveForeground));
}

function adopt({ argv, folder, variables }: Call): void {
  process.chdir(folder);
  process.argv = [...argv];
  for (const name of Object.keys(process.env)) if (!(name in variables)) delete process.env[name];
  Object.assign(process.env, variables);
}

/**
 * Sends all output to the command, and makes this process die when the command does. Returns a function that undoes
 * both.
 */
function enterForeground(channel: CommandChannel): () => void {
  const die = (): void => void process.kill(process.pid, 'SIGKILL');
  // Node.js prints an uncaught error without using `process.stderr`.
  const report = (error: unknown): void => console.error(error);
  channel.socket.on('close', die);
  process.on('uncaughtExceptionMonitor', report);
  const restore = redirectOutput((stream, bytes) =>
    channel.send({ type: 'output', stream, bytes: bytes.toString('latin1') }),
  );
  return () => {
    channel.socket.off('close', die);
    process.off('uncaughtExceptionMonitor', report);
    restore();
  };
}

/** Returns `start --detach` for a process that is in the background already. */
function detachedStart(channel: CommandChannel, leaveForeground: () => void): Start {
  const end = (exitCode: number, last: Output): void => channel.send({ type: 'done', exitCode, ...last });
  return async (context, order, output) => {
    const { home } = context;
    const logPath = home.logPath(order.name);
    await home.makeFolder(order.name);
    // An error must reach the command, so the log is tried while the output still goes there.
    closeSync(openSync(logPath, 'a', 0o600));
    leaveForeground();
    writeOutputTo(logPath);
    channel.send({ type: 'detached', logPath });
    return serveReporting(context, order, (report) => {
      if (report.type === 'progress') return channel.send({ type: 'output', ...lineTo('stderr', report.text) });
      if (report.type === 'failed') return end(1, lineTo('stderr', `threemaster: ${report.message}`));
      const print = (line: string): void => end(0, lineTo('stdout', line));
      printResult({ ...context.terminal, print }, output, startedText(report.started), report.started);
    });
  };
}

function lineTo(stream: Output['stream'], line: string): Output {
  return { stream, bytes: Buffer.from(`${visibleText(line)}\n`).toString('latin1') };
}

/**
 * Replaces standard output and standard error, so that the log also gets the fatal errors that Node.js itself prints.
 * Node.js has no `dup2`, but a new file gets the lowest free descriptor, and no other thread is working yet.
 */
function writeOutputTo(path: string): void {
  for (const descriptor of [1, 2]) {
    closeSync(descriptor);
    // The command starts the cluster itself if this process ends before it has printed anything.
    if (openSync(path, 'a', 0o600) !== descriptor) process.exit(1);
  }
}
