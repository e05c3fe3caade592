/**
 * Temporary folders of clusters. They contain the token of an administrator. So a process removes its folders even if
 * it ends by `exit`, an error, or a signal that it does not handle. Folders of killed processes are removed when the
 * next folder is made.
 */
import { readlinkSync, rmSync } from 'node:fs';
import { mkdtemp, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onExit } from 'signal-exit';
import { removeTree, removeTreeSync } from '../system/files.ts';
import { isProcessRunning, ownProcess, type ProcessIdentity } from './process-identity.ts';

/** The content of a file in each folder. It names the process that owns the folder. */
interface Owner extends ProcessIdentity {
  /** The PID namespace. Containers can share the temporary folder without seeing each other's processes. */
  readonly space: string;
}

const ownerFile = 'owner.json';
const folderForm = /^threemaster-.+-[A-Za-z0-9]{6}$/;

const own = new Set<string>();
/** Cancels `watchEnd`. Null while this process has no folders. */
let cancelWatch: (() => void) | null = null;

/** Makes a folder for this process, and removes the folders of processes that have ended. */
export async function makeTemporaryFolder(name: string): Promise<string> {
  await removeAbandoned();
  const path = await mkdtemp(join(tmpdir(), `threemaster-${name}-`));
  own.add(path);
  cancelWatch ??= watchEnd(removeOwn);
  const owner: Owner = { ...ownProcess(), space: processSpace() };
  await writeFile(join(path, ownerFile), JSON.stringify(owner));
  return path;
}

/** Removes a folder of this process. */
export async function removeTemporaryFolder(path: string): Promise<void> {
  await removeTree(path);
  own.delete(path);
  if (own.size > 0) return;
  cancelWatch?.();
  cancelWatch = null;
}

function removeOwn(): void {
  for (const path of own) {
    // The removal of the folder can fail while threads are writing, so the file with the token is removed first.
    rmSync(join(path, 'kubeconfig'), { force: true });
    try {
      removeTreeSync(path);
    } catch {
      // The next start removes the remaining files.
    }
  }
}

/**
 * Calls `end` when the process ends, unless it is killed. Returns a function that cancels this. The effect of signals
 * does not change: a signal that the program handles does not end the process, and other signals do.
 */
function watchEnd(end: () => void): () => void {
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  const before = signals.map((signal) => process.listeners(signal));
  const unwatch = onExit(end);
  // signal-exit ends the process if there is no other handler for the signal. Its handler must run first, because a
  // `once` handler is removed when it is called.
  for (const [index, signal] of signals.entries()) {
    for (const listener of process.listeners(signal)) {
      if (before[index]?.includes(listener) === true) continue;
      process.off(signal, listener);
      process.prependListener(signal, listener);
    }
  }
  return unwatch;
}

async function removeAbandoned(): Promise<void> {
  const names = (await readdir(tmpdir()).catch(() => [])).filter((name) => folderForm.test(name));
  await Promise.all(
    names.map(async (name) => {
      const path = join(tmpdir(), name);
      if (await isAbandoned(path)) await removeTree(path).catch(() => {});
    }),
  );
}

/** Returns whether a folder belongs to this user and to a process that has ended. */
async function isAbandoned(path: string): Promise<boolean> {
  try {
    const { uid } = await stat(path);
    const owner = JSON.parse(await readFile(join(path, ownerFile), 'utf8')) as Owner;
    return uid === (process.getuid?.() ?? uid) && owner.space === processSpace() && !isProcessRunning(owner);
  } catch {
    return false;
  }
}

function processSpace(): string {
  try {
    return readlinkSync('/proc/self/ns/pid');
  } catch {
    return '';
  }
}
