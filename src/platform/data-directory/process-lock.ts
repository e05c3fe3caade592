/**
 * Locks a folder for one process. The lock is a kernel lock (kernel-lock.ts) on the file `lock.held`, which is never
 * removed. In addition, the file `lock` names the process: for people, for earlier versions, which know only that file,
 * and for systems without kernel locks.
 *
 * A process takes over the lock file of a dead process in two steps. First it renames the file, which only one process
 * can do. Then it links a new file to the old name, which fails if another file is there already. If the renamed file
 * turns out to be the new file of another process, it is renamed back.
 */
import { randomUUID } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { link, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { kernelLockName } from '../../base/data-layout.ts';
import { isNoSpace } from '../io/disk/no-space.ts';
import { type KernelLock, lockFile } from './kernel-lock.ts';
import { isProcessRunning, ownNamespace, ownProcess, type ProcessIdentity } from './process-identity.ts';

export interface ProcessLock {
  /** Unlocks the folder. A second call does nothing. */
  release(): Promise<void>;
}

export type LockOutcome =
  | { readonly type: 'locked'; readonly lock: ProcessLock }
  /** Texts for messages. `holder` is, for example, "process 17". `remedy` says what the user can do. */
  | { readonly type: 'taken'; readonly holder: string; readonly remedy: string };

interface LockFile extends ProcessIdentity {
  /** A random value that differs for each lock. */
  readonly nonce: string;
  /** The PID namespace of the process. Files of earlier versions do not have it. */
  readonly namespace?: string | null;
  /**
   * True if the process also has the kernel lock. If the kernel lock is then free, the process has ended. Files of
   * earlier versions do not have this field.
   */
  readonly isHeld?: boolean;
}

const fileName = 'lock';
const attemptsMax = 10;
const remedy = 'stop that one first';

/**
 * Locks an existing folder for this process. If it is locked already, even by this process, returns the holder.
 * `lockByKernel` is for tests.
 */
export async function lockFolder(folder: string, lockByKernel = lockFile): Promise<LockOutcome> {
  const path = join(folder, fileName);
  const held = await lockByKernel(join(folder, kernelLockName));
  if (held.type === 'taken') return { type: 'taken', holder: holderOf(await readLock(path)), remedy };
  try {
    const outcome = await takeFile(path, held);
    if (outcome.type === 'taken') await close(held);
    return outcome;
  } catch (error) {
    await close(held);
    throw error;
  }
}

/** Returns whether a process has ever locked the folder, which leaves an empty file. */
export function hasKernelLockFile(folder: string): boolean {
  const path = join(folder, kernelLockName);
  return existsSync(path) && statSync(path).size === 0;
}

async function takeFile(path: string, held: KernelLock): Promise<LockOutcome> {
  const isHeld = held.type === 'held';
  const own: LockFile = { ...ownProcess(), nonce: randomUUID(), namespace: ownNamespace(), isHeld };
  const draft = `${path}.${own.nonce}`;
  try {
    await writeFile(draft, JSON.stringify(own), { mode: 0o600, flush: true } as never);
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      if (await linked(draft, path)) return { type: 'locked', lock: heldLock(path, own, held) };
      const holder = await readLock(path);
      const isOver = holder === null || (isHeld && holder.isHeld === true);
      if (!isOver && isElsewhere(holder)) {
        return { type: 'taken', holder: holderOf(holder), remedy: `${remedy}, or remove ${path} if it has ended` };
      }
      if (!isOver && isProcessRunning(holder)) return { type: 'taken', holder: holderOf(holder), remedy };
      await moveAside(path, `${draft}.stale`, holder);
    }
    throw new Error(`${path} changes hands without end`);
  } catch (error) {
    // If the disk is full, the kernel lock is sufficient.
    if (isHeld && isNoSpace(error)) return { type: 'locked', lock: heldLock(path, own, held) };
    throw error;
  } finally {
    await rm(draft, { force: true });
  }
}

function heldLock(path: string, own: LockFile, held: KernelLock): ProcessLock {
  let isReleased = false;
  return {
    async release() {
      if (isReleased) return;
      isReleased = true;
      if ((await readLock(path))?.nonce === own.nonce) await rm(path, { force: true });
      await close(held);
    },
  };
}

async function close(held: KernelLock): Promise<void> {
  if (held.type === 'held') await held.file.close();
}

/**
 * Returns whether the process belongs to another container of this machine. This process cannot see whether that one is
 * running.
 */
function isElsewhere({ started, namespace = null }: LockFile): boolean {
  const own = ownNamespace();
  const bootOf = (start: string | null): string | undefined => start?.split(' ')[0];
  return own !== null && namespace !== null && own !== namespace && bootOf(started) === bootOf(ownProcess().started);
}

function holderOf(holder: LockFile | null): string {
  if (holder === null) return 'another process';
  return `process ${holder.pid}${isElsewhere(holder) ? ' of another container' : ''}`;
}

/** Returns false if a file already exists at `path`. */
async function linked(draft: string, path: string): Promise<boolean> {
  try {
    await link(draft, path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

async function moveAside(path: string, aside: string, expected: LockFile | null): Promise<void> {
  try {
    await rename(path, aside);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
    throw error;
  }
  const moved = await readLock(aside);
  if (moved !== null && moved.nonce !== expected?.nonce) await linked(aside, path);
  await rm(aside, { force: true });
}

/** Returns null if there is no lock file, or if the file is incomplete because its writer has died. */
async function readLock(path: string): Promise<LockFile | null> {
  try {
    const found = JSON.parse(await readFile(path, 'utf8')) as Partial<LockFile>;
    return typeof found.pid === 'number' && typeof found.nonce === 'string' ? (found as LockFile) : null;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT' || error instanceof SyntaxError) return null;
    throw error;
  }
}
