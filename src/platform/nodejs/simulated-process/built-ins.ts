/** The built-in modules of a simulated container. It shares none with others: see built-in-table.ts. */
import { Console } from 'node:console';
import { EventEmitter } from 'node:events';
import type fs from 'node:fs';
import os from 'node:os';
import { resolve, sep } from 'node:path';
import { PassThrough, Readable, Writable } from 'node:stream';
import { pathToFileURL } from 'node:url';
import type { ContainerModules } from '../../io/user-modules/container/container-modules.ts';
import { envFileLoader, signalName } from '../pod-process.ts';
import type { SimulatedProcess } from '../scopes/simulated-process.ts';
import { moduleTable } from './built-in-table.ts';
import { simulatedContexts } from './contexts.ts';
import { type ContainerFiles } from './files/container-files.ts';
import { Descriptors, type FileListener } from './files/descriptors.ts';
import { FsCalls } from './files/fs-calls.ts';
import { type FsTiming, fsModule } from './files/fs-module.ts';
import * as machine from './machine-values.ts';
import { realModule, viewOf } from './module-views.ts';
import { datagramModule } from './net/datagrams.ts';
import { systemError } from './net/handles.ts';
import { dnsModule } from './net/names.ts';
import type { ProcessNetwork } from './net/process-network.ts';
import { notSimulated } from './not-simulated.ts';
import { observedConnect, observerClass, ownChannels, ownHooks } from './observers.ts';
import { threadStreamClass } from './thread-stream.ts';
import { ownDeprecate, warningEmitter } from './warnings.ts';

export interface ContainerParts extends FileListener, FsTiming {
  readonly process: SimulatedProcess;
  readonly hostname: string;
  readonly address: string;
  readonly argv: string[];
  readonly execArgv: string[];
  readonly modules: ContainerModules;
  readonly files: ContainerFiles;
  readonly network: ProcessNetwork;
  /** Sends a signal to the process itself. */
  readonly raise: (signal: string) => void;
}

type Create = (parts: ContainerParts) => object;

const realProcess = process;
const { mebibyte } = machine;
const spawning = ['execFileSync', 'execSync', 'fork', 'spawn', 'spawnSync', 'ChildProcess'];
const inAnotherPod = 'run that code in another container, or leave out the option simulated';
const machineBindings = /^(fs|fs_event_wrap|os|spawn_sync|(cares|pipe|process|tcp|udp)_wrap)$/;
const replacedPackage = /\/node_modules\/(thread-stream|real-require)\/(?:src\/)?index\.js$/;

const modules: Readonly<Record<string, Create>> = {
  'node:process': processOf,
  'node:os': osOf,
  'node:module': (parts) => parts.modules.module.class,
  'node:console'(parts) {
    const { stdout, stderr } = ownProcess(parts);
    return Object.assign(new Console({ stdout, stderr, colorMode: false, ignoreErrors: false }), { Console });
  },
  'node:fs': (parts) => fsModule(new FsCalls(parts.files, new Descriptors(parts.files, parts)), parts),
  'node:fs/promises': (parts) => Reflect.get(builtInOf(parts, 'node:fs') ?? {}, 'promises'),
  'node:dns': ({ network }) => dnsModule(network),
  'node:dns/promises': (parts) => Reflect.get(builtInOf(parts, 'node:dns') ?? {}, 'promises'),
  'node:dgram': ({ network }) => datagramModule(network),
  'node:tty': () => ({ ...realProcess.getBuiltinModule('node:tty'), isatty: () => false }),
  'node:child_process': childProcesses,
  'node:cluster': () => refusing('node:cluster', ['fork'], 'child processes', 'give the Deployment more replicas'),
  'node:sqlite': () =>
    refusing('node:sqlite', ['DatabaseSync'], 'SQLite', 'use sql.js, or leave out the option simulated'),
  'node:worker_threads': () => ({
    ...refusing('node:worker_threads', ['Worker'], 'threads', inAnotherPod),
    isMainThread: true,
    threadId: 0,
    parentPort: null,
    workerData: null,
  }),
  'thread-stream': ({ modules: own, output }) =>
    threadStreamClass({
      importModule: (specifier) => own.import(specifier),
      rescue: (text) => text !== '' && output('stderr', Buffer.from(text)),
    }),
  // With this package, pino loads several transports. Its `import` is hidden from compilers.
  'real-require': ({ modules: own }) => ({
    realImport: (specifier: string) => own.import(specifier),
    realRequire: (specifier: string) => own.module.class._load(specifier, null),
  }),
};

