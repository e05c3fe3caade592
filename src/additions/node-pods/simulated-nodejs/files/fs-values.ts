/**
 * Parses the arguments, and builds the results and errors, of the `node:fs` that the program of a pod gets in a
 * simulation.
 */
import fs, { type BigIntStats, type Dirent, type Stats } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { getSystemErrorMap, inspect, types } from 'node:util';
import { errorNumber } from '../../../../platform/nodejs/sockets/socket-handles.ts';
import { type Inode, linkCountOf } from '../../../../runtime/sim/disk/inode.ts';

export type Mode = number | string;
export type Time = Date | number | string;

export interface FsOptions {
  readonly encoding?: BufferEncoding | 'buffer' | null;
  readonly flag?: string | number;
  readonly mode?: Mode;
  readonly flush?: boolean;
  readonly force?: boolean;
  readonly bigint?: boolean;
  readonly recursive?: boolean;
  readonly withFileTypes?: boolean;
  readonly throwIfNoEntry?: boolean;
  readonly signal?: AbortSignal;
}

const { S_IFREG, S_IFDIR, S_IFLNK } = fs.constants;
const typeBits = { file: S_IFREG, folder: S_IFDIR, link: S_IFLNK };
const entryTypes = { file: 1, folder: 2, link: 3 };
const timeNames = ['atime', 'mtime', 'ctime', 'birthtime'] as const;
/** The getters of `Stats` for these instants need fields that only Node.js can set. */
const statsPrototype: Stats = Object.create(
  fs.Stats.prototype,
  Object.fromEntries(timeNames.map((time) => [`${time}Instant`, { get: instantGetter(time) }])),
);
let descriptions: ReturnType<typeof getSystemErrorMap> | undefined;

export function optionsOf(given: unknown): FsOptions {
  return typeof given === 'string' ? { encoding: given as BufferEncoding } : ((given ?? {}) as FsOptions);
}

/** Returns null for all that Node.js does not accept as a path. */
export function validPath(given: unknown): string | null {
  try {
    const path =
      typeof given === 'string'
        ? given
        : types.isUint8Array(given)
          ? String(bytesOf(given))
          : fileURLToPath(given as URL);
    return path.includes('\0') ? null : path;
  } catch {
    return null;
  }
}

export function pathOf(given: unknown): string {
  const path = validPath(given);
  if (path === null) throw invalidArgument('path', 'Buffer or URL', given);
  return path;
}

export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted !== true) return;
  const error = new Error('The operation was aborted', { cause: signal.reason });
  throw Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}

export function bytesOf(data: unknown, encoding?: unknown): Buffer {
  if (typeof data === 'string') return Buffer.from(data, (encoding ?? 'utf8') as BufferEncoding);
  if (!ArrayBuffer.isView(data)) throw invalidArgument('data', 'Buffer, TypedArray, or DataView', data);
  return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
}

/** Returns a name or a path in the encoding that the options of a call ask for. */
export function encoded(name: string, options: unknown): string | Buffer {
  const { encoding } = optionsOf(options);
  if (!encoding) return name;
  return encoding === 'buffer' ? Buffer.from(name) : Buffer.from(name).toString(encoding);
}

export function modeOf(mode: Mode): number {
  return (typeof mode === 'string' ? Number.parseInt(mode, 8) : mode) & 0o7777;
}

/** A negative number stands for the current time. */
export function secondsOf(time: Time): number {
  const seconds: number = Reflect.get(fs, '_toUnixTimestamp')(time);
  return typeof time === 'number' && time < 0 ? Date.now() / 1_000 : seconds;
}

export function millisecondsOf(time: Time): number {
  return typeof time === 'object' ? time.getTime() : secondsOf(time) * 1_000;
}

