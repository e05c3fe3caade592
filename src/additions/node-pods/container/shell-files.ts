/**
 * The files of a container for the built-in shell. They are the same files that modules use as `container.fs`. The
 * calls are synchronous, because the shell has its own thread.
 */

import realFiles, { type Stats } from 'node:fs';
import { nameInContainer } from '../../../platform/system/file-names.ts';
import { permissionsOf } from '../../../platform/system/files.ts';
import {
  FileError,
  type FileErrorCode,
  type FileStats,
  type Files,
  fileErrors,
  type OpenFile,
} from '../../shell/interpreter/files.ts';
import type { Access, ContainerPaths, ResolvedPath } from './container-paths.ts';
import { mustHaveLinks } from './container-paths.ts';
import type { FileUse } from './container-user.ts';

export class ShellFiles implements Files {
  readonly #paths: Pick<ContainerPaths, 'find'>;
  readonly #fs: typeof realFiles;
  readonly folder: string;

  /** In simulation, `fs` is that of a simulated process. */
  constructor(paths: Pick<ContainerPaths, 'find'>, folder: string, fs = realFiles) {
    this.#fs = fs;
    this.#paths = paths;
    this.folder = folder;
  }

  at(folder: string): ShellFiles {
    return new ShellFiles(this.#paths, this.absolute(folder), this.#fs);
  }

  absolute(path: string): string {
    return this.#resolved(path).path.text;
  }

  open(path: string, flags: 'r' | 'w' | 'a'): OpenFile {
    const file = reported(path, () =>
      this.#fs.openSync(flags === 'r' ? this.#resolved(path).host : this.#writable(path), flags),
    );
    return {
      read: (bytesMax) => {
        const bytes = new Uint8Array(bytesMax);
        const count = reported(path, () => this.#fs.readSync(file, bytes));
        return count === 0 ? null : bytes.subarray(0, count);
      },
      write: (bytes) => {
        for (let at = 0; at < bytes.length;) at += reported(path, () => this.#fs.writeSync(file, bytes, at));
      },
      close: () => this.#fs.closeSync(file),
    };
  }

  names(path: string): readonly string[] {
    return reported(path, () => this.#fs.readdirSync(this.#resolved(path).host)).map(nameInContainer);
  }

  stat(path: string): FileStats {
    return statsOf(reported(path, () => this.#fs.statSync(this.#resolved(path).host)));
  }

  lstat(path: string): FileStats {
    return statsOf(reported(path, () => this.#fs.lstatSync(this.#resolved(path, false).host)));
  }

  mkdir(path: string, { recursive }: { readonly recursive: boolean }): void {
    // An existing folder is not created again, because its parent may be read-only.
    const isThere =
      recursive && this.#fs.statSync(this.#resolved(path).host, { throwIfNoEntry: false })?.isDirectory() === true;
    if (!isThere) reported(path, () => this.#fs.mkdirSync(this.#writable(path, 'create'), { recursive }));
  }

  remove(path: string, { recursive, force }: { readonly recursive: boolean; readonly force: boolean }): void {
    try {
      reported(path, () => this.#fs.rmSync(this.#writable(path, 'unlink'), { recursive, force }));
    } catch (error) {
      const isDenied = error instanceof FileError && error.code === 'EACCES';
      if (force && isDenied && !this.#fs.existsSync(this.#resolved(path, false).host)) return;
      // `rm -f` treats a path below a file as missing.
      if (!force || !(error instanceof FileError) || error.code !== 'ENOTDIR') throw error;
    }
  }

  removeFolder(path: string): void {
    reported(path, () => this.#fs.rmdirSync(this.#writable(path, 'unlink')));
  }

  rename(from: string, to: string): void {
    const source = this.#writable(from, 'unlink', 'moves');
    const target = this.#writable(to, 'unlink');
    reported(from, () => {
      try {
        this.#fs.renameSync(source, target);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
        this.#fs.cpSync(source, target, { recursive: true });
        this.#fs.rmSync(source, { recursive: true });
      }
    });
  }

  copy(from: string, to: string): void {
    const source = this.#resolved(from, true, 'walks').host;
    const target = this.#writable(to, 'write', 'moves');
    reported(from, () => this.#fs.cpSync(source, target, { recursive: true, verbatimSymlinks: true }));
  }

  symlink(target: string, path: string): void {
    reported(path, mustHaveLinks);
    reported(path, () => this.#fs.symlinkSync(target, this.#writable(path, 'create', 'writes', false)));
  }

  readlink(path: string): string {
    return reported(path, () => this.#fs.readlinkSync(this.#resolved(path, false).host));
  }

  chmod(path: string, mode: number): void {
    reported(path, () => this.#fs.chmodSync(this.#writable(path, 'attributes'), mode));
  }

  touch(path: string, modifiedAtMs = Date.now()): void {
    const host = this.#writable(path);
    reported(path, () => {
      if (!this.#fs.existsSync(host)) this.#fs.closeSync(this.#fs.openSync(host, 'a'));
      this.#fs.utimesSync(host, Date.now() / 1_000, modifiedAtMs / 1_000);
    });
  }

  #resolved(path: string, follow = true, access: Access = 'reads'): ResolvedPath {
    return reported(path, () => this.#paths.find(this.folder, path, follow, access));
  }

  #writable(path: string, use: FileUse = 'write', access: Access = 'writes', follow = use !== 'unlink'): string {
    const resolved = this.#resolved(path, follow, access);
    if (resolved.isReadOnly) throw new FileError(path, 'EROFS');
    const code = resolved.refusal?.(use);
    if (code) throw new FileError(path, code);
    return resolved.host;
  }
}

function statsOf(stats: Stats): FileStats {
  const type = stats.isDirectory() ? 'folder' : stats.isSymbolicLink() ? 'link' : 'file';
  return { type, size: stats.size, mode: permissionsOf(stats), modifiedAtMs: stats.mtimeMs, links: stats.nlink };
}

/** Replaces the machine's paths in errors with those of the container. */
function reported<Result>(path: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    if (error instanceof FileError) throw error;
    const { code = '' } = error as NodeJS.ErrnoException;
    const known = code === 'ERR_FS_EISDIR' ? 'EISDIR' : code;
    throw new FileError(path, Object.hasOwn(fileErrors, known) ? (known as FileErrorCode) : 'EINVAL');
  }
}
