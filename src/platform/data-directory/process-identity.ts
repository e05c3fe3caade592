/**
 * Identifies a process by its id and start time, because the system reuses process ids.
 *
 * Locks and temporary folders use this to find out whether their owner still runs. A proof is evidence that the process
 * with a given id is still the same one.
 */

import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, constants, openSync, readFileSync, readlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Deadline, realTime } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import { system } from '../system/system.ts';

/** Plain data. Two identities belong to the same process only if both fields are equal. */
export interface ProcessIdentity {
  readonly pid: number;
  /**
   * With /proc, the boot id and the start time in clock ticks since that boot. Else the start time that `ps` prints.
   * Windows has neither: there it is the path of a file that the process keeps locked. Null if there is no proof.
   */
  readonly started: string | null;
}

const pollsPerProof = 50;
/** UV_FS_O_TEMPORARY: Windows removes the file when it is closed. */
const temporaryFlag = 0x40;

let own: ProcessIdentity | undefined;

/** Returns the identity of this process. */
export function ownProcess(): ProcessIdentity {
  own ??= { pid: process.pid, started: system.hasPosixShell ? startOf(process.pid) : lockOwnFile() };
  return own;
}

/** Returns the PID namespace of this process, or null on systems without PID namespaces. Each container has its own. */
export function ownNamespace(): string | null {
  try {
    return readlinkSync('/proc/self/ns/pid');
  } catch {
    return null;
  }
}

/** Returns whether the process is still running. Without a start time, returns whether any process has its id. */
export function isProcessRunning(identity: ProcessIdentity): boolean {
  return isIdInUse(identity.pid) && proofOf(identity) !== 'ended';
}

/** Returns whether the process is stopped by a signal or a debugger. Windows does not tell. */
export function isProcessSuspended({ pid }: ProcessIdentity): boolean {
  return system.hasPosixShell && /^t/i.test(statusOf(pid)?.state ?? '');
}

/** Resolves with true when the process has ended, and with false after `timeoutMs`. */
export async function waitForEnd(identity: ProcessIdentity, timeoutMs: number): Promise<boolean> {
  let polls = 0;
  const hasEnded = await waitUntil(new Deadline(realTime, timeoutMs), () => {
    polls += 1;
    // Without /proc, a proof can take a new process. It is only needed for a zombie and for a reused id.
    const isThorough = system.hasProc || polls % pollsPerProof === 0;
    return !(isThorough ? isProcessRunning(identity) : isIdInUse(identity.pid));
  });
  return hasEnded ?? !isProcessRunning(identity);
}

/**
 * Sends a signal only if there is proof that the id is still that of the process. Returns true if it did. On Windows,
 * each signal ends the process at once.
 */
export function signalProcess(identity: ProcessIdentity, signal: NodeJS.Signals): boolean {
  if (proofOf(identity) !== 'running') return false;
  try {
    return process.kill(identity.pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false;
    throw error;
  }
}

function isIdInUse(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

function proofOf({ pid, started }: ProcessIdentity): 'running' | 'ended' | 'unknown' {
  if (!system.hasPosixShell) return started === null ? 'unknown' : proofByLock(pid, started);
  const now = startOf(pid);
  if (now === 'ended') return 'ended';
  if (started === null || now === null) return 'unknown';
  return now === started ? 'running' : 'ended';
}

/** Locks a new file until this process ends, and returns its path. No other process ever locks this file. */
function lockOwnFile(): string | null {
  const path = join(tmpdir(), `${lockedPrefix(process.pid)}${randomUUID()}`);
  try {
    openSync(path, constants.O_RDWR | constants.O_CREAT | constants.O_EXCL | temporaryFlag | (system.lockFlags ?? 0));
    return path;
  } catch {
    return null;
  }
}

function proofByLock(pid: number, path: string): 'running' | 'ended' | 'unknown' {
  if (!basename(path).startsWith(lockedPrefix(pid))) return 'ended';
  try {
    closeSync(openSync(path, 'r'));
    return 'ended';
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EBUSY') return 'running';
    return code === 'ENOENT' ? 'ended' : 'unknown';
  }
}

function lockedPrefix(pid: number): string {
  return `threemaster-process-${pid}-`;
}

/**
 * Returns the start time of a process, or `ended` for a zombie. Returns null if the process does not exist, or if the
 * system does not tell.
 */
function startOf(pid: number): string | null {
  const status = statusOf(pid);
  return status !== null && /^[ZX]/.test(status.state) ? 'ended' : (status?.started ?? null);
}

interface ProcessStatus {
  /** The letters that `ps` prints. */
  readonly state: string;
  readonly started: string | null;
}

function statusOf(pid: number): ProcessStatus | null {
  return system.hasProc ? statusInProc(pid) : statusByPs(pid);
}

function statusByPs(pid: number): ProcessStatus | null {
  try {
    // The text must not depend on the language or the time zone of the command that asks.
    const line = execFileSync('ps', ['-o', 'stat=', '-o', 'lstart=', '-p', String(pid)], {
      env: { PATH: process.env['PATH'], LC_ALL: 'C', TZ: 'UTC' },
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const [state = '', ...time] = line.trim().split(/\s+/);
    return { state, started: time.length === 0 ? null : time.join(' ') };
  } catch {
    return null;
  }
}

function statusInProc(pid: number): ProcessStatus | null {
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The name of the program is in parentheses and can contain any character. The state comes after it, and the start
    // time 19 fields later.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return { state: fields[0] ?? '', started: `${boot} ${fields[19] ?? ''}` };
  } catch {
    return null;
  }
}
