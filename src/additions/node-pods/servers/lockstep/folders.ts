/**
 * Creates the folders on the machine for real servers such as PostgreSQL, gives them to the user as which a server
 * runs, and ensures that temporary ones are removed.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chownSync, mkdirSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { descriptorOf } from '../../../../platform/nodejs/sockets/pipes.ts';

export interface Folder {
  readonly path: string;
  /** A descriptor that programs in the folder must inherit, because it is removed when the last one is closed. */
  readonly guard: number | null;
}

const nobody = 65_534;

/** Returns the options of `spawn` with which a program does not run as root. */
export function serverUser(): { readonly uid?: number; readonly gid?: number } {
  return process.geteuid?.() === 0 ? { uid: nobody, gid: nobody } : {};
}

export function giveToServer(path: string): void {
  const { uid, gid } = serverUser();
  if (uid !== undefined && gid !== undefined) chownSync(path, uid, gid);
}

/** Creates a folder that only the user of servers can enter. */
export function makeServerFolder(path: string): void {
  mkdirSync(path, 0o700);
  giveToServer(path);
}

/** A private folder that a shell removes when its thread has ended, even if the process was killed. */
export class TemporaryFolder implements Folder {
  readonly path: string;
  readonly guard: number;
  readonly #shell: ChildProcess;
  #children = 0;

  constructor(parent: string) {
    this.path = join(parent, `threemaster-server-${randomBytes(8).toString('hex')}`);
    this.#shell = spawn('/bin/sh', ['-c', 'read -r _; command -p rm -rf -- "$0"', this.path], {
      cwd: '/',
      env: {},
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    const input = this.#shell.stdin as Socket;
    this.guard = descriptorOf(input);
    input.unref();
    this.#shell.unref();
    mkdirSync(this.path, 0o700);
  }

  /** Creates an empty folder for a server. */
  add(): Folder {
    this.#children += 1;
    const path = join(this.path, String(this.#children));
    makeServerFolder(path);
    return { path, guard: this.guard };
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
    this.#shell.stdin?.destroy();
  }
}
