/**
 * The interface through which the commands of the built-in shell read and write the files of their container. The
 * implementation can be a file system of the machine or one in memory. All methods are synchronous.
 */

export interface FileStats {
  readonly type: 'file' | 'folder' | 'link';
  readonly size: number;
  /** Permission bits. */
  readonly mode: number;
  readonly modifiedAtMs: number;
  readonly links: number;
}

/** An open file. The code that has opened it must close it. */
export interface OpenFile {
  /** Returns null at the end of the file. */
  read(bytesMax: number): Uint8Array | null;
  /** Does not keep a reference to `bytes`. */
  write(bytes: Uint8Array): void;
  close(): void;
}

/** All methods throw FileError. Relative paths begin at `folder`. */
export interface Files {
  readonly folder: string;
  /** Returns the same files with another folder for relative paths. */
  at(folder: string): Files;
  /** Returns an absolute path without symbolic links. */
  absolute(path: string): string;
  /** Opens a file: `r` to read, `w` to write a new file, `a` to append. */
  open(path: string, flags: 'r' | 'w' | 'a'): OpenFile;
  /** Returns the names in a folder. Their order is undefined. */
  names(path: string): readonly string[];
  stat(path: string): FileStats;
  /** Does the same as `stat`, but does not follow a symbolic link at the end of the path. */
  lstat(path: string): FileStats;
  mkdir(path: string, options: { readonly recursive: boolean }): void;
  remove(path: string, options: { readonly recursive: boolean; readonly force: boolean }): void;
  removeFolder(path: string): void;
  rename(from: string, to: string): void;
  /** Copies a file, or a folder with its content. */
  copy(from: string, to: string): void;
  symlink(target: string, path: string): void;
  readlink(path: string): string;
  chmod(path: string, mode: number): void;
  /** Creates a file if it does not exist, and sets its modification time. Default: the current time. */
  touch(path: string, modifiedAtMs?: number): void;
}

export type FileErrorCode = keyof typeof fileErrors;

export const fileErrors = {
  ENOENT: 'No such file or directory',
  EEXIST: 'File exists',
  EISDIR: 'Is a directory',
  ENOTDIR: 'Not a directory',
  ENOTEMPTY: 'Directory not empty',
  EACCES: 'Permission denied',
  EPERM: 'Operation not permitted',
  EROFS: 'Read-only file system',
  ENOSPC: 'No space left on device',
  EBUSY: 'Device or resource busy',
  ELOOP: 'Too many levels of symbolic links',
  EINVAL: 'Invalid argument',
  ENAMETOOLONG: 'File name too long',
} as const;

/** An error about a path, with the message of shells. */
export class FileError extends Error {
  readonly code: FileErrorCode;

  constructor(path: string, code: FileErrorCode) {
    super(`${path}: ${fileErrors[code]}`);
    this.name = 'FileError';
    this.code = code;
  }
}

/**
 * Opens a file for a redirection. An error has the words of busybox' shell, which are not those of its tools.
 * Models busybox shell/ash.c openredirect.
 */
export function redirected<Result>(what: 'create' | 'open', path: string, open: () => Result): Result {
  try {
    return open();
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    const isMissing = error.code === 'ENOENT' || error.code === 'ENOTDIR';
    const missing = what === 'create' ? 'nonexistent directory' : 'no such file';
    throw new Error(`can't ${what} ${path}: ${isMissing ? missing : fileErrors[error.code]}`, { cause: error });
  }
}

/** Returns the result of `work`, or undefined if it throws a FileError. */
export function attempt<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof FileError) return undefined;
    throw error;
  }
}

/** The maximum number of symbolic links in a path. */
export const linksMax = 40;
