/** Prepares the files that users name for output. */
import { mkdirSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { TextFileError } from './text-file.ts';

/**
 * Creates the folder of a file. Call it before the work whose result goes there. Throws TextFileError if no file can
 * have this path.
 */
export function prepareOutputFile(file: string): void {
  const path = resolve(file);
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
