/**
 * Makes the worker thread of a container behave like a process of its own, so that the signals and child processes of
 * its module do not affect the process of the cluster.
 */
import threads, { type MessagePort } from 'node:worker_threads';
import type { ContainerStartup, FromContainer } from '../../../kubernetes/ports/container-thread.ts';
import { type InternalChildProcess, requireInternals } from '../../../platform/nodejs/internals.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import { system } from '../../../platform/system/system.ts';
import { exceptionText } from '../nodejs/exception-text.ts';
import { deliverSignal, isFatal, isUnhandledSigterm, signalName } from '../nodejs/pod-process.ts';

type Tell = (message: FromContainer) => void;

/** The caller must then call `publishPatches`. */
export function becomeProcess({ mark, node }: ContainerStartup, port: MessagePort): void {
  const tell: Tell = (message) => port.postMessage(message);
  keepOwnSignals(node?.isInit === true);
  reportChildren(mark, tell);
  process.on('worker', (worker) => {
    tell({ type: 'thread', isRunning: true });
    worker.once('exit', () => tell({ type: 'thread', isRunning: false }));
  });
  process.on('uncaughtExceptionMonitor', failUnlessHandled);
  reportExceptions(tell);
  replace(threads, 'isMainThread', true);
  replace(threads, 'parentPort', null);
  replace(threads, 'workerData', null);
}

/** A listener for rejections would count as their handler, so this looks at the events themselves. */
function reportExceptions(tell: Tell): void {
  const emit = process.emit.bind(process) as (event: string, ...args: unknown[]) => boolean;
  replace(process, 'emit', ((event: string, ...args: unknown[]) => {
    const isRejection = event === 'unhandledRejection';
    if (isRejection || event === 'uncaughtExceptionMonitor')
      tell({ type: 'threw', error: { text: exceptionText(args[0]), isRejection } });
    return emit(event, ...args);
  }) as typeof process.emit);
}

/** Unlike a process, a thread would end with 0 after an error in an `exit` listener. */
function failUnlessHandled(): void {
  const isHandled = process.listenerCount('uncaughtException') > 0 || process.hasUncaughtExceptionCaptureCallback();
  if (!isHandled) process.exitCode ??= 1;
}

function keepOwnSignals(isProcessOne: boolean): void {
  const { kill, exit } = process;
  const die = (exitCode: number): void => {
    process.removeAllListeners('exit');
    exit(exitCode);
  };
  // The process, its group, and all processes. In a container, the program is process 1.
  const ownIds = new Set([process.pid, -process.pid, 0, -1, 1]);
  replace(process, 'kill', (pid, signal) => {
    if (!ownIds.has(Number(pid))) return kill(pid, signal);
    const name = signalName(signal);
    if (name === null || (isProcessOne && isUnhandledSigterm(name, process))) return true;
    if (isFatal(name, process)) deliverSignal(name, { events: process, die });
    else setImmediate(deliverSignal, name, { events: process, die });
    return true;
  });
}

/** Each child leads a process group. The mark finds those that leave it, and those of `execSync` and other threads. */
function reportChildren({ name, value }: ContainerStartup['mark'], tell: Tell): void {
  process.env[name] = value;
  const prototype = requireInternals('child processes') as InternalChildProcess;
  const { spawn } = prototype;
  replace(prototype, 'spawn', function (this: InternalChildProcess, options): number {
    const envPairs = [...new Set([...(options.envPairs ?? []), `${name}=${value}`])];
    const result = spawn.call(this, { ...options, envPairs, detached: system.hasSignals });
    const { pid } = this;
    if (pid === undefined) return result;
    tell({ type: 'child', pid, isRunning: true });
    this.once('exit', () => tell({ type: 'child', pid, isRunning: false }));
    return result;
  });
}
