/** Packs files into the layers of an image. Equal files give equal bytes, independent of the machine and the time. */

import { lstat, readdir, readFile, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { Header, Pax } from 'tar';
import type { ImageLayer } from '../../../node/images/content.ts';
import { permissionsOf } from '../../../platform/system/files.ts';
import { hashOf } from './content-hash.ts';

export interface PackedLayer {
  /** The compressed archive. */
  readonly bytes: Uint8Array;
  readonly digest: string;
  /** The digest of the uncompressed archive. */
  readonly diffId: string;
}

/** A file, folder or link in a layer. */
export interface Entry {
  /** Without a slash at the beginning. That of a folder ends with a slash. */
  readonly path: string;
  readonly type: 'File' | 'Directory' | 'SymbolicLink' | 'Link';
  readonly mode: number;
  readonly linkPath: string;
  readonly bytes: Uint8Array;
  /** Absent for root. */
  readonly uid?: number;
  readonly gid?: number;
  /** When the content was last changed, in seconds since 1970. Absent for 0. */
  readonly modifiedAt?: number;
}

export const blockBytes = 512;
export const millisecondsPerSecond = 1_000;
const nothing = new Uint8Array(0);
const compress = promisify(gzip);

/** Packs a layer. Rejects if a file cannot be read. */
export async function packLayer({ files = {}, directory, removed = [] }: ImageLayer): Promise<PackedLayer> {
  const entries: Entry[] = directory === undefined ? [] : await readFolder(directory, '');
  for (const [path, content] of Object.entries(files)) {
    const bytes = typeof content === 'string' ? Buffer.from(content) : content;
    entries.push({ path: path.replace(/^\/+/, ''), type: 'File', mode: 0o644, linkPath: '', bytes });
  }
  for (const path of removed) {
    const [, folder = '', name = ''] = /^\/*(.*\/)?([^/]+)\/*$/.exec(path) ?? [];
    entries.push({ path: `${folder}.wh.${name}`, type: 'File', mode: 0o644, linkPath: '', bytes: nothing });
  }
  return packEntries(entries);
}

async function packEntries(entries: readonly Entry[]): Promise<PackedLayer> {
  const ends = new Uint8Array(2 * blockBytes);
  const archive = Buffer.concat([...entries.flatMap(encode), ends]);
  const bytes = await compress(archive);
  return { bytes, digest: digestOf(bytes), diffId: digestOf(archive) };
}

/** Returns the digest of bytes. */
export function digestOf(bytes: Uint8Array): string {
  return `sha256:${hashOf(bytes)}`;
}

/** Reads everything in a folder. `at` is the beginning of the paths. */
async function readFolder(folder: string, at: string): Promise<Entry[]> {
  const entries: Entry[] = [];
  for (const name of (await readdir(folder)).sort()) {
    const host = join(folder, name);
    const path = `${at}${name}`;
    const stats = await lstat(host);
    const mode = permissionsOf(stats);
    if (stats.isDirectory()) {
      entries.push({ path: `${path}/`, type: 'Directory', mode, linkPath: '', bytes: nothing });
      entries.push(...(await readFolder(host, `${path}/`)));
    } else if (stats.isSymbolicLink()) {
      entries.push({ path, type: 'SymbolicLink', mode, linkPath: await readlink(host), bytes: nothing });
    } else if (stats.isFile()) {
      entries.push({ path, type: 'File', mode, linkPath: '', bytes: await readFile(host) });
    }
  }
  return entries;
}

function encode({ bytes, ...entry }: Entry): Uint8Array[] {
  return [...headersOf(entry, bytes.length), bytes, paddingOf(bytes.length)];
}

/** Returns the blocks before the content of an entry with `size` bytes. */
export function headersOf(entry: Omit<Entry, 'bytes'>, size: number): readonly Uint8Array[] {
  const { path, type, mode, linkPath, uid = 0, gid = 0, modifiedAt = 0 } = entry;
  const block = Buffer.alloc(blockBytes);
  const data = {
    path,
    mode,
    uid,
    gid,
    size,
    mtime: new Date(modifiedAt * millisecondsPerSecond),
    type,
    linkpath: linkPath,
  };
  const isLong = new Header(data).encode(block, 0);
  return isLong ? [new Pax(data).encode(), block] : [block];
}

/** Returns the bytes that fill the last block of a content with `size` bytes. */
export function paddingOf(size: number): Uint8Array {
  return new Uint8Array((blockBytes - (size % blockBytes)) % blockBytes);
}
