/** Reads text files from users. All of them are read here, so that all encodings are supported everywhere. */
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { decodeText } from '../../base/text-file.ts';

/** The file cannot be read as text. `code` is the error code of the system, if there is one. */
export class TextFileError extends Error {
  readonly code: string;

  constructor(message: string, code = '') {
    super(message);
    this.name = 'TextFileError';
    this.code = code;
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EISDIR: 'is a folder, not a file',
  EACCES: 'permission denied',
};

/** Returns why a file cannot be read, behind its path. */
export function unreadableText(path: string, { code = '', message }: NodeJS.ErrnoException): string {
  return `${path}: ${reasons[code] ?? message}`;
}

/** Resolves with the text of a file. Rejects with TextFileError. Its message begins with the full path. */
export async function readTextFile(place: string | URL): Promise<string> {
  const path = place instanceof URL ? fileURLToPath(place) : resolve(place);
  const bytes = await readFile(path).catch((error: NodeJS.ErrnoException) => {
    throw new TextFileError(unreadableText(path, error), error.code);
  });
  const decoded = decodeText(bytes);
  if (decoded.type === 'refused') throw new TextFileError(`${path} ${decoded.reason}`);
  return decoded.text;
}