/** The members in which a container's view of a real module differs from it. */
const members: Readonly<Record<string, Create>> = {
  'node:async_hooks': (parts) => ownHooks(parts.process),
  'node:diagnostics_channel': (parts) => ownChannels(parts.process),
  'node:http': () => globalAgentOf('node:http'),
  'node:https': () => globalAgentOf('node:https'),
  'node:http2': (parts) => ({ connect: observedConnect(parts.process) }),
  'node:inspector': () => refusals(['open'], 'the inspector'),
  'node:inspector/promises': () => refusals(['open'], 'the inspector'),
  'node:path': (parts) => submodules(parts, 'node:path', ['posix', 'win32']),
  'node:perf_hooks': (parts) => ({
    PerformanceObserver: observerClass(parts.process, ownProcess(parts).emitWarning),
    eventLoopUtilization: machine.eventLoopUtilization,
    monitorEventLoopDelay: machine.monitorEventLoopDelay,
  }),
  'node:readline': (parts) => submodules(parts, 'node:readline', ['promises']),
  'node:timers': (parts) => submodules(parts, 'node:timers', ['promises']),
  'node:trace_events': () => refusals(['createTracing'], 'trace events'),
  'node:util': (parts) =>
    Object.assign(submodules(parts, 'node:util', ['types']), { deprecate: ownDeprecate(() => ownProcess(parts)) }),
  'node:v8': () => ({
    ...machine.heapValues,
    ...refusals(['getHeapSnapshot', 'writeHeapSnapshot', 'setHeapSnapshotNearHeapLimit'], 'heap snapshots'),
  }),
  'node:vm': () => simulatedContexts,
  'node:wasi': () => refusals(['WASI'], 'WASI, which has the files of the machine'),
};

/** Other names of a module. */
const aliases: Readonly<Record<string, string>> = {
  'node:sys': 'node:util',
  [sep === '/' ? 'node:path/posix' : 'node:path/win32']: 'node:path',
};

/** Returns undefined for a file or a package that the container loads as it is. */
export function builtInOf(parts: ContainerParts, url: string): object | undefined {
  if (url.endsWith('.node')) return parts.modules.addOns.load(url);
  if (url in aliases) return builtInOf(parts, aliases[url] as string);
  const create = modules[replacedPackage.exec(url)?.[1] ?? url];
  if (create !== undefined) return parts.network.singleton(url, () => create(parts));
  const real = url.startsWith('node:') ? realModule(url) : undefined;
  return real && parts.network.singleton(url, () => viewOf(real, (members[url] ?? byTable(url, real))?.(parts)));
}

function ownProcess(parts: ContainerParts): NodeJS.Process {
  return builtInOf(parts, 'node:process') as NodeJS.Process;
}

/** Refuses all functions of a module that is refused as a whole, or is newer than the table. */
function byTable(url: string, real: object): Create | undefined {
  if ((moduleTable.get(url.slice('node:'.length)) ?? 'refused') !== 'refused') return undefined;
  const functions = Object.keys(real).filter((name) => typeof Reflect.get(real, name) === 'function');
  return () => refusals(functions, url);
}

/** Node.js must see this assignment, so it goes to the real module. See net/http.ts. */
function globalAgentOf(url: string): object {
  const real = realModule(url) as { globalAgent: unknown };
  return {
    get globalAgent() {
      return real.globalAgent;
    },
    set globalAgent(agent) {
      real.globalAgent = agent;
    },
  };
}

function submodules(parts: ContainerParts, url: string, names: readonly string[]): object {
  const own = {};
  for (const name of names) {
    const get = (): unknown => builtInOf(parts, `${url}/${name}`);
    function set(this: object, value: unknown): void {
      Object.defineProperty(this, name, { value, writable: true });
    }
    Object.defineProperty(own, name, { get, set, configurable: true, enumerable: true });
  }
  return own;
}

function refusals(names: readonly string[], what: string, instead?: string): object {
  function refuse(): never {
    throw notSimulated(what, instead);
  }
  return Object.fromEntries(names.map((name) => [name, refuse]));
}

function refusing(url: string, names: readonly string[], what: string, instead: string): object {
  const real = realProcess.getBuiltinModule(url) as object;
  return Object.assign(Object.create(Object.getPrototypeOf(real)), real, refusals(names, what, instead));
}

