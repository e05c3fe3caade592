/**
 * `threemaster start --detach`: runs a named cluster in a separate process. That process runs the same program. It gets
 * its options as a message, because other users of the machine can read arguments.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { logLine } from '../cluster/reports/log-lines.ts';
import { CommandError } from './command-error.ts';
import type { CommandContext } from './control.ts';
import type { OutputFormat } from './core/output-format.ts';
import { EndSignals, exitCodeOf } from './end-signals.ts';
import { plainMessageOf } from './plain-errors.ts';
import { earlyEndText } from './standby/core/rules.ts';
import { exitIfEnded, type ServeOrder, type ServeOutput, type Started, serve, startedText, titleOf } from './start.ts';
import { printResult, type Terminal } from './terminal.ts';

/** A message from the detached process to its parent. */
type ServeReport =
  | { readonly type: 'progress'; readonly text: string }
  | { readonly type: 'started'; readonly started: Started }
  | { readonly type: 'failed'; readonly message: string };

/** Starts a cluster in a separate process, and returns the exit code when the cluster is ready. */
export async function startDetached(
  { home, terminal }: CommandContext,
  order: ServeOrder,
  output: OutputFormat,
): Promise<number> {
  await home.makeFolder(order.name);
  const log = await open(home.logPath(order.name), 'a', 0o600);
  const program = process.argv[1];
  if (program === undefined) throw new CommandError('the path of this program is unknown');
  const child = spawn(process.execPath, [program, 'serve'], {
    detached: true,
    windowsHide: true,
    stdio: ['ignore', log.fd, log.fd, 'ipc'],
  });
  await log.close();
  child.send(order);
  const signals = new EndSignals();
  const ended = signals.asked.then(async (signal) => {
    // The child has its own session, so Ctrl-C does not reach it.
    const exited = once(child, 'exit');
    child.kill('SIGTERM');
    await exited;
    // The child may have ended before it could remove its files.
    if ((await home.read(order.name)) === null) await home.remove(order.name);
    return exitCodeOf(signal);
  });
  const report = reportOf(child, terminal, home.logPath(order.name));
  const isEnding = signals.asked.then(() => null);
  const started = await Promise.race([report, isEnding]);
  if (started === null) {
    report.catch(() => {});
    return ended;
  }
  signals.close();
  child.disconnect();
  child.unref();
  printResult(terminal, output, startedText(started), started);
  return 0;
}

/** The main function of a detached process. Returns the exit code. */
export async function serveDetached(context: CommandContext): Promise<number> {
  if (process.send === undefined) throw new CommandError('only `start --detach` can use the command serve');
  const tell = (report: ServeReport): void => {
    // The parent may have ended, so nobody waits for the message to be sent.
    if (process.connected) process.send?.(report, undefined, {}, () => {});
  };
  const [order] = (await once(process, 'message')) as [ServeOrder];
  process.title = titleOf(order.name);
  return serveReporting(context, order, tell);
}

/** Runs a cluster whose log is the output of this process, and tells how its start goes. Returns the exit code. */
export async function serveReporting(
  context: CommandContext,
  order: ServeOrder,
  tell: (report: ServeReport) => void,
): Promise<number> {
  const { terminal } = context;
  const progress = (text: string): void => tell({ type: 'progress', text });
  try {
    const log: ServeOutput['log'] = (entry) => terminal.warn(logLine(entry));
    return exitIfEnded(await serve(context, order, { log, progress }, (started) => tell({ type: 'started', started })));
  } catch (error) {
    tell({ type: 'failed', message: plainMessageOf(error, context.home.path) ?? (error as Error).message });
    throw error;
  }
}

/** Prints progress until the detached process is ready. Throws CommandError if that process fails or ends. */
function reportOf(child: ChildProcess, terminal: Terminal, logPath: string): Promise<Started> {
  return new Promise((done, fail) => {
    child.on('message', (report: ServeReport) => {
      if (report.type === 'progress') terminal.warn(report.text);
      else if (report.type === 'started') done(report.started);
      else fail(new CommandError(report.message));
    });
    child.on('error', (error) =>
      fail(new CommandError(`the process of the cluster cannot be started: ${error.message}`)),
    );
    child.on('exit', (code, signal) => fail(new CommandError(earlyEndText(signal ?? `exit code ${code}`, logPath))));
  });
}
