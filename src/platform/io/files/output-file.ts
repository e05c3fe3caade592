/**
 * Prepares a path to which the user wants output written, such as a snapshot or a report. It creates the parent folder,
 * and refuses paths that would overwrite a file of a cluster's data directory.
 */
import { mkdirSync, readdirSync, readFileSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import {
  clusterFileName,
  isOwnName,
  ownFolders,
  replicaFolder,
  restoreCommand,
  restoreMarkerName,
} from '../../../base/data-layout.ts';
import { TextFileError } from './text-file.ts';

/** As many symbolic links as Linux follows. */
const linksMax = 40;

/**
 * Creates the folder of a file. Call it before the work whose result goes there. Throws TextFileError if no file can
 * have this path, or if it belongs to a data directory.
 */
export function prepareOutputFile(file: string): void {
  const path = resolve(file);
  const problem = dataFileProblem(path);
  if (problem !== null) throw new TextFileError(problem);
  prepareOutputFolder(dirname(path));
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
    throw new TextFileError(`${path} is a folder: name a file in it`, 'EISDIR');
  }
}

/** Creates a folder. Throws TextFileError if that fails. */
export function prepareOutputFolder(folder: string): void {
  try {
    mkdirSync(resolve(folder), { recursive: true });
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    const reason = code === 'EEXIST' || code === 'ENOTDIR' ? 'a file is in its place' : message;
    throw new TextFileError(`the folder ${resolve(folder)} cannot be created: ${reason}`, code);
  }
}

/**
 * Returns why nothing may be written to a path, if it is or could become a file of a data directory. Otherwise returns
 * null: users may keep files of their own there, such as backups.
 */
export function dataFileProblem(path: string): string | null {
  // A rename replaces a symbolic link itself, and a write changes its target.
  const owner = dataDirectoryOf(resolve(path)) ?? dataDirectoryOf(realPathOf(resolve(path)));
  if (owner === null) return null;
  return `${resolve(path)} belongs to the data directory ${owner}, and writing there could destroy its cluster. Choose a path outside of that directory`;
}

function dataDirectoryOf(path: string): string | null {
  const isFile = orNull(() => statSync(path).isFile()) === true;
  for (let entry = path; dirname(entry) !== entry; entry = dirname(entry)) {
    const name = basename(entry).toLowerCase();
    const isOwn = isOwnName(name) && (isFile || !ownFolders.includes(name));
    if (isOwn && isDataDirectory(dirname(entry))) return dirname(entry);
  }
  return null;
}

/** Also recognizes a data directory whose `cluster.json` is lost or damaged. */
export function isDataDirectory(folder: string): boolean {
  const namesIn = (...parts: string[]): string[] => orNull(() => readdirSync(join(folder, ...parts))) ?? [];
  const hasLog = (name: string): boolean =>
    replicaFolder.test(name) && namesIn(name).some((file) => file.startsWith('segment-'));
  const textOf = (name: string): string | null => orNull(() => readFileSync(join(folder, name), 'utf8'));
  // The marker has a command, or its beginning if the restore was killed while it wrote the marker.
  const marker = textOf(restoreMarkerName)?.slice(0, restoreCommand.length);
  if (marker !== undefined && restoreCommand.startsWith(marker)) return true;
  return namesIn().some(hasLog) || textOf(clusterFileName)?.includes('"isFounded"') === true;
}

/** Resolves all symbolic links, also if the path or the target of a link does not exist yet. */
function realPathOf(path: string, linksLeft = linksMax): string {
  const real = orNull(() => realpathSync.native(path));
  if (real !== null || dirname(path) === path) return real ?? path;
  const folder = realPathOf(dirname(path), linksLeft);
  const target = linksLeft === 0 ? null : orNull(() => readlinkSync(path));
  return target === null ? join(folder, basename(path)) : realPathOf(resolve(folder, target), linksLeft - 1);
}

function orNull<Result>(read: () => Result): Result | null {
  try {
    return read();
  } catch {
    return null;
  }
}
