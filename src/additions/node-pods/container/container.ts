/**
 * The interface of a program in a container's thread: its arguments, environment, streams, files, signals and network.
 * An image can be an ES module whose default export is a function. It is called with this object. If it returns a
 * number, this is the exit code. Otherwise the program runs until nothing keeps its thread alive.
 *
 *   export default async function main(container) {
 *     container.onSignal((signal) => container.exit(0));
 *     container.stdout.write(`hello from ${container.hostname}\n`);
 *   }
 */

import { readlinkSync } from 'node:fs';
import type { Server } from 'node:net';
import { constants } from 'node:os';
import { posix } from 'node:path';
import type { MessagePort } from 'node:worker_threads';
import { interruptedExitCode } from '../../../base/line-discipline.ts';
import type { ContainerStartup, FromContainer, ToContainer } from '../../../kubernetes/ports/container-thread.ts';
import type { ProgramUser } from '../../../kubernetes/ports/programs-port.ts';
import { system } from '../../../platform/system/system.ts';
import { exitThread } from '../../../platform/system/thread-exit.ts';
import { exitCodeAfter, ignoredByNode } from '../../shell/interpreter/process.ts';
import { ContainerFiles } from './container-files.ts';
import { ContainerPaths } from './container-paths.ts';
import { Input, Output } from './container-streams.ts';
import { resolveInPod } from './pod-names.ts';
import { ShellFiles } from './shell-files.ts';

/** The default export of a module that is an image. */
export type ContainerMain = (container: Container) => number | void | Promise<number | void>;

export class Container {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly hostname: string;
  /**
   * The user and the groups of the container, from its security context and its Dockerfile.
   */
  readonly user: ProgramUser;
  /**
   * The address of the pod, at which other pods reach the program. All containers of a pod share it.
   */
  readonly address: string;
  /** False for a pod with `hostNetwork`. Such a pod shares its addresses with its node. */
  readonly hasOwnNetwork: boolean;
  readonly workingDirectory: string;
  readonly tty: boolean;
  readonly stdin: Input;
  readonly stdout: Output;
  readonly stderr: Output;
  readonly fs: ContainerFiles;
  /** The same files for the built-in shell. @internal */
  readonly shellFiles: ShellFiles;
  readonly #port: MessagePort;
  readonly #memory = new Map<number, (buffer: SharedArrayBuffer | null) => void>();
  readonly #isInit: boolean;
  #lastMemory = 0;
  #onSignal: ((signal: 'SIGTERM') => void) | null = null;
  #onResize: ((columns: number, rows: number) => void) | null = null;

  constructor(startup: ContainerStartup, env: Readonly<Record<string, string>>, port: MessagePort) {
    this.#port = port;
    this.#isInit = startup.node?.isInit === true;
    this.args = startup.argv;
    this.env = env;
    this.hostname = startup.hostname;
    this.user = startup.user;
    this.address = startup.address;
    this.hasOwnNetwork = startup.hasOwnNetwork;
    this.workingDirectory = startup.workingDirectory;
    this.tty = startup.tty;
    const paths = new ContainerPaths(startup);
    this.fs = new ContainerFiles(paths, startup.workingDirectory);
    this.shellFiles = new ShellFiles(paths, startup.workingDirectory);
    const underWay = new Int32Array(startup.outputBytes);
    const output = (stream: 'stdout' | 'stderr') =>
      new Output((bytes) => this.#post({ type: 'output', stream, bytes }), underWay, startup.tty);
    this.stdout = output('stdout');
    // A terminal has a single output stream.
    this.stderr = startup.tty ? this.stdout : output('stderr');
    const hold = (isWaiting: boolean): void => {
      if (isWaiting && startup.node?.isChild) this.#post({ type: 'process', message: { type: 'wantInput' } });
      if (isWaiting) port.ref();
      else port.unref();
    };
    this.stdin = new Input(startup.stdin, hold, startup.tty);
    port.on('message', (message: ToContainer) => this.#handleMessage(message));
    port.unref();
  }

  /**
   * Reports to the node that the program is running. If `missing` is a reason why it cannot run, reports this and ends
   * the thread.
   * @internal
   */
  started(missing: string | null): void {
    if (missing === null) return this.#post({ type: 'started', thread: ownThread(), memoryBytes: heldBytes() });
    this.#post({ type: 'notFound', message: missing });
    return this.exit(1);
  }

  /** Ends the program at once. */
  exit(code = 0): never {
    return process.exit(code);
  }

  /**
   * Sets the handler for the request to stop. Without a handler, the program ignores the request as PID 1 does, or else
   * ends with the exit code 143 (see docs/reference/runtimes.md#sigterm). It is killed when its grace period is over.
   */
  onSignal(handler: ((signal: 'SIGTERM') => void) | null): void {
    this.#onSignal = handler;
  }

  onResize(handler: (columns: number, rows: number) => void): void {
    this.#onResize = handler;
  }

  /** Returns the address for `localhost` and for the pod's own name. Other names stay as they are. */
  resolve(host: string): string {
    return resolveInPod(host, this);
  }

  /**
   * Listens at all addresses of the pod and resolves with the port. Rejects with EADDRINUSE if another container of the
   * pod uses the port.
   */
  listen(server: Server, port: number): Promise<number> {
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen(port, '0.0.0.0', () => {
        server.off('error', reject);
        const bound = server.address();
        resolve(typeof bound === 'object' && bound !== null ? bound.port : port);
      });
    });
  }

