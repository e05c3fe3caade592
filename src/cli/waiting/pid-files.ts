/**
 * The pid files by which callers find the processes that wait in the background for `threemaster start` or envtest.
 * Each process has one, and ends when that file is removed: by `prewarm off`, by a start that cannot use it, or
 * together with the home folder. A process removes its pid file itself before it runs the cluster of a user. Only one
 * removal can succeed, so such a cluster is never ended by mistake.
 */

import { existsSync, readdirSync, readFileSync, renameSync, rmSync, unlinkSync, watch, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  isProcessRunning,
  ownProcess,
  type ProcessIdentity,
  signalProcess,
} from '../../platform/data-directory/process-identity.ts';
import { ownFingerprint } from './own-fingerprint.ts';

export interface PidFile {
  /** The name of the file, without its ending. */
  readonly name: string;
  readonly process: ProcessIdentity;
  readonly fingerprint: string;
  /** Equal for processes that can take each other's place: the fingerprint, and what they have prepared. */
  readonly key: string;
  /** The time at which the process ends by itself, in milliseconds since 1970. */
  readonly endsAtMs: number;
}

const ending = '.notice';

/** Returns the name of the socket at which a process listens as soon as it can be taken. */
export function socketOf({ name }: Pick<PidFile, 'name'>): string {
  return `${name}.socket`;
}

/** Returns the pid files in a folder, including those of processes that were killed. */
export function pidFilesIn(folder: string): readonly PidFile[] {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names.filter((name) => name.endsWith(ending)).flatMap((name) => readPidFile(join(folder, name)) ?? []);
}

export function livingPidFilesIn(folder: string): readonly PidFile[] {
  return pidFilesIn(folder).filter((pidFile) => isProcessRunning(pidFile.process));
}

/** Returns null if the file has just been removed, or if a crash of the machine has damaged it. */
function readPidFile(path: string): PidFile | null {
  try {
    return JSON.parse(readFileSync(path, 'utf8')) as PidFile;
  } catch {
    return null;
  }
}

/** Tells a waiting process to end. Returns false if a command or a test has taken it in the meantime. */
export function stopWaiting(folder: string, pidFile: PidFile): boolean {
  if (!remove(folder, pidFile)) return false;
  // A process that was stopped by a signal must run to end.
  signalProcess(pidFile.process, 'SIGCONT');
  return true;
}

/** Returns false if another process has removed the pid file. */
function remove(folder: string, pidFile: PidFile): boolean {
  try {
    rmSync(join(folder, socketOf(pidFile)), { force: true });
    unlinkSync(join(folder, pidFile.name + ending));
    return true;
  } catch {
    return false;
  }
}

export interface OwnPidFile {
  readonly name: string;
  /** Ends the waiting. Returns false if the process was dismissed before. */
  withdraw(): boolean;
}

/**
 * Writes the pid file of this process. Calls `end` when another process removes it, or after `waitMs`, unless
 * `withdraw` was called.
 */
export function announce(folder: string, key: string, waitMs: number, end: () => void): OwnPidFile {
  const nowMs = Date.now();
  // Containers that share a home folder can have the same process ids.
  const name = `${process.pid}-${nowMs.toString(36)}`;
  const pidFile: PidFile = {
    name,
    process: ownProcess(),
    fingerprint: ownFingerprint(),
    key,
    endsAtMs: nowMs + waitMs,
  };
  const path = join(folder, name + ending);
  const withdraw = (): boolean => {
    clearTimeout(expiry);
    stopWatching();
    process.off('exit', withdraw);
    return remove(folder, pidFile);
  };
  const leave = (): void => {
    withdraw();
    end();
  };
  const expiry = setTimeout(leave, waitMs);
  const stopWatching = onChange(folder, () => {
    if (!existsSync(path)) leave();
  });
  process.on('exit', withdraw);
  writeFileSync(`${path}.draft`, JSON.stringify(pidFile), { mode: 0o600 });
  renameSync(`${path}.draft`, path);
  return { name, withdraw };
}

/** How often a folder is looked at if it cannot be watched. */
const recheckMs = 1_000;

/** Calls `listener` when files of the folder may have changed. Returns a function that ends this. */
function onChange(folder: string, listener: () => void): () => void {
  try {
    const watcher = watch(folder, listener).on('error', listener);
    return () => watcher.close();
  } catch {
    // The number of watchers of a user is limited.
    const timer = setInterval(listener, recheckMs);
    return () => clearInterval(timer);
  }
}