/** Returns the part of a buffer and the position that `read` or `write` gets, as arguments or as options. */
export function rangeOf(buffer: unknown, rest: readonly unknown[]): readonly [Buffer, number | null] {
  const [first] = rest as [Record<string, unknown> | number | null];
  const [offset, length, position] =
    typeof first === 'object' && first !== null ? [first['offset'], first['length'], first['position']] : rest;
  return [
    bytesOf(buffer)
      .subarray(Number(offset ?? 0))
      .subarray(0, Number(length ?? Infinity)),
    positionOf(position),
  ];
}

export function positionOf(given: unknown): number | null {
  return (typeof given === 'number' || typeof given === 'bigint') && given >= 0 ? Number(given) : null;
}

export function statsOf(node: Inode, { bigint }: FsOptions): Stats {
  const size = node.type === 'folder' ? 4_096 : node.type === 'file' ? node.size : node.target.length;
  const mode = typeBits[node.type] | node.mode;
  const numbers = {
    dev: node.device.number,
    mode,
    nlink: linkCountOf(node),
    uid: node.uid,
    gid: node.gid,
    rdev: 0,
    blksize: 4_096,
    ino: node.number,
    size,
    blocks: Math.ceil(size / 512),
  };
  const stats: Record<string, unknown> = {};
  const convert = (value: number): unknown => (bigint ? BigInt(Math.floor(value)) : value);
  for (const [name, value] of Object.entries(numbers)) stats[name] = convert(value);
  const times = {
    atime: node.accessedAtMs,
    mtime: node.modifiedAtMs,
    ctime: node.changedAtMs,
    birthtime: node.createdAtMs,
  };
  for (const [time, atMs] of Object.entries(times)) {
    Object.assign(stats, { [time]: new Date(atMs), [`${time}Ms`]: convert(atMs) });
    if (bigint) stats[`${time}Ns`] = nanosecondsOf(atMs);
  }
  // The methods compute with numbers.
  const methods = Object.assign(Object.create(statsPrototype), { mode });
  for (const name in methods) if (name.startsWith('is')) methods[name] = methods[name].bind(methods);
  return Object.setPrototypeOf(stats, methods);
}

/** What `watchFile` reports for a file that does not exist. */
export function absentStats(): Stats {
  const stats = Object.create(statsPrototype);
  for (const name of ['dev', 'mode', 'nlink', 'uid', 'gid', 'rdev', 'blksize', 'ino', 'size', 'blocks'])
    stats[name] = 0;
  for (const time of timeNames) Object.assign(stats, { [`${time}Ms`]: 0, [time]: new Date(0) });
  return stats;
}

export function entryOf(name: string | Buffer, { type }: Inode, parent: string): Dirent {
  return Reflect.construct(fs.Dirent, [name, entryTypes[type], parent]);
}

export function fsError(code: string, syscall: string, paths: readonly string[]): Error {
  descriptions ??= getSystemErrorMap();
  const errno = errorNumber(code);
  const [path, dest] = paths;
  const message = `${code}: ${descriptions.get(errno)?.[1]}, ${syscall} ${paths.map((each) => `'${each}'`).join(' -> ')}`;
  return Object.assign(new Error(message.trimEnd()), { errno, code, syscall }, path && { path }, dest && { dest });
}

/** The error of `rm` without `recursive`. */
export function directoryError(path: string): Error {
  const error = new Error(`Path is a directory: rm returned EISDIR (is a directory) ${path}`);
  return Object.assign(error, { name: 'SystemError', code: 'ERR_FS_EISDIR', syscall: 'rm', path });
}

function instantGetter(time: (typeof timeNames)[number]): (this: Stats | BigIntStats) => Temporal.Instant {
  return function () {
    return new Temporal.Instant('atimeNs' in this ? this[`${time}Ns`] : nanosecondsOf(this[`${time}Ms`]));
  };
}

function nanosecondsOf(atMs: number): bigint {
  return BigInt(Math.floor(atMs * 1_000)) * 1_000n;
}

function invalidArgument(name: string, classes: string, given: unknown): TypeError {
  const message = `The "${name}" argument must be of type string or an instance of ${classes}. Received ${inspect(given)}`;
  return Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_TYPE' });
}