  /**
   * Resolves with memory that all containers of this pod share under `key`. Rejects if it exists with another size, or
   * if the limit is reached.
   */
  async sharedMemory(key: string, bytes: number): Promise<SharedArrayBuffer> {
    this.#lastMemory += 1;
    const id = this.#lastMemory;
    this.#port.ref();
    const reply = new Promise<SharedArrayBuffer | null>((resolve) => this.#memory.set(id, resolve));
    this.#post({ type: 'wantMemory', id, key, bytes });
    const buffer = await reply;
    this.#port.unref();
    if (buffer === null) throw new Error(`no shared memory "${key}" of ${bytes} bytes`);
    return buffer;
  }

  #post(message: FromContainer): void {
    this.#port.postMessage(message);
  }

  /** As a terminal does on Ctrl-C, discards the lines that were typed ahead, and sends SIGINT. */
  #interrupt(): void {
    for (let line = this.stdin.take(); line instanceof Uint8Array;) line = this.stdin.take();
    if (!process.emit('SIGINT', 'SIGINT')) this.exit(interruptedExitCode);
  }

  #signal(signal: string): void {
    if (this.#handle(signal) || this.#isInit || ignoredByNode.test(signal)) return;
    process.removeAllListeners('exit');
    exitThread(exitCodeAfter(signal));
  }

  /** Returns false if the program has no handler. One that was written for its own process uses `process.on`. */
  #handle(signal: string): boolean {
    if (this.#onSignal === null || signal !== 'SIGTERM')
      return (process as NodeJS.EventEmitter).emit(signal, signal, Reflect.get(constants.signals, signal));
    this.#onSignal(signal);
    return true;
  }

  #handleMessage(message: ToContainer): void {
    switch (message.type) {
      case 'input': {
        const taken = (): void => this.#post({ type: 'inputTaken', id: message.id });
        return this.stdin.push({ bytes: message.bytes, isEnd: message.isEnd, taken });
      }
      case 'signal':
        if (message.signal === 'SIGKILL') {
          process.removeAllListeners('exit');
          return exitThread();
        }
        return this.#signal(message.signal);
      case 'interrupt':
        return this.#interrupt();
      case 'measure':
        return this.#post({ type: 'holds', memoryBytes: heldBytes() });
      case 'resize':
        this.stdout.columns = message.columns;
        this.stdout.rows = message.rows;
        return this.#onResize?.(message.columns, message.rows);
      case 'memory':
        this.#memory.get(message.id)?.(message.buffer);
        this.#memory.delete(message.id);
        return undefined;
    }
  }
}

/** Returns the id of this thread in the operating system, or 0 if it is unknown. */
function ownThread(): number {
  if (!system.hasProc) return 0;
  try {
    return Number(posix.basename(readlinkSync('/proc/thread-self'))) || 0;
  } catch {
    return 0;
  }
}

/** Returns the memory of this thread in bytes: its heap, and memory outside of the heap, such as buffers. */
function heldBytes(): number {
  const { heapTotal, external } = process.memoryUsage();
  return heapTotal + external;
}
