/**
 * Runs the Node.js program of a container in a simulation, from the loading of its main module to its exit code. This
 * "simulated process" is no process of the operating system: it runs inside the process of the simulation, with
 * built-in modules of its own.
 */

import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import type { ChildProcess, ChildRequest } from '../../../kubernetes/ports/container-thread.ts';
import type { ProgramSpec, Uncaught } from '../../../kubernetes/ports/programs-port.ts';
import { globalViewOf } from '../../../platform/nodejs/scopes/process-globals.ts';
import { asEnvironment } from '../../../platform/nodejs/scopes/process-object.ts';
import { deliverAfter } from '../../../platform/nodejs/scopes/real-work.ts';
import { attempt, ProcessExit, unscoped } from '../../../platform/nodejs/scopes/scope.ts';
import { SimulatedProcess } from '../../../platform/nodejs/scopes/simulated-process.ts';
import type { CompiledModule } from '../../../runtime/ports/modules-port.ts';
import { ContainerModules } from '../modules/container-modules.ts';
import { exceptionText } from '../nodejs/exception-text.ts';
import { deliverSignal, isFatal, isUnhandledSigterm, mainFunctionOf } from '../nodejs/pod-process.ts';
import type { ProjectStart } from '../projects/image-project.ts';
import { builtInOf } from './built-ins.ts';
import { containerObject } from './container-object.ts';
import { type ContainerParts } from './container-parts.ts';
import { EventLoop, type LoopOptions } from './event-loop.ts';
import { diskOf } from './files/container-disk.ts';
import type { ContainerFiles } from './files/container-files.ts';
import type { FileListener } from './files/descriptors.ts';
import { threadPool } from './files/thread-pool.ts';
import { NoFinalization } from './net/fetch.ts';
import { notSimulated, refusals } from './not-simulated.ts';
import { loadPureAddOn } from './pure-add-ons.ts';

/** A program of this package. It gets the container's modules, and resolves with its exit code. */
export type OwnProgram = (modules: {
  readonly fs: typeof import('node:fs');
  readonly process: NodeJS.Process;
}) => Promise<number>;

export interface ContainerOptions extends LoopOptions, FileListener, Pick<ChildRequest, 'pid' | 'isInit'> {
  readonly spec: ProgramSpec;
  readonly start: ProjectStart;
  readonly files: ContainerFiles;
  /** The time before the program's first statement, and what is called after it unless it is 0. */
  readonly startMs: number;
  readonly loaded: (startMs: number) => void;
  readonly exited: (exitCode: number) => void;
  /** Takes each uncaught exception and unhandled rejection, even if the program has a handler for these. */
  readonly threw: (error: Uncaught) => void;
  /** Asks for one call of `input`. Without it, the standard input is empty. */
  readonly wantsInput?: () => void;
  /** Loads what runs in place of the module of `start`. */
  readonly ownProgram?: () => Promise<OwnProgram>;
}

/** The exit codes of Node.js. */
const exitCodes = { uncaught: 1, inHandler: 7, unsettledAwait: 13 };

/** Without its flag, `localStorage` is undefined, and reading it prints a warning. */
const hasLocalStorage = `${process.execArgv} ${process.env['NODE_OPTIONS']}`.includes('--localstorage-file');

export class ContainerProcess {
  readonly loop: EventLoop;
  readonly #options: ContainerOptions;
  readonly #process = new SimulatedProcess({ isPod: true, builtIn: (url) => builtInOf(this.#parts, url) });
  readonly #parts: ContainerParts;
  #takeInput: ((bytes: Uint8Array | null) => void) | undefined;
  #isLoaded = false;
  #hasExited = false;
  #isFinishing = false;

