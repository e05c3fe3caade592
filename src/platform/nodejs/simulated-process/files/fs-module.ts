/** `node:fs` of one simulated container, in all its styles. No function of the real module is left in it. */
import fs from 'node:fs';
import { promisify } from 'node:util';
import type { Callback } from '../../scopes/timer-functions.ts';
import { notSimulated } from '../not-simulated.ts';
import { Errno } from './container-files.ts';
import { copyFunctions } from './copy.ts';
import { FileHandle } from './file-handle.ts';
import { watchFunctions } from './file-watchers.ts';
import { FsCalls } from './fs-calls.ts';
import { bytesOf, fsError, isPath, optionsOf, pathOf } from './fs-values.ts';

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
  const later: Record<string, AsyncCall> = {};
  const call = (name: string, ...args: unknown[]): Promise<unknown> => (later[name] as AsyncCall)(...args);
  for (const name of names) {
    const now = synchronous(calls, name, timing);
    later[name] = /^(write|append)File$/.test(name) ? writingInSteps(call, name) : asynchronous(now, name, timing);
    module[`${name}Sync`] = now;
    module[name] = withCallback(later[name], name);
    if (name in promises) promises[name] = later[name];
  }
  const own = module as unknown as typeof fs;
  for (const realpath of [own.realpath, own.realpathSync]) Object.assign(realpath, { native: realpath });
  promises['open'] = async (...args: unknown[]) => new FileHandle((await call('open', ...args)) as number, call, own);
  const { cp, cpSync } = copyFunctions(own, timing.wait);
  Object.assign(module, { cp: withCallback(cp, 'cp'), cpSync });
  promises['cp'] = cp;
  const existsSync = (path: unknown): boolean =>
    isPath(path) && calls.stat(path, { throwIfNoEntry: false }) !== undefined;
  const exists = (path: unknown, callback: Callback): unknown => setImmediate(() => callback(existsSync(path)));
  Object.assign(exists, { [promisify.custom]: async (path: unknown) => existsSync(path) });
  return Object.assign(own, { promises, existsSync, exists }, streamsOf(own), watchFunctions(own));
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
  const pathCount = /^(rename|link|symlink|copyFile)$/.test(name) ? 2 : 1;
  return (target, ...args) => {
    assertAlive();
    try {
      return method.call(calls, target instanceof FileHandle ? target.fd : target, ...args);
    } catch (error) {
      if (!(error instanceof Errno)) throw error;
      throw fsError(
        error.message,
        syscalls[name] ?? name,
        [target, ...args].slice(0, pathCount).filter(isPath).map(pathOf),
      );
    }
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
    if (name === 'readFile') optionsOf(args[0]).signal?.throwIfAborted();
    if (name === 'read' && !ArrayBuffer.isView(args[0]))
      args.unshift((args[0] as { readonly buffer?: Buffer } | undefined)?.buffer ?? Buffer.alloc(16_384));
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
    const isStream =
      data instanceof Object && !ArrayBuffer.isView(data) && (Symbol.asyncIterator in data || Symbol.iterator in data);
    const chunks = isStream ? (data as AsyncIterable<unknown>) : [bytesOf(data, encoding)];
    signal?.throwIfAborted();
    const descriptor = isPath(target) ? await call('open', target, flag, mode) : target;
    try {
      for await (const chunk of chunks) await writeAll(call, descriptor, bytesOf(chunk, encoding));
      if (flush) await call('fsync', descriptor);
    } finally {
      if (descriptor !== target) await call('close', descriptor);
    }
  };
}

async function writeAll(call: NamedCall, descriptor: unknown, bytes: Buffer): Promise<void> {
  const { bytesWritten } = (await call('write', descriptor, bytes)) as { readonly bytesWritten: number };
  if (bytesWritten < bytes.length) await writeAll(call, descriptor, bytes.subarray(bytesWritten));
}

function withCallback(later: AsyncCall, name: string): Callback {
  const resultsOf = (result: unknown): unknown[] =>
    name in transfers ? Object.values(result as object) : result === undefined ? [] : [result];
  const call: Callback = (...args) => {
    const callback = (typeof args.at(-1) === 'function' ? args.pop() : () => {}) as Callback;
    // An error in the callback belongs to the program, not to this promise.
    later(...args).then(
      (result) => process.nextTick(callback, null, ...resultsOf(result)),
      (error: unknown) => process.nextTick(callback, error),
    );
  };
  return Object.assign(call, { [promisify.custom]: later });
}

/** The real streams take the functions that they call as an option. */
function streamsOf(own: typeof fs): object {
  const withOwnCalls = (Stream: typeof fs.ReadStream | typeof fs.WriteStream): Callback => {
    const argumentsOf = ([path, given]: unknown[]): unknown[] => {
      const options: { fd?: unknown } = { fs: own, ...(optionsOf(given) as object) } as object;
      if (options.fd instanceof FileHandle) options.fd = options.fd.fd;
      return [path, options];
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
