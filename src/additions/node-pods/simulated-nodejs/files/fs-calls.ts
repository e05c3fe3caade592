/**
 * Implements each function of `node:fs` for the program of a pod in a simulation, in its synchronous form only. The
 * forms with callbacks and with promises are derived from these.
 */
import { constants, type Dirent, type Stats } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Attributes } from '../../../../runtime/sim/disk/inode.ts';
import { type ContainerFiles, Errno, type Found } from './container-files.ts';
import type { Descriptors } from './descriptors.ts';
import { Directory } from './directory.ts';
import {
  bytesOf,
  directoryError,
  encoded,
  entryOf,
  type Mode,
  millisecondsOf,
  modeOf,
  optionsOf,
  pathOf,
  positionOf,
  rangeOf,
  statsOf,
  type Time,
} from './fs-values.ts';

/** A method throws `Errno`, which the caller turns into the error of Node.js. A `target` is a path or a descriptor. */
export class FsCalls {
  readonly #files: ContainerFiles;
  readonly #open: Descriptors;

  constructor(files: ContainerFiles, descriptors: Descriptors) {
    this.#files = files;
    this.#open = descriptors;
  }

  open(path: unknown, flags?: string | number | null, mode?: Mode | null): number {
    return this.#open.open(pathOf(path), flags ?? 'r', modeOf(mode ?? 0o666));
  }

  close(descriptor: number): void {
    this.#open.close(descriptor);
  }

  read(descriptor: number, buffer: unknown, ...rest: unknown[]): number {
    const [into, position] = rangeOf(buffer, rest);
    const bytes = this.#open.read(descriptor, into.length, position);
    into.set(bytes);
    return bytes.length;
  }

  readv(descriptor: number, buffers: readonly unknown[], given?: unknown): number {
    const at = positionOf(given);
    return buffers.reduce<number>(
      (sum, each) => sum + this.read(descriptor, each, { position: at === null ? null : at + sum }),
      0,
    );
  }

  write(descriptor: number, data: unknown, ...rest: unknown[]): number {
    if (typeof data === 'string') return this.#open.write(descriptor, bytesOf(data, rest[1]), positionOf(rest[0]));
    return this.#open.write(descriptor, ...rangeOf(data, rest));
  }

  writev(descriptor: number, buffers: readonly unknown[], position?: unknown): number {
    return this.#open.write(descriptor, Buffer.concat(buffers.map((each) => bytesOf(each))), positionOf(position));
  }

  fsync(descriptor: number): void {
    this.#open.sync(descriptor);
  }

  fdatasync(descriptor: number): void {
    this.#open.sync(descriptor, { isDataOnly: true });
  }

  truncate(target: unknown, size = 0): void {
    this.#using(target, 'r+', (descriptor) => this.#open.truncate(descriptor, size));
  }

  readFile(target: unknown, given?: unknown): Buffer | string {
    const { encoding, flag = 'r' } = optionsOf(given);
    const bytes = this.#using(target, flag, (descriptor) => Buffer.from(this.#open.read(descriptor, Infinity, null)));
    return encoding && encoding !== 'buffer' ? bytes.toString(encoding) : bytes;
  }

  writeFile(target: unknown, data: unknown, given?: unknown): void {
    const { encoding, flag = 'w', mode, flush } = optionsOf(given);
    const bytes = bytesOf(data, encoding);
    const write = (descriptor: number): void => {
      let written = 0;
      do written += this.#open.write(descriptor, bytes.subarray(written), null);
      while (written < bytes.length);
      if (flush) this.fsync(descriptor);
    };
    this.#using(target, flag, write, mode);
  }

  appendFile(target: unknown, data: unknown, given?: unknown): void {
    this.writeFile(target, data, { flag: 'a', ...optionsOf(given) });
  }

