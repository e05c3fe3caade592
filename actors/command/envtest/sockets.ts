/**
 * The sockets of clusters for tests, in a folder that only the user can read. The name of a socket says whether its
 * process waits for a test. A program takes the process by renaming the socket, which only one program can do.
 *
 *   waiting-KEY-PID   a process with warm code. KEY stands for its fingerprint and the shape of its cluster
 *   taken-PID         a process whose cluster belongs to a test
 *
 * The programs work in this folder, because the path of a socket can have about 100 characters only.
 */

import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fnv1a } from '../../../src/base/hash.ts';
import type { EnvtestOptions } from '../../../src/tools/cli/envtest/envtest-options.ts';
import { system } from '../../system/system.ts';
import { CommandError } from '../command-error.ts';
import { homePath } from '../home-path.ts';
import { ownFingerprint } from '../standby/own-fingerprint.ts';

export function socketFolder(): string {
  return join(homePath(), '.envtest');
}

/** Makes the folder if it is missing, and works there from now on. Returns its path. */
export function enterSocketFolder(): string {
  const folder = socketFolder();
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    chmodSync(folder, 0o700);
    process.chdir(folder);
  } catch (error) {
    const remedy = 'set THREEMASTER_HOME to a folder that you can write';
    throw new CommandError(`${folder} cannot be used: ${(error as Error).message}; ${remedy}`);
  }
  return folder;
}

/** Returns the key of clusters with a shape. Another build has another key, and so has another container. */
export function keyOf(shape: EnvtestOptions): string {
  return fnv1a(JSON.stringify([shape, ownFingerprint()])).toString(36);
}

export function takenName(pid: number): string {
  return `taken-${pid}`;
}

export function waitingName(key: string, pid: number): string {
  return `waiting-${key}-${pid}`;
}

/** Returns the sockets of the processes that wait with this key, and removes those of killed ones. */
export function waitingSockets(key: string): readonly string[] {
  const names = readdirSync('.').filter((name) => name.startsWith(`waiting-${key}-`));
  return names.filter((name) => {
    const isThere = isRunning(pidOf(name));
    if (!isThere) removeSocket(name);
    return isThere && !isStopped(pidOf(name));
  });
}

/** Returns whether a process would not answer, because a signal has stopped it. */
function isStopped(pid: number): boolean {
  try {
    if (!system.hasProc) return /[TZ]/.test(String(execFileSync('ps', ['-o', 'stat=', '-p', String(pid)])));
    return /\) [TtZ] /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}

export function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

function pidOf(socket: string): number {
  return Number(socket.split('-')[2]);
}

/** Takes a waiting process. Returns the new name of its socket, or null if no process waits. */
export function takeWaiting(key: string): string | null {
  for (const name of waitingSockets(key)) {
    const taken = takenName(pidOf(name));
    if (renamed(name, taken)) return taken;
  }
  return null;
}

/** Returns false if another process was faster. */
export function renamed(from: string, to: string): boolean {
  try {
    renameSync(from, to);
    return true;
  } catch {
    return false;
  }
}

export function removeSocket(name: string): void {
  rmSync(name, { force: true });
}