/** A callback gets the refusal as it would get ENOENT, because many servers only look whether a tool is installed. */
function childProcesses(): object {
  function exec(...args: unknown[]): object {
    const error = notSimulated('child processes', inAnotherPod);
    const callback = args.at(-1);
    if (typeof callback !== 'function') throw error;
    setImmediate(() => callback(error, '', ''));
    return Object.assign(new EventEmitter(), {
      stdin: new PassThrough(),
      stdout: new PassThrough(),
      stderr: new PassThrough(),
      kill: () => false,
    });
  }
  return Object.assign(refusing('node:child_process', spawning, 'child processes', inAnotherPod), {
    exec,
    execFile: exec,
  });
}

/** It inherits the members that all simulated code has for itself, such as `env` and `on`. */
function processOf(parts: ContainerParts): object {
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
  const ownFiles = (): typeof fs => builtInOf(parts, 'node:fs') as typeof fs;
  const own = {
    ...machine.processValues,
    ...('execve' in realProcess && refusals(['execve'], 'process.execve', inAnotherPod)),
    binding: ownBinding,
    argv,
    execArgv,
    pid: 1,
    ppid: 0,
    title: 'node',
    exitCode: undefined as number | undefined,
    send: undefined,
    stdin: Object.assign(Readable.from([], { objectMode: false }), { fd: 0 }),
    stdout: stream('stdout', 1),
    stderr: stream('stderr', 2),
    cwd: () => files.workingDirectory,
    chdir(path: string): void {
      ownFiles().opendirSync(path);
      files.workingDirectory = resolve(files.workingDirectory, path);
    },
    loadEnvFile: (path?: string) => envFileLoader(ownFiles())(path),
    get mainModule() {
      return parts.modules.main;
    },
    umask: () => 0o022,
    uptime: () => (performance.now() - startMs) / 1_000,
    memoryUsage: Object.assign(() => ({ ...memory }), { rss: () => memory.rss }),
    cpuUsage: () => ({ user: 0, system: 0 }),
    emit: (event: string, ...args: unknown[]) => parts.process.events.emit(event, ...args),
    emitWarning: warningEmitter(() => ownProcess(parts)),
    exit: (code?: number): never => realProcess.exit((own.exitCode = code ?? own.exitCode)),
    abort: () => raise('SIGABRT'),
    kill(pid: number, signal?: string | number): true {
      const name = signalName(signal);
      if (Math.abs(pid) > 1) throw systemError('kill', 'ESRCH');
      if (name !== null) raise(name);
      return true;
    },
    dlopen(module: { exports: unknown }, path: string): void {
      module.exports = parts.modules.addOns.load(pathToFileURL(path).href);
    },
    getBuiltinModule: (name: string) => builtInOf(parts, name.replace(/^(node:)?/, 'node:')),
  };
  return Object.setPrototypeOf(own, realProcess);
}

/** Old packages take a binding when they are loaded, so only its calls are refused. */
function ownBinding(name: string): object {
  const real: object = Reflect.get(realProcess, 'binding')(name);
  if (!machineBindings.test(name)) return real;
  const functions = Object.keys(real).filter((key) => typeof Reflect.get(real, key) === 'function');
  return { ...real, ...refusals(functions, `process.binding('${name}')`, 'use the public module') };
}

/** The same on every machine, so that a run is, too. */
function osOf({ hostname, address }: ContainerParts): object {
  const card = (ip: string, internal: boolean): object[] => [
    { address: ip, netmask: '255.255.255.0', family: 'IPv4', mac: '00:00:00:00:00:00', internal, cidr: `${ip}/24` },
  ];
  return {
    ...os,
    hostname: () => hostname,
    homedir: () => process.env['HOME'],
    tmpdir: () => process.env['TMPDIR'] ?? '/tmp',
    userInfo: () => ({ uid: 0, gid: 0, username: 'root', homedir: '/root', shell: null }),
    networkInterfaces: () => ({ lo: card('127.0.0.1', true), eth0: card(address, false) }),
    release: () => '6.1.0',
    version: () => '#1 SMP',
    availableParallelism: () => 1,
    cpus: () => [{ model: 'simulated', speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }],
    getPriority: () => 0,
    setPriority: () => {},
    loadavg: () => [0, 0, 0],
    totalmem: () => 4_096 * mebibyte,
    freemem: () => 2_048 * mebibyte,
  };
}
