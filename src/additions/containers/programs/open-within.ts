/**
 * Opens files and folders below a folder that a running container can change. Each part of the path is opened by
 * itself, and Linux never follows a link: its text is read, and leads on from the folders that are open. So a container
 * cannot replace a folder by a link after it was checked, as in CVE-2021-25741. Models kubernetes
 * pkg/volume/util/subpath doSafeOpen.
 */

import {
  chmodSync,
  closeSync,
  constants,
  fstatSync,
  mkdirSync,
  openSync,
  readlinkSync,
  readSync,
  realpathSync,
  type Stats,
  statSync,
} from 'node:fs';
import { ContainerPath } from '../../../platform/system/container-path.ts';
import { system } from '../../../platform/system/system.ts';
import { linksMax, openFoldersMax } from './limits.ts';
import { resolvedWithin } from './resolved-within.ts';

/** Opens a path without the permission to read it. Node.js has no name for this flag of Linux. */
export const pathOnly = 0o10_000_000;
const permissions = 0o7777;

/** Returns a path that stays with an open file or folder, whatever happens to its name. */
export function pathOfOpen(file: number): string {
  return `/proc/self/fd/${file}`;
}

export interface OpenOptions {
  /** True to create missing folders, with the permissions of `base`. */
  readonly makes?: boolean;
  /** The folder in which this process sees the mounts that have `base`. Default: the root. */
  readonly root?: string;
  /** True if `base` is the root for the links below it, as in an image. */
  readonly isRoot?: boolean;
}

/**
 * Opens `path` below `base`, only as a place for other functions. Links can lead to other places below `base`. Returns
 * null if the path does not exist or leads out. The caller has to close it. Only for Linux.
 */
export function openWithin(
  base: string,
  path: string,
  { makes = false, root = '', isRoot = false }: OpenOptions = {},
): number | null {
  const trail: number[] = [];
  const waiting = partsOf(path);
  let links = 0;
  try {
    trail.push(openSync(`${root}${base}`, pathOnly));
    for (let part = waiting.shift(); part !== undefined; part = waiting.shift()) {
      const folder = trail.at(-1) ?? 0;
      if (part === '..') {
        if (trail.length === 1 && !isRoot) return null;
        if (trail.length > 1) closeSync(trail.pop() ?? 0);
        continue;
      }
      const next = openPart(folder, part, makes ? fstatSync(trail[0] ?? 0) : null);
      trail.push(next);
      if (!fstatSync(next).isSymbolicLink()) {
        if (trail.length > openFoldersMax) return null;
        continue;
      }
      links += 1;
      const target = readlinkSync(`${pathOfOpen(folder)}/${part}`);
      const isAbsolute = target.startsWith('/');
      const start = isRoot || !isAbsolute ? '' : [base, realpathSync(base)].find((each) => isWithin(target, each));
      if (links > linksMax || start === undefined) return null;
      for (const passed of trail.splice(isAbsolute ? 1 : -1)) closeSync(passed);
      waiting.unshift(...partsOf(target.slice(start.length)));
    }
    return trail.pop() ?? null;
  } catch (error) {
    // A container can change the folders at any time.
    if (['ENOENT', 'ENOTDIR', 'EINVAL', 'ENAMETOOLONG'].includes((error as NodeJS.ErrnoException).code ?? ''))
      return null;
    throw error;
  } finally {
    for (const passed of trail) closeSync(passed);
  }
}

/** Opens a file or folder in an open folder. With the attributes of a folder, a missing one is created like it. */
function openPart(folder: number, part: string, like: Stats | null): number {
  const path = `${pathOfOpen(folder)}/${part}`;
  const open = (): number => openSync(path, pathOnly | constants.O_NOFOLLOW);
  try {
    return open();
  } catch (error) {
    if (like === null || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  try {
    mkdirSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  const made = open();
  if (fstatSync(made).isDirectory()) chmodSync(pathOfOpen(made), like.mode & permissions);
  return made;
}

function partsOf(path: string): string[] {
  return path.split('/').filter((part) => part !== '' && part !== '.');
}

/** The content of a file, or its end. */
export interface ReadPart {
  readonly text: string;
  readonly sizeBytes: number;
}

/**
 * Reads the last `bytesMax` bytes of a file below `base`. Returns null if there is no regular file, or if a link leads
 * out. Never waits, as reading a pipe would.
 */
export function readEndWithin(
  base: string,
  path: string,
  bytesMax: number,
  options: OpenOptions = {},
): ReadPart | null {
  const file = openFile(base, path, options);
  if (file === null) return null;
  try {
    const facts = fstatSync(file);
    if (!facts.isFile()) return null;
    const start = Math.max(0, facts.size - bytesMax);
    const bytes = Buffer.alloc(facts.size - start);
    const count = readSync(file, bytes, 0, bytes.length, start);
    return { text: bytes.toString('utf8', 0, count), sizeBytes: facts.size };
  } finally {
    closeSync(file);
  }
}

function openFile(base: string, path: string, options: OpenOptions): number | null {
  const flags = constants.O_RDONLY | constants.O_NONBLOCK;
  if (!system.hasProc) {
    const resolved = resolvedWithin(base, ContainerPath.of(path));
    if (resolved === null || statSync(resolved, { throwIfNoEntry: false })?.isFile() !== true) return null;
    return openSync(resolved, flags | constants.O_NOFOLLOW);
  }
  const index = openWithin(base, path, options);
  if (index === null) return null;
  try {
    // Opening a device could already have an effect.
    return fstatSync(index).isFile() ? openSync(pathOfOpen(index), flags) : null;
  } finally {
    closeSync(index);
  }
}

function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}
