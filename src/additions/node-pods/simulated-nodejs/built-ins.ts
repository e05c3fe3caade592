/**
 * Creates the built-in modules, such as `node:fs`, for one simulated process (the Node.js program of a pod in a
 * simulation). A process shares none of its module objects with other processes; built-in-table.ts lists what it gets.
 */
import { Console } from 'node:console';
import { EventEmitter } from 'node:events';
import { sep } from 'node:path';
import { PassThrough } from 'node:stream';
import { broadcastChannelClass } from './broadcast-channel.ts';
import { moduleTable } from './built-in-table.ts';
import type { ContainerParts } from './container-parts.ts';
import { simulatedContexts } from './contexts.ts';
import { Descriptors } from './files/descriptors.ts';
import { FsCalls } from './files/fs-calls.ts';
import { fsModule } from './files/fs-module.ts';
import * as machine from './machine-values.ts';
import { realModule, viewOf, watchingClasses } from './module-views.ts';
import { datagramModule } from './net/datagrams.ts';
import { dnsModule } from './net/names.ts';
import { inAnotherPod, notSimulated, refusals } from './not-simulated.ts';
import { observedConnect, observerClass, ownChannels, ownHooks, ownPromiseHooks } from './observers.ts';
import { processModule } from './process-module.ts';
import { threadStreamClass } from './thread-stream.ts';
import { ownDeprecate } from './warnings.ts';

type Create = (parts: ContainerParts) => object;

const realProcess = process;
const { mebibyte } = machine;
const spawning = ['execFileSync', 'execSync', 'fork', 'spawn', 'spawnSync', 'ChildProcess'];
const replacedPackage = /\/node_modules\/(thread-stream|real-require)\/(?:src\/)?index\.js$/;

const modules: Readonly<Record<string, Create>> = {
  'node:process': (parts) => processModule(parts, (url) => builtInOf(parts, url)),
  'node:module': (parts) => parts.modules.module.class,
  'node:console'(parts) {
    const { stdout, stderr } = ownProcess(parts);
    return Object.assign(new Console({ stdout, stderr, colorMode: false, ignoreErrors: false }), { Console });
  },
  'node:fs': (parts) => watchingClasses(fsModule(new FsCalls(parts.files, new Descriptors(parts.files, parts)), parts)),
  'node:fs/promises': (parts) => Reflect.get(builtInOf(parts, 'node:fs') ?? {}, 'promises'),
  'node:dns': ({ network }) => dnsModule(network),
  'node:dns/promises': (parts) => Reflect.get(builtInOf(parts, 'node:dns') ?? {}, 'promises'),
  'node:dgram': (parts) =>
    watchingClasses(datagramModule(parts.network, () => Reflect.get(builtInOf(parts, 'node:dns') ?? {}, 'lookup'))),
  'node:tty': () => ({ ...realProcess.getBuiltinModule('node:tty'), isatty: () => false }),
  'node:child_process': childProcesses,
  'node:cluster': () => refusing('node:cluster', ['fork'], 'child processes', 'give the Deployment more replicas'),
  'node:sqlite': () =>
    refusing('node:sqlite', ['Database', 'DatabaseSync'], 'SQLite', 'use sql.js, or leave out the option simulated'),
  'node:worker_threads': () => ({
    ...refusing('node:worker_threads', ['Worker'], 'threads', inAnotherPod),
    isMainThread: true,
    threadId: 0,
    parentPort: null,
    workerData: null,
    BroadcastChannel: broadcastChannelClass(),
    ...environmentData(),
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
  'node:net': () => refusals(['BoundSocket'], 'net.BoundSocket', 'pass the address to listen or connect'),
  'node:os': osOf,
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
    Object.assign(submodules(parts, 'node:util', ['types']), {
      deprecate: ownDeprecate(() => ownProcess(parts)),
      // These keep the timers that they have found when Node.js loaded them, and `throttle` reads the clock of libuv.
      ...refusals(['debounce', 'throttle'], 'util.debounce and util.throttle', 'use a package such as lodash'),
    }),
  'node:v8': (parts) => ({
    promiseHooks: ownPromiseHooks(parts.process),
    setFlagsFromString: (flags: string) =>
      ownProcess(parts).emitWarning(`a pod in simulation ignores the V8 flags ${flags}`),
    ...machine.heapValues,
    ...refusals(['getHeapSnapshot', 'writeHeapSnapshot', 'setHeapSnapshotNearHeapLimit'], 'heap snapshots'),
  }),
  'node:vm': () => ({ ...simulatedContexts, ...refusals(['measureMemory'], 'vm.measureMemory') }),
  'node:wasi': () => refusals(['WASI'], 'WASI, which has the files of the machine'),
  'node:zlib': zipFiles,
};

/** Other names of a module. */
const aliases: Readonly<Record<string, string>> = {
  'node:sys': 'node:util',
  [sep === '/' ? 'node:path/posix' : 'node:path/win32']: 'node:path',
};

/** Returns undefined for a file or a package that the container loads as it is. */
export function builtInOf(parts: ContainerParts, url: string): object | undefined {
  if (url.endsWith('.node')) return parts.loadAddOn(url);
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

/** These would open the files of the machine, because Node.js gives them its own `node:fs`. */
function zipFiles(): object {
  const refused = (...names: string[]): object => refusals(names, 'ZIP files', 'read the file, and use ZipBuffer');
  return { ...refused('zipFiles'), ZipFile: refused('open', 'openSync') };
}

function environmentData(): object {
  const data = new Map<unknown, unknown>();
  return {
    getEnvironmentData: (key: unknown) => data.get(key),
    setEnvironmentData: (key: unknown, value: unknown) => void data.set(key, value),
  };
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

/** Returns members of `node:os` with constant values, so that a run does not depend on the machine. */
function osOf({ hostname, address, files }: ContainerParts): object {
  const card = (ip: string, internal: boolean): object[] => [
    { address: ip, netmask: '255.255.255.0', family: 'IPv4', mac: '00:00:00:00:00:00', internal, cidr: `${ip}/24` },
  ];
  return {
    hostname: () => hostname,
    homedir: () => process.env['HOME'],
    tmpdir: () => process.env['TMPDIR'] ?? '/tmp',
    userInfo: files.user.userInfo,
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
