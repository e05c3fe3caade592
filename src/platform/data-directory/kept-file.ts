/**
 * Reads and writes the small JSON files of a data directory, such as `cluster.json` and `identity.json`. They are
 * written atomically, with an extra field `checksum`, which is optional on reading. A damaged file is never used or
 * overwritten: the error names the file and says what the user can do.
 */

import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { writeDurably } from '../io/disk/durable-file.ts';

export interface KeptFile {
  readonly path: string;
  /** Fields that the file must have. */
  readonly fields: readonly string[];
  /** The user's options if the file is damaged: a sentence without its full stop. */
  readonly remedy: string;
}

/** Returns the content, or null if there is no file. Throws ClusterOptionsError if the file is damaged. */
export async function readKept<Content extends object>({ path, fields, remedy }: KeptFile): Promise<Content | null> {
  const text = await readFile(path, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return null;
    throw error;
  });
  if (text === null) return null;
  const refuse = (reason: string): never => {
    throw new ClusterOptionsError(`${path} is damaged: ${reason}. Nothing was changed. ${remedy}`);
  };
  const tree = parsed(text);
  if (typeof tree !== 'object' || tree === null || Array.isArray(tree)) return refuse('expected a JSON object');
  const { checksum, ...content } = tree as Record<string, unknown>;
  const missing = fields.find((field) => content[field] === undefined);
  if (missing !== undefined) return refuse(`expected a field ${JSON.stringify(missing)}`);
  if (checksum !== undefined && checksum !== checksumOf(content)) {
    return refuse('it does not match its checksum (if you edited it on purpose, remove the field "checksum")');
  }
  return content as Content;
}

/** Writes a file that only its owner can read. Resolves when the content is durable. */
export function writeKept(path: string, content: object): Promise<void> {
  return writeDurably(path, JSON.stringify({ ...content, checksum: checksumOf(content) }, null, 2));
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function checksumOf(content: object): string {
  return createHash('sha256').update(JSON.stringify(content)).digest('hex').slice(0, 16);
}
