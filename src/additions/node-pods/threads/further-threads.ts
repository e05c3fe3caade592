/** Makes each thread that a module starts run `../further-thread.ts` first, which puts it into the pod. */
import { createRequire } from 'node:module';
import { isAbsolute, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import threads, { getEnvironmentData, setEnvironmentData, threadId, type WorkerOptions } from 'node:worker_threads';
import type { ContainerStartup } from '../../../kubernetes/ports/container-thread.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import type { PortTable } from '../../../platform/system/port-table.ts';
import type { PodPaths } from './pod-paths.ts';

/** What a further thread gets from the thread that starts it. */
interface Inheritance {
  /** Its `podPorts.nodeThread` is the thread that starts this one. */
  readonly startup: ContainerStartup;
  readonly moduleUrl: string;
  readonly workingDirectory: string;
}

interface Handover extends Inheritance {
  readonly execArgv: readonly string[];
  /** NODE_OPTIONS, unless the thread has got variables of its own. */
  readonly variable: string | undefined;
}

const key = 'threemaster:pod';
const entry = '#workers/further-thread';

/** Gives a further thread the options that its program has asked for, which its child processes get in turn. */
export function inherit(): Inheritance {
  const { variable, execArgv, ...rest } = getEnvironmentData(key) as Handover;
  if (variable !== undefined) process.env['NODE_OPTIONS'] = variable;
  process.execArgv = [...execArgv];
  return rest;
}

/** The caller must then call `publishPatches`. */
export function confineThreads(startup: ContainerStartup, moduleUrl: string, paths: PodPaths, ports: PortTable): void {
  const preload = ['--require', createRequire(import.meta.url).resolve(entry)];
  const flags = (startup.node?.flags ?? []).filter((flag) => flag !== '--expose-gc');
  const own = { ...startup, podPorts: { ...startup.podPorts, nodeThread: threadId } };
  let isRecorded = false;

  function construct(Worker: typeof threads.Worker, [file, given]: unknown[], target: typeof threads.Worker): object {
    const options = (given ?? {}) as WorkerOptions;
    if (!isRecorded) ports.addParent({ thread: threadId, parent: startup.podPorts.nodeThread });
    isRecorded = true;
    // With `execArgv`, the thread would run the preloads of NODE_OPTIONS before it is in the pod.
    const variable = typeof options.env === 'object' ? undefined : process.env['NODE_OPTIONS'];
    const { workingDirectory } = paths;
    const execArgv = options.execArgv ?? flags;
    setEnvironmentData(key, { startup: own, moduleUrl, workingDirectory, execArgv, variable } satisfies Handover);
    if (variable !== undefined) delete process.env['NODE_OPTIONS'];
    try {
      const code = options.eval ? file : onMachine(paths, file);
      const worker = Reflect.construct(Worker, [code, { ...options, execArgv: [...preload, ...execArgv] }], target);
      const { threadId: started } = worker;
      return worker.once('exit', () => ports.forgetThread(started));
    } finally {
      if (variable !== undefined) process.env['NODE_OPTIONS'] = variable;
    }
  }
  replace(threads, 'Worker', new Proxy(threads.Worker, { construct }));
}

/** Returns where the loader finds the file of a thread. What Node.js rejects stays as it is. */
function onMachine(paths: PodPaths, file: unknown): unknown {
  if (file instanceof URL && file.protocol === 'file:') return pathToFileURL(paths.findModule(fileURLToPath(file)));
  const isPath = typeof file === 'string' && (isAbsolute(file) || /^\.\.?[\\/]/.test(file));
  return isPath ? paths.findModule(resolve(file)) : file;
}
