/** `node:fs` of one simulated process, in all its styles. No function of the real module is left in it. */
import fs from 'node:fs';
import { promisify } from 'node:util';
import type { Callback } from '../../../../platform/nodejs/scopes/timer-functions.ts';
import { globFunctions } from '../../nodejs/glob.ts';
import { notSimulated } from '../not-simulated.ts';
import { Errno } from './container-files.ts';
import { copyFunctions } from './copy.ts';
import { FileHandle, streamOptionsOf } from './file-handle.ts';
import { watchFunctions } from './file-watchers.ts';
import { FsCalls } from './fs-calls.ts';
import { checkArguments, pathCountOf, refuseCallback } from './fs-checks.ts';
import { bytesOf, fsError, optionsOf, pathOf, secondsOf, throwIfAborted, validPath } from './fs-values.ts';

type AsyncCall = (...args: unknown[]) => Promise<unknown>;
type NamedCall = (name: string, ...args: unknown[]) => Promise<unknown>;
type Name = keyof FsCalls;

export interface FsTiming {
  /** Resolves when a thread of libuv's pool takes up a call. */
  readonly wait: () => Promise<void>;
  /** Makes system calls on such a thread, and settles when they have returned. */
  readonly inPool: <Result>(run: () => Result) => Promise<Result>;
  /** Throws if the process has died, because its last synchronous code still runs. */
  readonly assertAlive: () => void;
}

