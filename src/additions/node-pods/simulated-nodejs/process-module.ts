/** Builds the `process` object (`node:process`) that the program of a pod gets in a simulation. */
import type fs from 'node:fs';
import { resolve } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { pathToFileURL } from 'node:url';
import type { SimulatedProcess } from '../../../platform/nodejs/scopes/simulated-process.ts';
import { envFileLoader, signalName } from '../nodejs/pod-process.ts';
import type { ContainerParts } from './container-parts.ts';
import type { ContainerFiles } from './files/container-files.ts';
import { checkArguments } from './files/fs-checks.ts';
import { type Mode, modeOf } from './files/fs-values.ts';
import * as machine from './machine-values.ts';
import { memberOf } from './module-views.ts';
import { systemError } from './net/handles.ts';
import { inAnotherPod, refusals } from './not-simulated.ts';
import { warningEmitter } from './warnings.ts';

const realProcess = process;
const machineBindings = /^(fs|fs_event_wrap|os|spawn_sync|(cares|pipe|process|tcp|udp)_wrap)$/;

/** The members that all simulated code has for itself, such as `env` and `on`, come from the real object. */
export function processModule(parts: ContainerParts, builtIn: SimulatedProcess['builtIn']): object {
  const { argv, execArgv, files, output, raise } = parts;
  const startMs = performance.now();
  const memory = { ...machine.memory, external: 0, arrayBuffers: 0 };
  const stream = (name: 'stdout' | 'stderr', fd: number): Writable => {
    const write = (bytes: Buffer, _: unknown, done: () => void): void => {
      output(name, bytes);
      done();
    };
    return Object.assign(new Writable({ write }), { fd });
  };
  const ownFiles = (): typeof fs => builtIn('node:fs') as typeof fs;
  const own = {
    ...machine.processValues,
    ...files.user.processMembers(),
    ...refusals(['execve'], 'process.execve', inAnotherPod),
    ...errorCapture(parts.process),
    [Symbol.toStringTag]: 'process',
    report: machine.diagnosticReport(),
    getActiveResourcesInfo: parts.activeResources,
    binding: ownBinding,
    argv,
    execArgv,
    pid: parts.pid,
    ppid: parts.pid === 1 ? 0 : 1,
    title: 'node',
    exitCode: undefined as number | undefined,
    send: undefined,
    stdin: Object.assign(Readable.from(inputOf(parts), { objectMode: false }), { fd: 0 }),
    stdout: stream('stdout', 1),
    stderr: stream('stderr', 2),
    cwd: () => files.workingDirectory,
    chdir(path: string): void {
      // Node.js throws its own error for anything else.
      if (typeof path !== 'string') realProcess.chdir(path);
      ownFiles().opendirSync(path).closeSync();
      files.workingDirectory = resolve(files.workingDirectory, path);
    },
    loadEnvFile: (path?: string) => envFileLoader(ownFiles())(path),
    get mainModule() {
      return parts.modules.main;
    },
    umask: (mask?: Mode) => swapUmask(files, mask),
    uptime: () => (performance.now() - startMs) / 1_000,
    memoryUsage: Object.assign(() => ({ ...memory }), { rss: () => memory.rss }),
    emit: (event: string, ...args: unknown[]) => parts.process.events.emit(event, ...args),
    emitWarning: warningEmitter(() => builtIn('node:process') as NodeJS.Process),
    exit: (code?: number): never => realProcess.exit((own.exitCode = code ?? own.exitCode)),
    abort: () => raise('SIGABRT'),
    kill(pid: number, signal?: string | number): true {
      const name = signalName(signal);
      if (Math.abs(pid) > 1 && Math.abs(pid) !== parts.pid) throw systemError('kill', 'ESRCH');
      if (name !== null) raise(name);
      return true;
    },
    dlopen(module: { exports: unknown }, path: string): void {
      module.exports = parts.loadAddOn(pathToFileURL(path).href);
    },
    getBuiltinModule: (name: string) => builtIn(name.replace(/^(node:)?/, 'node:')),
  };
  // Helpers such as TypeScript's `__importStar` see only own properties.
  for (const key of Object.keys(realProcess))
    if (!Object.hasOwn(own, key)) Object.defineProperty(own, key, memberOf(realProcess, key, own));
  return Object.setPrototypeOf(own, realProcess);
}

async function* inputOf({ readInput }: ContainerParts): AsyncGenerator<Uint8Array> {
  for (let bytes = await readInput(); bytes !== null; bytes = await readInput()) yield bytes;
}

function swapUmask(files: ContainerFiles, mask: Mode | undefined): number {
  const former = files.umask;
  if (mask === undefined) return former;
  checkArguments('chmod', ['', mask]);
  files.umask = modeOf(mask) & 0o777;
  return former;
}

/** Old packages take a binding when they are loaded, so only its calls are refused. */
function ownBinding(name: string): object {
  const real: object = Reflect.get(realProcess, 'binding')(name);
  if (!machineBindings.test(name)) return real;
  const functions = Object.keys(real).filter((key) => typeof Reflect.get(real, key) === 'function');
  return { ...real, ...refusals(functions, `process.binding('${name}')`, 'use the public module') };
}

function errorCapture(own: SimulatedProcess): object {
  return {
    hasUncaughtExceptionCaptureCallback: () => own.captureError !== null,
    setUncaughtExceptionCaptureCallback(capture: SimulatedProcess['captureError']): void {
      // Node.js throws its own error for anything else.
      if (capture !== null && typeof capture !== 'function') realProcess.setUncaughtExceptionCaptureCallback(capture);
      if (capture !== null && own.captureError !== null) {
        const message =
          '`process.setupUncaughtExceptionCapture()` was called while a capture callback was already active';
        throw Object.assign(new Error(message), { code: 'ERR_UNCAUGHT_EXCEPTION_CAPTURE_ALREADY_SET' });
      }
      own.captureError = capture;
    },
  };
}