  constructor(options: ContainerOptions) {
    const { spec, start, files, host, random, output } = options;
    this.#options = options;
    this.#process.env = asEnvironment(start.env);
    this.loop = new EventLoop(options, {
      process: this.#process,
      name: spec.podUid,
      readFile: (path) => files.text(path),
      calls: files.calls,
      onUncaught: (error, rejected) => this.#uncaught(error, rejected),
      onExit: (code) => this.#exit(code),
      onIdle: () => this.#finish(),
    });
    const { isAlive } = this.loop.simulated;
    this.#parts = {
      process: this.#process,
      files,
      pid: options.pid,
      readInput: () => this.read(),
      hostname: spec.hostname,
      address: host.address,
      network: this.loop.network,
      argv: ['node', fileURLToPath(start.url), ...start.args],
      execArgv: [...start.execArgv],
      modules: new ContainerModules({
        process: this.#process,
        disk: diskOf(files, start.place),
        url: start.url,
        resolver: start.resolver,
        refuseAddOn,
      }),
      loadAddOn: (url) => loadPureAddOn(url, this.loop) ?? this.#parts.modules.addOns.load(url),
      output(stream, bytes) {
        const copy = new Uint8Array(bytes);
        if (isAlive()) files.calls.mainThread.afterCalls(() => output(stream, copy));
      },
      activeResources: () => this.loop.activeResources,
      raise: (signal) => {
        // The code has got this far, so the signal interrupts none of its calls.
        files.calls.mainThread.completeThrough();
        if (!options.isInit || !isUnhandledSigterm(signal, this.#process.events)) this.#deliver(signal);
        this.#parts.assertAlive();
      },
      ...threadPool(files.calls, this.loop, random),
      assertAlive() {
        if (!isAlive()) throw new ProcessExit(0);
      },
    };
    this.loop.post(() => this.#begin(), options.startMs);
  }

  /** Takes a signal from another process. Only the kernel's SIGKILL always reaches PID 1. */
  signal(signal: string): ReturnType<ChildProcess['signal']> {
    const effect = this.effectOf(signal);
    if (effect !== 'ignoredByInit') this.#deliver(signal);
    return effect;
  }

  effectOf(signal: string): ReturnType<ChildProcess['signal']> {
    if (!isFatal(signal, this.#process.events)) return 'handled';
    return this.#options.isInit && signal !== 'SIGKILL' ? 'ignoredByInit' : 'ends';
  }

  /** Resolves with the next part of the standard input, or with null at its end. Must be called in the process. */
  async read(): Promise<Uint8Array | null> {
    const { wantsInput } = this.#options;
    if (wantsInput === undefined) return null;
    const release = this.loop.hold('PipeWrap');
    wantsInput();
    return new Promise<Uint8Array | null>((resolve) => (this.#takeInput = resolve)).finally(release);
  }

  input(bytes: Uint8Array | null): void {
    this.loop.post(() => this.#takeInput?.(bytes));
  }

  /** A signal without a listener ends even a paused process. */
  #deliver(signal: string): void {
    const target = { events: this.#process.events, die: (code: number) => this.#die(code) };
    if (isFatal(signal, target.events)) deliverSignal(signal, target);
    else this.loop.post(() => void (this.effectOf(signal) === 'ignoredByInit' || deliverSignal(signal, target)));
  }

  #begin(): void {
    const { startMs, loaded, ownProgram } = this.#options;
    if (startMs > 0) loaded(startMs);
    if (ownProgram === undefined) this.#load();
    else this.#loadOwn(ownProgram);
  }

  #load(): void {
    const { start, spec, host } = this.#options;
    const global = globalViewOf(this.#process);
    Object.assign(global, {
      process: this.#process.builtIn('node:process'),
      console: this.#process.builtIn('node:console'),
      FinalizationRegistry: NoFinalization,
      PerformanceObserver: Reflect.get(this.#process.builtIn('node:perf_hooks') ?? {}, 'PerformanceObserver'),
    });
    defineOwnStorage(global, () => this.#process.builtIn('node:worker_threads'));
    const container = containerObject({ ...spec, args: start.args }, host.address);
    Object.assign(global, { container });
    // Garbage collection must have no effect that a simulated program can see.
    if (start.flags.includes('--expose-gc')) Object.assign(global, { gc() {} });
    const compiled = unscoped(() => this.#parts.modules.compile());
    deliverAfter(this.loop.simulated, compiled, () => {
      // The end of this immediate makes the loop look whether the module has started anything.
      setImmediate(() => {});
      this.#run(compiled, container).catch((error: unknown) => this.#uncaught(error));
    });
  }

  #loadOwn(load: () => Promise<OwnProgram>): void {
    const loaded = unscoped(load);
    const modules = { fs: this.#process.builtIn('node:fs'), process: this.#process.builtIn('node:process') };
    this.loop.hold('Promise');
    deliverAfter(this.loop.simulated, loaded, () => {
      loaded
        .then(async (program) => process.exit(await program(modules as Parameters<OwnProgram>[0])))
        .catch((error: unknown) => this.#uncaught(error));
    });
  }

  async #run(compiled: Promise<CompiledModule | null>, container: object): Promise<void> {
    const { url, preloads, isMapped } = this.#options.start;
    const exports = await this.#parts.modules.run(await compiled, preloads).finally(() => (this.#isLoaded = true));
    const code = await unscoped(() => (isMapped ? mainFunctionOf(exports, url) : undefined))?.(container as never);
    if (typeof code === 'number') process.exit(code);
  }

  #finish(): void {
    if (this.#isFinishing) return;
    this.#isFinishing = true;
    attempt(() => this.#process.events.emit('beforeExit', process.exitCode ?? 0));
    this.loop.post(() => {
      this.#isFinishing = false;
      if (!this.loop.isIdle) return;
      attempt(() => process.exit(process.exitCode ?? (this.#isLoaded ? undefined : exitCodes.unsettledAwait)));
      // The loop has ended, even if the program has handled an error of an `exit` listener.
      this.#exit(0);
    });
  }

  #uncaught(error: unknown, rejected?: unknown): void {
    const origin = rejected === undefined ? 'uncaughtException' : 'unhandledRejection';
    const { events, captureError } = this.#process;
    if (error instanceof ProcessExit) return;
    if (this.loop.simulated.isAlive())
      this.#options.threw({
        text: exceptionText(error),
        isRejection: rejected !== undefined && events.listenerCount(origin) > 0,
      });
    try {
      if (rejected !== undefined && events.emit(origin, error, rejected)) return;
      events.emit('uncaughtExceptionMonitor', error, origin);
      if (captureError !== null) return captureError(error);
      if (events.emit('uncaughtException', error, origin)) return;
    } catch (second) {
      this.#print(second);
      return this.#end(exitCodes.inHandler);
    }
    this.#print(error);
    try {
      if (!this.#process.isExiting) process.exit(exitCodes.uncaught);
    } catch {
      // Node.js reports only the first error, and not that of an `exit` listener.
    }
    this.#exit(exitCodes.uncaught);
  }

  #exit(defaultCode: number): void {
    this.#end(Number(process.exitCode ?? defaultCode) & 0xff);
  }

  /** Stops the code. The process is there until its blocking calls have returned, so it can still be killed in them. */
  #end(exitCode: number): void {
    if (!this.loop.simulated.isAlive()) return;
    const { mainThread } = this.#options.files.calls;
    if (mainThread.isBlocked) this.loop.end();
    mainThread.afterCalls(() => this.#die(exitCode));
  }

  #print(error: unknown): void {
    if (this.loop.simulated.isAlive()) this.#parts.output('stderr', Buffer.from(`${describeError(error)}\n`));
  }

  #die(exitCode: number): void {
    if (this.#hasExited) return;
    this.#hasExited = true;
    this.#options.files.calls.kill();
    this.loop.end();
    this.#options.exited(exitCode);
  }
}

/** Returns the start of an `ownProgram`. */
export function ownStart(args: readonly string[], env: ProjectStart['env'], workingDirectory: string): ProjectStart {
  const place = { folder: '/', alias: null, workingDirectory };
  return {
    url: import.meta.url,
    isMapped: false,
    env,
    args,
    place,
    execArgv: [],
    flags: [],
    preloads: [],
    resolver: 'node',
    ignored: [],
  };
}

/** The real `BroadcastChannel` and web storage would be shared by the pods of all clusters. */
function defineOwnStorage(global: typeof globalThis, threads: () => object | undefined): void {
  const calls = ['getItem', 'setItem', 'removeItem', 'clear', 'key'];
  const own = {
    BroadcastChannel: () => Reflect.get(threads() ?? {}, 'BroadcastChannel'),
    ...(hasLocalStorage && { localStorage: () => undefined }),
    sessionStorage: () => refusals(calls, 'sessionStorage', 'use a Map'),
  };
  for (const [name, get] of Object.entries(own)) {
    const set = (value: unknown): unknown => Object.defineProperty(global, name, { value, writable: true });
    Object.defineProperty(global, name, { get, set, configurable: true });
  }
}

/** The getters of an error are code of the program, and can throw. */
function describeError(error: unknown): string {
  try {
    return inspect(error);
  } catch {
    return 'Uncaught exception, which throws when it is inspected';
  }
}

function refuseAddOn(url: string): Error {
  const instead = 'use a package in JavaScript or WebAssembly, or leave out the option simulated';
  return notSimulated(`the native add-on ${fileURLToPath(url)}`, instead);
}