const aliases: Readonly<Record<string, Name>> = {
  fstat: 'stat',
  ftruncate: 'truncate',
  fchmod: 'chmod',
  fchown: 'chown',
  futimes: 'utimes',
};
const names = [...Object.getOwnPropertyNames(FsCalls.prototype).slice(1), ...Object.keys(aliases)];
const syscalls: Readonly<Record<string, string>> = {
  readFile: 'open',
  writeFile: 'open',
  appendFile: 'open',
  truncate: 'open',
  copyFile: 'copyfile',
  readdir: 'scandir',
  rm: 'lstat',
};
/** What `writeFile` writes at once. */
const stepBytes = 512 * 1024;
/** The calls that pass on their buffer, with the names of both results. */
const transfers: Readonly<Record<string, readonly [string, string]>> = {
  read: ['bytesRead', 'buffer'],
  readv: ['bytesRead', 'buffers'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
};

export function fsModule(calls: FsCalls, timing: FsTiming): typeof fs {
  const module = refusing(fs);
  const promises = refusing(fs.promises);
  const beforeRemoval = new Set<(path: string) => void>();
  const later: Record<string, AsyncCall> = {};
  const step = (name: string, ...args: unknown[]): Promise<unknown> => (later[name] as AsyncCall)(...args);
  const start = (name: string, args: readonly unknown[]): Promise<unknown> => step(name, ...checked(name, args));
  const promised = async (name: string, ...args: unknown[]): Promise<unknown> => start(name, inPromiseForm(name, args));
  for (const name of names) {
    const now = notifyingWatchers(name, beforeRemoval, synchronous(calls, name, timing));
    later[name] = /^(write|append)File$/.test(name) ? writingInSteps(step, name) : asynchronous(now, name, timing);
    module[`${name}Sync`] = (...args: unknown[]): unknown => {
      checkArguments(name, args);
      return now(...args);
    };
    module[name] = withCallback(name, (...args) => start(name, args));
    if (name in promises) promises[name] = (...args: unknown[]) => promised(name, ...args);
  }
  const own = module as unknown as typeof fs;
  for (const realpath of [own.realpath, own.realpathSync]) Object.assign(realpath, { native: realpath });
  promises['open'] = async (...args: unknown[]) => new FileHandle((await start('open', args)) as number, promised, own);
  const { cp, cpSync } = copyFunctions(own, timing.wait);
  Object.assign(module, { cp: withCallback('cp', cp), cpSync, _toUnixTimestamp: secondsOf });
  promises['cp'] = async (...args: unknown[]) => cp(...args);
  const { glob, globSync, iterate } = globFunctions(own, timing.wait);
  Object.assign(module, { glob: withCallback('glob', glob as AsyncCall), globSync });
  promises['glob'] = iterate;
  return Object.assign(own, { promises }, existence(calls), streamsOf(own), watchFunctions(own, beforeRemoval));
}

function existence(calls: FsCalls): object {
  const existsSync = (path: unknown): boolean =>
    validPath(path) !== null && calls.stat(path, { throwIfNoEntry: false }) !== undefined;
  const exists = (path: unknown, callback: Callback): void => {
    if (typeof callback !== 'function') refuseCallback('exists', [path, callback]);
    setImmediate(() => callback(existsSync(path)));
  };
  return {
    existsSync,
    exists: Object.assign(exists, { [promisify.custom]: async (path: unknown) => existsSync(path) }),
  };
}

/** Only promises take a `FileHandle` and an iterable, and can leave out the length of a read. */
function inPromiseForm(name: string, [target, ...args]: readonly unknown[]): readonly unknown[] {
  const [data, offset, length, position] = args;
  if (name === 'read' && ArrayBuffer.isView(data) && (typeof offset !== 'object' || offset === null))
    return [target, data, { offset: offset ?? 0, length: length ?? undefined, position }];
  const isStream =
    /^(write|append)File$/.test(name) &&
    data instanceof Object &&
    !ArrayBuffer.isView(data) &&
    (Symbol.asyncIterator in data || Symbol.iterator in data);
  if (isStream) args[0] = new Chunks(data as Iterable<unknown>);
  return [target instanceof FileHandle ? target.fd : target, ...args];
}

class Chunks {
  readonly all: Iterable<unknown> | AsyncIterable<unknown>;

  constructor(all: Chunks['all']) {
    this.all = all;
  }
}

/** Returns the arguments of an asynchronous call, as the synchronous one takes them. */
function checked(name: string, given: readonly unknown[]): readonly unknown[] {
  const args = [...given];
  if (name === 'read' && args.length <= 2 && !ArrayBuffer.isView(args[1]))
    args.splice(1, 0, (args[1] as { readonly buffer?: Buffer } | undefined)?.buffer ?? Buffer.alloc(16_384));
  checkArguments(name, args[1] instanceof Chunks ? args.with(1, '') : args);
  return args;
}

/** Returns the constants and classes of a module, with functions that throw. */
function refusing(real: object): Record<string, unknown> {
  const members = Object.entries(real).map(([name, member]) => {
    const refuse = (): never => {
      throw notSimulated(`fs.${name}`);
    };
    return [name, typeof member === 'function' && !/^(Stats|Dirent|Dir)$/.test(name) ? refuse : member];
  });
  return Object.fromEntries(members);
}

function synchronous(calls: FsCalls, name: string, { assertAlive }: FsTiming): Callback {
  const method = calls[aliases[name] ?? (name as Name)] as Callback;
  return (target, ...args) => {
    assertAlive();
    try {
      return method.call(calls, target, ...args);
    } catch (error) {
      if (!(error instanceof Errno)) throw error;
      throw fsError(
        error.message,
        syscalls[name] ?? name,
        [target, ...args].slice(0, pathCountOf(name)).flatMap((each) => validPath(each) ?? []),
      );
    }
  };
}

function notifyingWatchers(name: string, listeners: ReadonlySet<(path: string) => void>, call: Callback): Callback {
  if (!/^(unlink|rename|rmdir|rm)$/.test(name)) return call;
  return (path, ...args) => {
    for (const listener of listeners) listener(pathOf(path));
    return call(path, ...args);
  };
}

/** A call waits for a thread, so a kill before that leaves nothing of it. */
function asynchronous(now: Callback, name: string, { wait, inPool }: FsTiming): AsyncCall {
  return async (target, ...args) => {
    // A logger leaves this write to libuv, which has done it by the time the process exits.
    const isLog = name === 'write' && (target === 1 || target === 2);
    // A sync need not cover what is written after it was asked for.
    const beginsAtOnce = isLog || name.endsWith('sync');
    if (!beginsAtOnce) await wait();
    if (name === 'readFile') throwIfAborted(optionsOf(args[0]).signal);
    const result = await inPool(() => now(target, ...args));
    if (beginsAtOnce) await wait();
    const [count, buffer = ''] = transfers[name] ?? [];
    return count === undefined ? result : { [count]: result, [buffer]: args[0] };
  };
}

/** As in Node.js, the file is empty between its opening and the write. */
function writingInSteps(call: NamedCall, name: string): AsyncCall {
  return async (target, data, given) => {
    const { encoding, flag = name[0], mode, flush, signal } = optionsOf(given);
    const chunks = data instanceof Chunks ? data.all : [bytesOf(data, encoding)];
    throwIfAborted(signal);
    const descriptor = typeof target === 'number' ? target : await call('open', target, flag, mode);
    try {
      for await (const chunk of chunks) await writeAll(call, descriptor, bytesOf(chunk, encoding), signal);
      if (flush) await call('fsync', descriptor);
    } finally {
      if (descriptor !== target) await call('close', descriptor);
    }
  };
}

async function writeAll(call: NamedCall, descriptor: unknown, bytes: Buffer, signal?: AbortSignal): Promise<void> {
  throwIfAborted(signal);
  const { bytesWritten } = (await call('write', descriptor, bytes.subarray(0, stepBytes))) as {
    readonly bytesWritten: number;
  };
  if (bytesWritten < bytes.length) await writeAll(call, descriptor, bytes.subarray(bytesWritten), signal);
}

/** `start` throws at once for invalid arguments. */
function withCallback(name: string, start: AsyncCall): Callback {
  const resultsOf = (result: unknown): unknown[] =>
    name in transfers ? Object.values(result as object) : result === undefined ? [] : [result];
  const call: Callback = (...args) => {
    const index = args.findLastIndex((each) => typeof each === 'function');
    const isOptional = name === 'close' && args[1] === undefined;
    if (index < 1 && !isOptional) refuseCallback(name, args);
    const [callback = throwIfFailed] = (index < 1 ? [] : args.splice(index)) as Callback[];
    // An error in the callback belongs to the program, not to this promise.
    start(...args).then(
      (result) => process.nextTick(callback, null, ...resultsOf(result)),
      (error: unknown) => process.nextTick(callback, error),
    );
  };
  return Object.assign(call, { [promisify.custom]: async (...args: unknown[]) => start(...args) });
}

function throwIfFailed(error: unknown): void {
  if (error !== null) throw error;
}

/** The real streams take the functions that they call as an option. */
function streamsOf(own: typeof fs): object {
  const withOwnCalls = (Stream: typeof fs.ReadStream | typeof fs.WriteStream): Callback => {
    const argumentsOf = ([path, given]: unknown[]): unknown[] => {
      // Node.js throws its own error for anything else.
      if (!/^(string|object|function|undefined)$/.test(typeof given)) return [path, given];
      const options: { fd?: unknown } = { fs: own, ...(optionsOf(given) as object) } as object;
      return [path, options.fd instanceof FileHandle ? { ...options, ...streamOptionsOf(options.fd) } : options];
    };
    return new Proxy(Stream as unknown as Callback, {
      apply: (real, self, args) => real.apply(self, argumentsOf(args)),
      construct: (real, args, type) => Reflect.construct(real, argumentsOf(args), type),
    });
  };
  const ReadStream = withOwnCalls(fs.ReadStream);
  const WriteStream = withOwnCalls(fs.WriteStream);
  return { ReadStream, WriteStream, createReadStream: ReadStream, createWriteStream: WriteStream };
}
