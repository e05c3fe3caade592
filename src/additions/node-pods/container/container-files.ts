/**
 * Implements `container.fs`, the file API for the program of a `worker` container on a thread. It takes paths of the
 * container, and can reach only the container's root and its mounts.
 */

import type { Dirent, Stats } from 'node:fs';
import { existsSync } from 'node:fs';
import * as files from 'node:fs/promises';
import { nameInContainer } from '../../../platform/system/file-names.ts';
import { fileErrors } from '../../shell/interpreter/files.ts';
import type { ContainerPaths, ResolvedPath } from './container-paths.ts';
import { mustHaveLinks } from './container-paths.ts';

export const tmpfsType = 0x01021994;

export class ContainerFiles {
  readonly #paths: ContainerPaths;
  /** The folder for relative paths. */
  readonly #folder: string;

  constructor(paths: ContainerPaths, folder: string) {
    this.#paths = paths;
    this.#folder = folder;
  }

  /** Returns the same files with another folder for relative paths. */
  at(folder: string): ContainerFiles {
    return new ContainerFiles(this.#paths, this.absolute(folder));
  }

  get folder(): string {
    return this.#folder;
  }

  /** Returns an absolute path in the container, without symbolic links. */
  absolute(path: string): string {
    return this.#paths.find(this.#folder, path).path.text;
  }

  readFile(path: string): Promise<Uint8Array> {
    return reported(path, files.readFile(this.#read(path)));
  }

  readText(path: string): Promise<string> {
    return reported(path, files.readFile(this.#read(path), 'utf8'));
  }

  async writeFile(path: string, content: string | Uint8Array): Promise<void> {
    await reported(path, files.writeFile(this.#write(path), content));
  }

  async appendFile(path: string, content: string | Uint8Array): Promise<void> {
    await reported(path, files.appendFile(this.#write(path), content));
  }

  /** Opens a file: `r` to read, `w` to write a new file, `a` to append. The caller has to close it. */
  open(path: string, flags: 'r' | 'w' | 'a'): Promise<files.FileHandle> {
    return reported(path, files.open(flags === 'r' ? this.#read(path) : this.#write(path), flags));
  }

  async readdir(path: string): Promise<readonly string[]> {
    return (await reported(path, files.readdir(this.#read(path)))).map(nameInContainer);
  }

  async entries(path: string): Promise<readonly Dirent[]> {
    const entries = await reported(path, files.readdir(this.#read(path), { withFileTypes: true }));
    return entries.map((entry) => Object.assign(entry, { name: nameInContainer(entry.name) }));
  }

  stat(path: string): Promise<Stats> {
    return reported(path, files.stat(this.#read(path)));
  }

  /** Returns the type of the file system as a number, as statfs does. */
  async fileSystemType(path: string): Promise<number> {
    const { host, isInMemory } = this.#paths.find(this.#folder, path);
    const { type } = await reported(path, files.statfs(host));
    return isInMemory ? tmpfsType : type;
  }

  lstat(path: string): Promise<Stats> {
    return reported(path, files.lstat(this.#paths.find(this.#folder, path, false).host));
  }

  exists(path: string): boolean {
    try {
      return existsSync(this.#read(path));
    } catch {
      return false;
    }
  }

  async mkdir(path: string, options: { readonly recursive?: boolean } = {}): Promise<void> {
    await reported(path, files.mkdir(this.#write(path), { recursive: options.recursive === true }));
  }

  async remove(path: string, options: { readonly recursive?: boolean; readonly force?: boolean } = {}): Promise<void> {
    const resolved = this.#writable(path, this.#paths.find(this.#folder, path, false));
    const { recursive = false, force = false } = options;
    await reported(path, files.rm(resolved.host, { recursive, force }));
  }

  async removeFolder(path: string): Promise<void> {
    await reported(path, files.rmdir(this.#write(path)));
  }

  async rename(from: string, to: string): Promise<void> {
    const source = this.#writable(from, this.#paths.find(this.#folder, from, false));
    const target = this.#writable(to, this.#paths.find(this.#folder, to, false));
    try {
      await files.rename(source.host, target.host);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw inContainer(from, error);
      await files.cp(source.host, target.host, { recursive: true });
      await files.rm(source.host, { recursive: true });
    }
  }

  async copy(from: string, to: string): Promise<void> {
    await reported(from, files.cp(this.#read(from), this.#write(to), { recursive: true, verbatimSymlinks: true }));
  }

  async symlink(target: string, path: string): Promise<void> {
    const resolved = this.#writable(path, this.#paths.find(this.#folder, path, false));
    mustHaveLinks();
    await reported(path, files.symlink(target, resolved.host));
  }

  readlink(path: string): Promise<string> {
    return reported(path, files.readlink(this.#paths.find(this.#folder, path, false).host));
  }

  async chmod(path: string, mode: number): Promise<void> {
    await reported(path, files.chmod(this.#write(path), mode));
  }

  async touch(path: string): Promise<void> {
    const host = this.#write(path);
    const file = await reported(path, files.open(host, 'a'));
    const now = Date.now() / 1_000;
    await file.utimes(now, now);
    await file.close();
  }

  #read(path: string): string {
    return this.#paths.find(this.#folder, path).host;
  }

  #write(path: string): string {
    return this.#writable(path, this.#paths.find(this.#folder, path)).host;
  }

  #writable(path: string, resolved: ResolvedPath): ResolvedPath {
    if (!resolved.isReadOnly) return resolved;
    throw Object.assign(new Error(`EROFS: read-only file system, '${path}'`), { code: 'EROFS' });
  }
}

/** Replaces the machine's paths in errors with those of the container. */
async function reported<T>(path: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw inContainer(path, error);
  }
}

const reasons: Readonly<Record<string, string>> = { ...fileErrors, ERR_FS_EISDIR: fileErrors.EISDIR };

function inContainer(path: string, error: unknown): Error {
  const { code = '', message } = error as NodeJS.ErrnoException;
  return Object.assign(new Error(`${path}: ${reasons[code] ?? message}`), { code, path });
}
