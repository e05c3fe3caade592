/**
 * Carries out the file system calls that a real server in lockstep (see lockstep-process.ts) forwards to this process,
 * on the files of its container.
 */

import { constants, type Stats } from 'node:fs';
import { posix } from 'node:path';
import type { ToolCall, ToolFiles } from '../server.ts';
import { type Answer, type Call, done, doubles, errno, events, type Resource } from './calls.ts';
import { inheritedFolder } from './channel.ts';

const readBytesMax = 1 << 20;
const whence = { start: 0, current: 1 };

export class PodFiles {
  readonly #fs: ToolFiles;
  /** All processes of the program share it. */
  #directory: string;
  readonly #folder: string;
  readonly #simulation: ToolCall['simulation'];

  /** `folder` is the path in the container for which the program has `inheritedFolder`. */
  constructor({ fs, workingDirectory, simulation }: ToolCall, folder = inheritedFolder) {
    this.#simulation = simulation;
    this.#folder = folder;
    this.#fs = fs;
    this.#directory = workingDirectory;
  }

  open({ bytes, b: flags, c: mode }: Call): Resource {
    const [path] = this.#pathsIn(bytes);
    return new OpenFile(this.#fs, this.#fs.openSync(path, flags, mode), (flags & constants.O_APPEND) !== 0);
  }

  /** Carries out a call that names a path. */
  handle({ name, b, bytes }: Call): Answer {
    const fs = this.#fs;
    if (name === 'cwd') {
      const path = Buffer.from(`${this.#directory}\0`);
      return path.length <= b ? path : -errno.ERANGE;
    }
    const [path, other = ''] = this.#pathsIn(bytes);
    switch (name) {
      case 'stat':
        return fieldsOf(fs.statSync(path));
      case 'sync':
        return done(this.#simulation?.syncVolume(path));
      case 'list': {
        const names = Buffer.from(['.', '..', ...fs.readdirSync(path), ''].join('\0'));
        return names.length <= b ? names : -errno.ENOMEM;
      }
      case 'chdir':
        return fs.statSync(path).isDirectory() ? done((this.#directory = path)) : -errno.ENOTDIR;
      case 'truncate':
        return done(fs.truncateSync(path, b));
      case 'chmod':
        return done(fs.chmodSync(path, b));
      case 'rename':
        return done(b ? fs.linkSync(path, other) : fs.renameSync(path, other));
      case 'unlink':
        return done(fs.unlinkSync(path));
      case 'mkdir':
        return done(fs.mkdirSync(path, b));
      case 'rmdir':
        return done(fs.rmdirSync(path));
      default:
        return -errno.EBADF;
    }
  }

  #pathsIn(bytes: Buffer): readonly [string, ...string[]] {
    const paths = bytes.toString().split('\0');
    if (paths.includes('')) throw Object.assign(new Error('the path is empty'), { code: 'ENOENT' });
    return paths.map((path) =>
      posix.resolve(
        this.#directory,
        path.replace(inheritedFolder, () => this.#folder),
      ),
    ) as [string];
  }
}

class OpenFile implements Resource {
  readonly #fs: ToolFiles;
  readonly #fd: number;
  readonly #isAppend: boolean;
  /** Null after an append, which ends wherever the file does. */
  #position: number | null = 0;
  /** The program, and each sync in progress. As in Linux, a close does not end a sync of another thread. */
  #users = 1;

  constructor(fs: ToolFiles, fd: number, isAppend: boolean) {
    this.#fs = fs;
    this.#fd = fd;
    this.#isAppend = isAppend;
  }

  events(): number {
    return events.readable | events.writable;
  }

  handle({ name, task, b, c, bytes }: Call): Answer | Promise<Answer> {
    const fs = this.#fs;
    const fd = this.#fd;
    switch (name) {
      case 'read':
        return this.#read(Buffer.allocUnsafe(Math.min(b, readBytesMax)), c);
      case 'write': {
        if (c > 0) return fs.writeSync(fd, bytes, 0, bytes.length, c - 1);
        const at = this.#isAppend ? null : this.#position;
        const count = fs.writeSync(fd, bytes, 0, bytes.length, at);
        this.#position = at === null ? null : at + count;
        return count;
      }
      case 'seek': {
        const from = c === whence.start ? 0 : c === whence.current ? this.#offset() : fs.fstatSync(fd).size;
        return from + b < 0 ? -errno.EINVAL : (this.#position = from + b);
      }
      case 'stat':
        return fieldsOf(fs.fstatSync(fd));
      case 'truncate':
        return done(fs.ftruncateSync(fd, b));
      case 'chmod':
        return done(fs.fchmodSync(fd, b));
      case 'sync':
        // The main thread blocks the whole container, as that of Node.js does. The others go on beside it.
        if (task === 0) return done(b ? fs.fdatasyncSync(fd) : fs.fsyncSync(fd));
        this.#users += 1;
        return new Promise((resolve, reject) =>
          fs[b ? 'fdatasync' : 'fsync'](fd, (error) => {
            this.close();
            return error ? reject(error) : resolve(0);
          }),
        );
      default:
        return -errno.ENOTSOCK;
    }
  }

  close(): void {
    this.#users -= 1;
    if (this.#users === 0) this.#fs.closeSync(this.#fd);
  }

  /** `given` is an offset plus one, or 0 for the position of the file. */
  #read(buffer: Buffer, given: number): Buffer {
    const at = given > 0 ? given - 1 : this.#offset();
    const count = this.#fs.readSync(this.#fd, buffer, 0, buffer.length, at);
    if (given === 0) this.#position = at + count;
    return buffer.subarray(0, count);
  }

  #offset(): number {
    return this.#position ?? this.#fs.fstatSync(this.#fd).size;
  }
}

function fieldsOf({ mode, size, ino, mtimeMs }: Stats): Uint8Array {
  return doubles([mode, size, ino, Math.floor(mtimeMs / 1_000)]);
}