  copyFile(from: unknown, to: unknown, mode = 0): void {
    const flag = mode & constants.COPYFILE_EXCL ? 'wx' : 'w';
    this.writeFile(to, this.readFile(from), { flag, mode: this.#find(from).node.mode });
  }

  stat(target: unknown, given?: unknown): Stats | undefined {
    return this.#stats(target, given, true);
  }

  lstat(path: unknown, given?: unknown): Stats | undefined {
    return this.#stats(path, given, false);
  }

  access(path: unknown, mode = 0): void {
    const found = this.#find(path);
    if (mode & constants.W_OK) this.#files.writable(found, 'write');
  }

  chmod(target: unknown, mode: Mode): void {
    this.#change(target, { mode: modeOf(mode) });
  }

  /** An ID of -1 stays as it is. */
  chown(target: unknown, uid: number, gid: number): void {
    this.#change(target, { ...(uid !== -1 && { uid }), ...(gid !== -1 && { gid }) });
  }

  lchown(path: unknown, uid: number, gid: number): void {
    this.#change(path, { ...(uid !== -1 && { uid }), ...(gid !== -1 && { gid }) }, false);
  }

  utimes(target: unknown, accessed: Time, modified: Time): void {
    this.#change(target, { accessedAtMs: millisecondsOf(accessed), modifiedAtMs: millisecondsOf(modified) });
  }

  lutimes(path: unknown, accessed: Time, modified: Time): void {
    this.#change(path, { accessedAtMs: millisecondsOf(accessed), modifiedAtMs: millisecondsOf(modified) }, false);
  }

  /** With `recursive`, returns the first folder that it has created. */
  mkdir(given: unknown, options?: unknown): string | undefined {
    const path = pathOf(given);
    const { recursive, mode = typeof options === 'number' || typeof options === 'string' ? options : 0o777 } =
      optionsOf(options);
    const first = recursive && !this.#exists(dirname(path)) ? this.mkdir(dirname(path), options) : undefined;
    const located = this.#files.locate(path);
    if (recursive && located.node?.type === 'folder') return first;
    this.#files.createFolder(located, modeOf(mode) & ~this.#files.umask);
    return recursive ? (first ?? path) : undefined;
  }

  mkdtemp(prefix: unknown, options?: unknown): string | Buffer {
    const path = pathOf(prefix) + crypto.randomUUID().slice(0, 6);
    this.mkdir(path, 0o700);
    return encoded(path, options);
  }

  readdir(given: unknown, options?: unknown): readonly (string | Buffer | Dirent)[] {
    const { recursive, withFileTypes } = optionsOf(options);
    const found: (string | Buffer | Dirent)[] = [];
    const folders = [''];
    for (const inner of folders) {
      const path = inner === '' ? pathOf(given) : join(pathOf(given), inner);
      const { node } = this.#find(path);
      if (node.type !== 'folder') throw new Errno('ENOTDIR');
      for (const [name, child] of [...node.children].sort(([one], [other]) => (one < other ? -1 : 1))) {
        found.push(withFileTypes ? entryOf(encoded(name, options), child, path) : encoded(join(inner, name), options));
        if (recursive && child.type === 'folder') folders.push(join(inner, name));
      }
    }
    return found;
  }

  opendir(path: unknown, given?: unknown): object {
    const options = optionsOf(given);
    return new Directory(pathOf(path), options, this.readdir(path, { ...options, withFileTypes: true }) as Dirent[]);
  }

  rename(from: unknown, to: unknown): void {
    this.#files.rename(this.#find(from, false), this.#files.locate(pathOf(to), false));
  }

  unlink(path: unknown): void {
    this.#files.remove(this.#find(path, false), false);
  }

  rmdir(path: unknown, options?: unknown): void {
    if (optionsOf(options).recursive && this.#find(path, false).node.type === 'folder') this.rm(path, options);
    else this.#files.remove(this.#find(path, false), true);
  }

  rm(path: unknown, options?: unknown): void {
    const { force, recursive } = optionsOf(options);
    if (force && !this.#exists(path, false)) return;
    const { node } = this.#find(path, false);
    if (node.type !== 'folder') return this.unlink(path);
    if (!recursive) throw directoryError(pathOf(path));
    for (const name of node.children.keys()) this.rm(join(pathOf(path), name), options);
    this.rmdir(path);
  }

  link(from: unknown, to: unknown): void {
    const { node } = this.#find(from, false);
    if (node.type === 'folder') throw new Errno('EPERM');
    this.#files.add(this.#files.locate(pathOf(to), false), node);
  }

  symlink(target: unknown, path: unknown): void {
    const at = this.#files.locate(pathOf(path), false);
    this.#files.add(at, at.folder.device.newLink(this.#files.calls.wallMs(), pathOf(target)));
  }

  readlink(path: unknown, options?: unknown): string | Buffer {
    const { node } = this.#find(path, false);
    if (node.type !== 'link') throw new Errno('EINVAL');
    return encoded(node.target, options);
  }

  realpath(path: unknown, options?: unknown): string | Buffer {
    return encoded(this.#find(path).path, options);
  }

  #find(target: unknown, follows = true): Found {
    return typeof target === 'number' ? this.#open.at(target) : this.#files.find(pathOf(target), follows);
  }

  #exists(path: unknown, follows = true): boolean {
    try {
      this.#find(path, follows);
      return true;
    } catch (error) {
      if (error instanceof Errno) return false;
      throw error;
    }
  }

  #change(target: unknown, attributes: Partial<Attributes>, follows = true): void {
    const found = this.#find(target, follows);
    this.#files.writable(found, 'modifiedAtMs' in attributes ? 'write' : 'attributes');
    this.#files.calls.setAttributes(found, attributes);
  }

  #stats(target: unknown, given: unknown, follows: boolean): Stats | undefined {
    const options = optionsOf(given);
    if (options.throwIfNoEntry === false && !this.#exists(target, follows)) return undefined;
    return statsOf(this.#find(target, follows).node, options);
  }

  #using<Result>(target: unknown, flag: string | number, use: (descriptor: number) => Result, mode?: Mode): Result {
    if (typeof target === 'number') return use(target);
    const descriptor = this.open(target, flag, mode);
    try {
      return use(descriptor);
    } finally {
      this.close(descriptor);
    }
  }
}
