/** Reads the manifests, config files, kubeconfigs and other text files that users give to the library or the CLI. */
import { createReadStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { decodeText } from '../../../base/text-file.ts';

/** The file cannot be read as text. `code` is the error code of the system, if there is one. */
export class TextFileError extends Error {
  readonly code: string;

  constructor(message: string, code = '') {
    super(message);
    this.name = 'TextFileError';
    this.code = code;
  }
}

/** About the longest string that V8 can hold. */
const textBytesMax = 511 * 2 ** 20;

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
export async function readTextFile(location: string | URL, bytesMax = textBytesMax): Promise<string> {
  const path = location instanceof URL ? fileURLToPath(location) : resolve(location);
  const bytes = await readAtMost(path, bytesMax).catch((error: NodeJS.ErrnoException) => {
    throw new TextFileError(unreadableText(path, error), error.code);
  });
  const decoded = decodeText(bytes);
  if (decoded.type === 'refused') throw new TextFileError(`${path} ${decoded.reason}`);
  return decoded.text;
}

async function readAtMost(path: string, bytesMax: number): Promise<Buffer> {
  const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`;
  const tooLarge = (actual: string): Error =>
    new Error(`expected at most ${mebibytes(bytesMax)}, but got ${actual}; split or shorten it`);
  const found = await stat(path);
  if (found.size > bytesMax) throw tooLarge(mebibytes(found.size));
  if (found.isFile()) return readFile(path);
  // A pipe has no size.
  const bytes = Buffer.concat(await createReadStream(path, { end: bytesMax }).toArray());
  if (bytes.length > bytesMax) throw tooLarge('more');
  return bytes;
}
