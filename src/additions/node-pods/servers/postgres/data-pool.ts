/**
 * A pool of prepared PostgreSQL data directories for simulated servers. The simulated runs of one thread borrow them in
 * turn, because resetting a used directory is faster than creating one.
 */
import { rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { type Folder, TemporaryFolder } from '../lockstep/folders.ts';
import { unavailable } from './errors.ts';
import { mirror } from './mirror.ts';

/** How to fill an empty folder. Recipes with the same key give the same data. */
export interface DataRecipe {
  readonly key: string;
  readonly fill: (folder: Folder) => void;
}

/** The result of a recipe, and its copies that no run uses. */
interface Original {
  readonly folder: Folder;
  readonly spares: Folder[];
}

export interface LentFolder extends Folder {
  giveBack(): void;
}

const originalsMax = 4;
/** Containers often have only 64 MB there, and a data directory takes 30. */
const sharedMemory = { path: '/dev/shm', freeBytesMin: 2 ** 31 };

/** From the least recently used one on. */
const originals = new Map<string, Original>();
let temporary: TemporaryFolder | undefined;

/** Returns a folder with the result of a recipe. Throws ServerUnavailableError if the machine has no room for it. */
export function lendData(recipe: DataRecipe): LentFolder {
  try {
    return lend(recipe);
  } catch (error) {
    const { syscall, message } = error as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    throw unavailable(
      `needs a temporary folder (${message})`,
      'set TMPDIR to a writable folder with some hundred MB of free space',
    );
  }
}

function lend({ key, fill }: DataRecipe): LentFolder {
  const original = originals.get(key) ?? { folder: filledFolder(fill), spares: [] };
  originals.delete(key);
  originals.set(key, original);
  for (const [oldKey, { folder, spares }] of [...originals].slice(0, -originalsMax)) {
    originals.delete(oldKey);
    for (const each of [folder, ...spares]) remove(each);
  }
  const copy = original.spares.pop() ?? newFolder();
  mirror(original.folder.path, copy.path);
  return {
    ...copy,
    giveBack: () => (originals.get(key) === original ? void original.spares.push(copy) : remove(copy)),
  };
}

function filledFolder(fill: DataRecipe['fill']): Folder {
  const folder = newFolder();
  try {
    fill(folder);
    return folder;
  } catch (error) {
    remove(folder);
    throw error;
  }
}

function newFolder(): Folder {
  temporary ??= new TemporaryFolder(hasSharedMemory() ? sharedMemory.path : tmpdir());
  return temporary.add();
}

function hasSharedMemory(): boolean {
  try {
    const { bavail, bsize } = statfsSync(sharedMemory.path);
    return process.env['TMPDIR'] === undefined && bavail * bsize >= sharedMemory.freeBytesMin;
  } catch {
    return false;
  }
}

function remove({ path }: Folder): void {
  rmSync(path, { recursive: true, force: true });
}
