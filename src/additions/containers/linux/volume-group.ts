/**
 * Gives a group access to a volume, as `fsGroup` asks for it. Containers of other pods can use the same volume, so each
 * file is opened before it is changed, and links are left alone. Models kubernetes pkg/volume/volume_linux.go.
 */
import { chmodSync, chownSync, closeSync, constants, fstatSync, lchownSync, openSync, readdirSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { openFoldersMax } from '../programs/limits.ts';
import { openWithin, pathOfOpen, pathOnly } from '../programs/open-within.ts';

const readable = 0o040;
const writable = 0o020;
const executable = 0o010;
const anyExecutable = 0o111;
const inheritsGroup = 0o2000;
const permissions = 0o7777;
/** After this many files, the function yields to the event loop. */
const filesInTurn = 500;

/** `root` is the folder in which this process sees the mounts that have the volume. */
export async function giveToGroup(volume: string, gid: number, isReadOnly: boolean, root: string): Promise<void> {
  const access = readable | (isReadOnly ? 0 : writable);
  let count = 0;
  /** Changes an open file, and closes it. */
  const change = async (file: number, depth: number): Promise<void> => {
    try {
      const { mode, uid, gid: former } = fstatSync(file);
      const path = pathOfOpen(file);
      const isFolder = (mode & constants.S_IFMT) === constants.S_IFDIR;
      if (former !== gid) chownSync(path, uid, gid);
      const runs = isFolder || (mode & anyExecutable) !== 0;
      chmodSync(path, (mode & permissions) | access | (runs ? executable : 0) | (isFolder ? inheritsGroup : 0));
      if (!isFolder) return;
      if (depth > openFoldersMax) throw new Error(`the volume has more than ${openFoldersMax} folders in each other`);
      for (const name of readdirSync(path)) {
        count += 1;
        if (count % filesInTurn === 0) await setImmediate();
        const next = openEntry(`${path}/${name}`, gid);
        if (next !== null) await change(next, depth + 1);
      }
    } finally {
      closeSync(file);
    }
  };
  const start = openWithin(volume, '', { root });
  if (start === null) throw new Error(`the volume ${volume} is not there`);
  await change(start, 0);
}

/** Opens a file or folder. Returns null if it is a link, whose own group is changed, or if it has been removed. */
function openEntry(path: string, gid: number): number | null {
  try {
    const file = openSync(path, pathOnly | constants.O_NOFOLLOW);
    const facts = fstatSync(file);
    if (!facts.isSymbolicLink()) return file;
    closeSync(file);
    lchownSync(path, facts.uid, gid);
    return null;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}
