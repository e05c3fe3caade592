/**
 * `threemaster lock`: the process of the cluster holds the lock while the command line is connected to it. So the lock
 * is released when this process ends, even if it is killed. The cluster's process can hang, too, so it reports each
 * renewal, and the command line counts the lease down by itself.
 */

import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { constants } from 'node:os';
import { take } from 'rxjs';
import { timerMsMax } from '../base/timer-limit.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { JsonResponse } from '../platform/system/json-request.ts';
import { startProgram, stopProgram } from '../platform/system/processes.ts';
import { CommandError } from './command-error.ts';
import { type CommandContext, connect } from './control.ts';
import type { ControlCommand, LockEvent } from './core/control.ts';
import type { LockRequest } from './core/lock-command.ts';

/** How often a line is sent, because clients time out when they receive nothing. */
const keepAliveMs = 10_000;

/** Holds a lock while the client is connected, and writes a line of JSON at each change. */
export async function holdLock(
  cluster: Pick<Cluster, 'acquireLock' | 'tryLock'>,
  { lock, ttlSeconds, waits, renewals }: ControlCommand & { readonly type: 'holdLock' },
  response: ServerResponse,
): Promise<void> {
  const disconnected = new AbortController();
  response.on('close', () => disconnected.abort(new Error('the client disconnected')));
  const keepAlive = setInterval(() => response.write('\n'), keepAliveMs);
  response.write('\n');
  const tell = (event: LockEvent): void => void response.write(`${JSON.stringify(event)}\n`);
  try {
    const held = await cluster[waits ? 'acquireLock' : 'tryLock'](lock, { ttlSeconds, signal: disconnected.signal });
    if (held === null) return tell({ type: 'taken' });
    held.validMs$.pipe(take(renewals ? Infinity : 1)).subscribe((validMs) => tell({ type: 'held', validMs }));
    const ended = AbortSignal.any([held.signal, disconnected.signal]);
    if (!ended.aborted) await once(ended, 'abort');
    if (held.signal.aborted) return tell({ type: 'lost' });
    await held.release();
  } catch (error) {
    if (!disconnected.signal.aborted) tell({ type: 'failed', message: (error as Error).message });
  } finally {
    clearInterval(keepAlive);
    response.end();
  }
}

/**
 * Runs a command while holding a lock. Returns the exit code of the command, or 1 if the lock is taken. If the lock is
 * lost, ends the command and returns 1.
 */
export async function runWithLock(
  context: CommandContext,
  name: string,
  { command, ...request }: LockRequest,
): Promise<number> {
  const { terminal } = context;
  const leaving = new AbortController();
  const client = await connect(context, name);
  try {
    const response = await client.open({ type: 'holdLock', renewals: true, ...request }, leaving.signal);
    const events = eventsOf(name, response);
    const { value: first } = await client.explain(events.next());
    if (first?.type === 'taken') {
      terminal.warn(`threemaster: the lock ${request.lock} is taken`);
      return 1;
    }
    if (first?.type !== 'held') throw new CommandError(first?.type === 'failed' ? first.message : goneText(name));
    const child = start(command);
    const ended = exitCodeOf(child);
    const outcome = await Promise.race([ended, untilLost(first.validMs, events)]);
    if (outcome !== 'lost') return outcome;
    terminal.warn(`threemaster: the lock ${request.lock} was lost; ending ${command[0]}`);
    stopProgram(child);
    await ended;
    return 1;
  } finally {
    leaving.abort();
  }
}

/** Resolves when the cluster reports the loss of the lock, has ended, or has reported no renewal in time. */
function untilLost(firstValidMs: number | undefined, events: AsyncGenerator<LockEvent>): Promise<'lost'> {
  return new Promise((resolve) => {
    const lose = (): void => resolve('lost');
    const expiry = (validMs = timerMsMax): NodeJS.Timeout => setTimeout(lose, validMs).unref();
    const follow = async (): Promise<void> => {
      let timer = expiry(firstValidMs);
      for await (const each of events) {
        if (each.type !== 'held') return;
        clearTimeout(timer);
        timer = expiry(each.validMs);
      }
    };
    follow().then(lose, lose);
  });
}

function start(command: readonly string[]): ChildProcess {
  try {
    return startProgram(command, { stdio: 'inherit' });
  } catch (error) {
    throw new CommandError(`the command cannot be run: ${(error as Error).message}`);
  }
}

async function exitCodeOf(child: ChildProcess): Promise<number> {
  // The terminal also sends Ctrl-C to the command. The command decides how to react, and the lock is held until it has
  // ended.
  const wait = (): void => {};
  const passOn = (): void => stopProgram(child);
  process.on('SIGINT', wait).on('SIGTERM', passOn);
  try {
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals | null];
    return code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
  } catch (error) {
    throw new CommandError(`the command cannot be run: ${(error as Error).message}`);
  } finally {
    process.off('SIGINT', wait).off('SIGTERM', passOn);
  }
}

/** Yields the lines of the response as they arrive. */
async function* eventsOf(name: string, response: JsonResponse): AsyncGenerator<LockEvent, undefined> {
  if (response.status !== 200) throw new CommandError(`cluster ${name} responded with HTTP ${response.status}`);
  let text = '';
  for await (const chunk of response.body) {
    text += chunk.toString('latin1');
    const lines = text.split('\n');
    text = lines.pop() ?? '';
    for (const line of lines) if (line !== '') yield JSON.parse(line) as LockEvent;
  }
  return undefined;
}

function goneText(name: string): string {
  return `cluster ${name} has stopped`;
}
