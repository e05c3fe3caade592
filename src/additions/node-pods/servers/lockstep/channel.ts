/**
 * Starts a real program, such as PostgreSQL, with the preloaded lockstep library (library/lockstep.h), which forwards
 * its system calls. This class receives these calls and sends the replies over a socket, with blocking reads and
 * writes; lockstep-process.ts handles them.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readSync, writeSync } from 'node:fs';
import type { Socket } from 'node:net';
import { unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import { blockingDescriptorOf } from '../../../../platform/nodejs/sockets/pipes.ts';
import { ServerError } from '../errors.ts';
import { type Call, callNames } from './calls.ts';
import { type Folder, serverUser } from './folders.ts';

export interface Command {
  /** The paths of the program and of the compiled library. */
  readonly program: string;
  readonly library: string;
  /** With the name of the program. */
  readonly argv: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** For a program whose files are on the machine. */
  readonly folder?: Folder;
}

/** A program gets its files as descriptors, so that its user needs no path to them, and all runs log the same. */
export const inheritedLibrary = '/proc/self/fd/4';
export const inheritedFolder = '/proc/self/fd/5';
const callBytes = 56;
/** The library sends at most three of its chunks at once. */
const inboxBytes = 262_144;

export class Channel {
  readonly #child: ChildProcess;
  readonly #control: Socket;
  readonly #lastWords: Socket;
  readonly #fds: { readonly control: number; readonly lastWords: number };
  readonly #inbox = Buffer.allocUnsafeSlow(inboxBytes);
  #from = 0;
  #to = 0;

  constructor({ program, library, argv: [argv0 = '', ...args], env, folder }: Command) {
    const child = unscoped(() => {
      const files = [library, folder?.path ?? '/dev/null'].map((path) => openSync(path, 'r'));
      try {
        return spawn(program, args, {
          ...serverUser(),
          argv0,
          cwd: '/',
          env: { ...env, LD_PRELOAD: inheritedLibrary },
          // Ctrl-C must not reach it.
          detached: true,
          stdio: ['ignore', 'ignore', 'pipe', 'pipe', ...files, folder?.guard ?? 'ignore'],
        }).on('error', () => {});
      } finally {
        for (const fd of files) closeSync(fd);
      }
    });
    if (child.pid === undefined)
      throw new ServerError(`could not start ${program}: check the limits of processes and open files`);
    child.unref();
    this.#child = child;
    this.#lastWords = (child.stdio[2] as Socket).on('error', () => {}).unref();
    this.#control = (child.stdio[3] as Socket).on('error', () => {}).unref();
    this.#fds = unscoped(() => ({
      control: blockingDescriptorOf(this.#control),
      lastWords: blockingDescriptorOf(this.#lastWords),
    }));
  }

  /** Blocks until the next call. Returns null if the program is gone. */
  receive(): Call | null {
    // The event loop has noticed the end of the program, and another file can have the descriptor by now.
    if (this.#control.destroyed || !this.#fill(callBytes)) return null;
    const head = this.#from;
    const field = (index: number): number => this.#inbox.readDoubleLE(head + 8 * index);
    const name = callNames[field(0)];
    const call = { task: field(1), pid: field(2), a: field(3), b: field(4), c: field(5) };
    const length = field(6);
    this.#from += callBytes;
    if (name === undefined || !this.#fill(length)) return null;
    return { name, bytes: Buffer.from(this.#inbox.subarray(this.#from, (this.#from += length))), ...call };
  }

  send(bytes: Uint8Array): void {
    try {
      for (let sent = 0; sent < bytes.length && !this.#control.destroyed;)
        sent += writeSync(this.#fds.control, bytes, sent);
    } catch {
      // The next `receive` finds that it is gone.
    }
  }

  /** Returns what a program that is gone has written past the library, such as an error of the loader. */
  lastWords(): string {
    if (this.#lastWords.destroyed) return '';
    return this.#inbox.toString('utf8', 0, read(this.#fds.lastWords, this.#inbox, 0));
  }

  /** Ends all processes of the program. Nobody has to wait for that, because none of them gets another turn. */
  close(): void {
    for (const socket of [this.#control, this.#lastWords]) unscoped(() => socket.destroy());
  }

  /** Resolves when the first process is gone. If the thread ends before that, it remains as a zombie. */
  async gone(): Promise<void> {
    const child = this.#child;
    child.ref();
    if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
  }

  #fill(length: number): boolean {
    if (this.#to - this.#from >= length) return true;
    this.#to = this.#inbox.copy(this.#inbox, 0, this.#from, this.#to);
    this.#from = 0;
    while (this.#to < length) {
      const count = read(this.#fds.control, this.#inbox, this.#to);
      if (count === 0) return false;
      this.#to += count;
    }
    return true;
  }
}

/** Returns 0 if the writer is gone. */
function read(fd: number, buffer: Buffer, at: number): number {
  for (;;) {
    try {
      return readSync(fd, buffer, at, buffer.length - at, null);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ECONNRESET') return 0;
      if (code !== 'EINTR') throw error;
    }
  }
}
