/**
 * Chooses names for the files that Threemaster writes into the folders of users, so that it never overwrites a file
 * that someone else has written.
 */
import { randomBytes } from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import { format, parse } from 'node:path';

/** Returns a new path beside `file`, for content that replaces the file once it is complete. */
export function draftPath(file: string): string {
  return `${file}.threemaster-${randomBytes(6).toString('hex')}`;
}

/**
 * Returns the path for an output that the user has not named. It is `wanted` if nothing is there, or an earlier output,
 * which `isOutput` recognizes by its text. Otherwise it is the first such path of `NAME-2.EXT`, `NAME-3.EXT` and so on.
 */
export function sparePath(wanted: string, isOutput: (text: string) => boolean): string {
  const { dir, name, ext } = parse(wanted);
  let path = wanted;
  for (let number = 2; isTaken(path, isOutput); number += 1) path = format({ dir, name: `${name}-${number}`, ext });
  return path;
}

function isTaken(path: string, isOutput: (text: string) => boolean): boolean {
  let isFound = false;
  try {
    const entry = lstatSync(path);
    isFound = true;
    return !entry.isFile() || !isOutput(readFileSync(path, 'utf8'));
  } catch {
    return isFound;
  }
}
