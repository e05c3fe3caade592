/**
 * A file lock that the kernel holds for this process. The kernel releases it when the process ends, for any reason. The
 * lock also works between containers, where the process id of another container has no meaning.
 *
 * macOS and Windows can lock a file when they open it (O_EXLOCK, and the libuv flag of the same name). Linux has no
 * such flag, and Node.js cannot call flock(2). But flock(2) locks the open file, not the calling process. So the
 * program `flock`, of util-linux or BusyBox, gets our open file, locks it and ends. The lock remains until this process
 * closes the file or ends.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:fs';
import { type FileHandle, open, stat } from 'node:fs/promises';
import { system } from '../system/system.ts';

/** `unsupported`: the program `flock` is missing, or the file system does not support locks. */
export type KernelLock =
  { readonly type: 'held'; readonly file: FileHandle } | { readonly type: 'taken' } | { readonly type: 'unsupported' };

/** Error codes of an open when the file is locked. */
const takenCodes = new Set(['EAGAIN', 'EWOULDBLOCK', 'EBUSY']);
/** Full paths are included, because a system service may run without PATH. */
const programs = ['flock', '/usr/bin/flock', '/bin/flock'];
/** The exit code of `flock -n` when another process has the lock. */
const conflict = 1;

/** Locks a file, which is created if it does not exist. Never remove this file while another process might lock it. */
export async function lockFile(path: string): Promise<KernelLock> {
  for (;;) {
    const lock = await lockOnce(path);
    if (lock.type !== 'held' || (await isStillAt(lock.file, path))) return lock;
    // The folder was removed in the meantime, so the locked file no longer has a name.
    await lock.file.close();
  }
}

async function lockOnce(path: string): Promise<KernelLock> {
  const flags = system.lockFlags;
  try {
    const file = await open(path, constants.O_RDWR | constants.O_CREAT | (flags ?? 0), 0o600);
    if (flags !== null) return { type: 'held', file };
    const code = await runFlock(file.fd);
    if (code === 0) return { type: 'held', file };
    await file.close();
    return { type: code === conflict ? 'taken' : 'unsupported' };
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (flags !== null && takenCodes.has(code)) return { type: 'taken' };
    if (flags !== null && code === 'ENOTSUP') return { type: 'unsupported' };
    throw error;
  }
}

/** Returns the exit code, or null if the program does not exist. */
async function runFlock(descriptor: number): Promise<number | null> {
  for (const program of programs) {
    const child = spawn(program, ['-n', '-x', '3'], { stdio: ['ignore', 'ignore', 'ignore', descriptor] });
    const code = await once(child, 'exit').then(
      ([exitCode]: (number | null)[]) => exitCode ?? null,
      () => 'missing' as const,
    );
    if (code !== 'missing') return code;
  }
  return null;
}

async function isStillAt(file: FileHandle, path: string): Promise<boolean> {
  const [own, there] = await Promise.all([file.stat(), stat(path).catch(() => null)]);
  return there !== null && own.ino === there.ino && own.dev === there.dev;
}
