/** Paths in an image, without `.` and empty parts. A path with `..` is always refused. */
import { pathCharactersMax } from './limits.ts';

/** Returns the parts of a path from the root. Returns null if it contains `..` or is invalid. */
export function partsOf(path: string): readonly string[] | null {
  if (path.length > pathCharactersMax || path.includes('\0')) return null;
  const parts = path.split('/').filter((part) => part !== '' && part !== '.');
  return parts.includes('..') ? null : parts;
}

/**
 * Returns the target of a symbolic link in `folder`, as parts from the root. Returns null if it leads above the root.
 * An absolute target begins at the root of the image.
 */
export function targetOf(folder: readonly string[], target: string): readonly string[] | null {
  if (target.length > pathCharactersMax || target.includes('\0')) return null;
  const found = target.startsWith('/') ? [] : [...folder];
  for (const part of target.split('/')) {
    if (part === '' || part === '.') continue;
    if (part !== '..') found.push(part);
    else if (found.pop() === undefined) return null;
  }
  return found;
}

/** Returns a relative link from a folder to a path. It works wherever the root of the image is. */
export function relativeLink(folder: readonly string[], target: readonly string[]): string {
  let shared = 0;
  while (shared < folder.length && shared < target.length && folder[shared] === target[shared]) shared += 1;
  const way = [...folder.slice(shared).map(() => '..'), ...target.slice(shared)].join('/');
  return way === '' ? '.' : way;
}
