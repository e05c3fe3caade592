/** Identifies a process by its id and start time, because the system reuses process ids. */
import { execFileSync } from 'node:child_process';
import { readFileSync, readlinkSync } from 'node:fs';

/** Plain data. Two identities belong to the same process only if both fields are equal. */
export interface ProcessIdentity {
  readonly pid: number;
  /**
   * With /proc, the boot id and the start time in clock ticks since that boot. Else the start time that `ps` prints.
   * Null on systems with neither, such as Windows.
   */
  readonly started: string | null;
}

let own: ProcessIdentity | undefined;

/** Returns the identity of this process. */
export function ownProcess(): ProcessIdentity {
  own ??= { pid: process.pid, started: startOf(process.pid) };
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
export function isProcessRunning({ pid, started }: ProcessIdentity): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') return false;
  }
  const now = startOf(pid);
  if (now === 'ended') return false;
  return started === null || now === null || now === started;
}

/** Sends a signal only if the start time proves that the id is still that of the process. Returns true if it did. */
export function signalProcess({ pid, started }: ProcessIdentity, signal: NodeJS.Signals): boolean {
  if (started === null || startOf(pid) !== started) return false;
  try {
    return process.kill(pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ESRCH') return false;
    throw error;
  }
}

/**
 * Returns the start time of a process, or `ended` for a zombie. Returns null if the process does not exist, or if the
 * system does not tell.
 */
function startOf(pid: number): string | null {
  if (process.platform === 'win32') return null;
  return process.platform === 'linux' ? startInProc(pid) : startByPs(pid);
}

function startByPs(pid: number): string | null {
  try {
    // The text must not depend on the language or the time zone of the command that asks.
    const line = execFileSync('ps', ['-o', 'stat=', '-o', 'lstart=', '-p', String(pid)], {
      env: { PATH: process.env['PATH'], LC_ALL: 'C', TZ: 'UTC' },
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const [state = '', ...time] = line.trim().split(/\s+/);
    if (state.startsWith('Z')) return 'ended';
    return time.length === 0 ? null : time.join(' ');
  } catch {
    return null;
  }
}

function startInProc(pid: number): string | null {
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The name of the program is in parentheses and can contain any character. The state comes after it, and the start
    // time 19 fields later.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' || fields[0] === 'X' ? 'ended' : `${boot} ${fields[19] ?? ''}`;
  } catch {
    return null;
  }
}
