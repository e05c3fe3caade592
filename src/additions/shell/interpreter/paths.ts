/**
 * Joins, splits and normalizes POSIX paths for the built-in shell. The functions work on text and never access files.
 */

/** Returns the path without empty parts, `.` and `..`. A relative path remains relative. */
export function normalPath(path: string): string {
  const isAbsolute = path.startsWith('/');
  const parts: string[] = [];
  for (const part of partsOf(path)) {
    if (part !== '..') parts.push(part);
    else if (parts.length > 0 && parts.at(-1) !== '..') parts.pop();
    else if (!isAbsolute) parts.push('..');
  }
  return isAbsolute ? `/${parts.join('/')}` : parts.join('/') || '.';
}

export function joinPath(...parts: readonly string[]): string {
  return normalPath(parts.filter((part) => part !== '').join('/'));
}

/** Returns a path as an absolute one, or null if it is relative and the working directory is not known. */
export function absoluteIn(folder: string | null, path: string): string | null {
  if (path.startsWith('/')) return joinPath(path);
  return folder === null ? null : joinPath(folder, path);
}

/** Returns the part after the last `/`, without `ending` if it has this ending. */
export function baseName(path: string, ending = ''): string {
  const name = partsWithDots(path).at(-1) ?? '';
  return ending !== '' && name !== ending && name.endsWith(ending) ? name.slice(0, -ending.length) : name;
}

/** Returns the parent folder of a path. */
export function folderName(path: string): string {
  const bare = path.replace(/\/+$/, '');
  if (bare === '' && path !== '') return '/';
  const end = bare.lastIndexOf('/');
  if (end < 0) return '.';
  return bare.slice(0, end).replace(/\/+$/, '') || '/';
}

/** Returns the parts of a path, without empty ones and `.`. */
export function partsOf(path: string): readonly string[] {
  return partsWithDots(path).filter((part) => part !== '.');
}

function partsWithDots(path: string): readonly string[] {
  return path.split('/').filter((part) => part !== '');
}
