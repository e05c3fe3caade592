/**
 * Unpacks layers and fills the folders of containers, on Piscina threads. The paths in an archive are never used on the
 * machine: the files of a layer are stored under numbers. Only the merged tree, which `../images` has checked, is
 * copied to containers.
 *
 *   FOLDER/layers/HEX/index.json   the entries of a layer in order
 *   FOLDER/layers/HEX/0, 1, ...    the contents of its files
 *   FOLDER/trees/HEX.json          an image: its layers, and the merged tree of files
 */

import { createHash, type Hash } from 'node:crypto';
import {
  closeSync,
  constants,
  copyFileSync,
  createReadStream,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import type { EntryData } from 'tar';
import { ContainerPath } from '../../../platform/system/container-path.ts';
import { system } from '../../../platform/system/system.ts';
import { ImageTree, type TreeEntry } from '../images/image-tree.ts';
import { judgeEntry, type LayerEntry, type NativeAttributes } from '../images/layer-entry.ts';
import {
  imageEntriesMax,
  imageNamesMax,
  layerEntriesMax,
  layerNamesMax,
  layerUnpackedBytesMax,
} from '../images/limits.ts';
import { type Compression, compressionOfBytes, magicBytes } from '../images/media-types.ts';
import { millisecondsPerSecond } from './image-archive.ts';
import { copyLinkTargets } from './link-copies.ts';
import { tarPieces } from './tar-pieces.ts';

export interface UnpackTask {
  /** The downloaded archive. */
  readonly file: string;
  readonly folder: string;
  readonly digest: string;
  readonly diffId: string;
  readonly compression: Compression;
  /** If there is more, the task fails. Absent for the limit of a layer. */
  readonly bytesMax?: number;
}

export interface MergeTask {
  /** The folders of the layers, beginning with the lowest. */
  readonly layers: readonly string[];
  /** The file for the merged tree. */
  readonly file: string;
}

export interface LayOutTask {
  readonly tree: string;
  readonly root: string;
}

export interface WrittenTree {
  readonly layers: readonly string[];
  readonly entries: readonly TreeEntry[];
}

/**
 * Checks and unpacks a layer, and returns its size. Afterwards, `folder` is complete, or does not exist. Rejects with a
 * description of the error.
 */
export async function unpack({ file, folder, digest, diffId, compression, bytesMax }: UnpackTask): Promise<number> {
  const draft = `${folder}.draft`;
  rmSync(draft, { recursive: true, force: true });
  mkdirSync(draft, { recursive: true, mode: 0o700 });
  try {
    // The digest is checked first, so that wrong bytes are never unpacked.
    const packed = createHash('sha256');
    await pipeline(createReadStream(file), packed);
    mustMatch('the layer', digest, packed);
    const plain = createHash('sha256');
    const limit = Math.min(bytesMax ?? layerUnpackedBytesMax, layerUnpackedBytesMax);
    const { entries, bytes } = await withFile(file, (source) =>
      readArchive(decompressed(source, compression), plain, draft, limit),
    );
    mustMatch('the unpacked layer', diffId, plain);
    writeFileSync(join(draft, 'index.json'), JSON.stringify(entries));
    rmSync(folder, { recursive: true, force: true });
    renameSync(draft, folder);
    return bytes;
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    throw error;
  }
}

/** Merges the layers of an image into one tree. Rejects with a description of the error. */
export function merge({ layers, file }: MergeTask): void {
  const tree = new ImageTree();
  let count = 0;
  let characters = 0;
  for (const layer of layers) {
    const text = readFileSync(join(layer, 'index.json'), 'utf8');
    characters += text.length;
    if (characters > imageNamesMax)
      throw new Error(`the names of the image have more than ${imageNamesMax} characters`);
    const entries = JSON.parse(text) as readonly LayerEntry[];
    count += entries.length;
    if (count > imageEntriesMax) throw new Error(`the image has more than ${imageEntriesMax} files`);
    tree.add(entries);
  }
  const written: WrittenTree = { layers, entries: tree.entries() };
  writeFileSync(file, JSON.stringify(written), { mode: 0o600 });
}

/**
 * Fills the folder of a container. Files are copied, because a container can write to them. If the file system supports
 * it, the copies share their data.
 */
export function layOut({ tree, root }: LayOutTask): void {
  const { layers, entries } = JSON.parse(readFileSync(tree, 'utf8')) as WrittenTree;
  mkdirSync(root, { recursive: true });
  for (const entry of entries) {
    const path = ContainerPath.of(entry.path).below(root);
    if (entry.type === 'directory') mkdirSync(path, { recursive: true, mode: entry.mode | 0o700 });
    else if (entry.type === 'file') {
      copyFileSync(join(layers[entry.layer] ?? '', String(entry.content)), path, constants.COPYFILE_FICLONE);
    } else if (system.hasSymbolicLinks) symlinkSync(entry.target, path);
  }
  if (!system.hasSymbolicLinks) copyLinkTargets(root, entries);
}

/** Settles after the file is closed, because Windows cannot remove its folder before. */
async function withFile<Result>(file: string, use: (source: Readable) => Promise<Result>): Promise<Result> {
  const source = createReadStream(file);
  const closed = new Promise<void>((resolve) => source.once('close', resolve));
  try {
    return await use(source);
  } finally {
    source.destroy();
    await closed;
  }
}

function decompressed(source: Readable, compression: Compression): Readable {
  if (compression === 'none') return source;
  const archive = compression === 'gzip' ? createGunzip() : createZstdDecompress();
  // The reader of the archive receives the error.
  pipeline(source, archive).catch(() => {});
  return archive;
}

const blockBytes = 512;

async function readArchive(
  source: Readable,
  plain: Hash,
  folder: string,
  bytesMax: number,
): Promise<{ readonly entries: readonly LayerEntry[]; readonly bytes: number }> {
  const reader = new EntryReader(folder, bytesMax);
  let bytes = 0;
  async function* parts(): AsyncGenerator<Uint8Array> {
    let head: Buffer = Buffer.alloc(0);
    for await (const part of source as AsyncIterable<Buffer>) {
      plain.update(part);
      bytes += part.length;
      if (bytes > bytesMax) throw tooMuch(bytesMax);
      if (head.length < magicBytes) {
        head = Buffer.concat([head, part.subarray(0, magicBytes)]);
        if (compressionOfBytes(head) !== 'none')
          throw new Error('the layer is compressed, and not as its manifest tells');
      }
      yield part;
    }
    // Some tools neither fill the last block nor write the two empty blocks at the end.
    if (bytes % blockBytes > 0) yield Buffer.alloc(3 * blockBytes - (bytes % blockBytes));
  }
  const warn = (code: string, message: string): void => {
    // An archive without entries is valid: the layer changes nothing.
    if (code !== 'TAR_BAD_ARCHIVE' || reader.entries.length > 0) throw new Error(message);
  };
  try {
    for await (const piece of tarPieces(parts(), warn)) {
      if (piece.type === 'entry') reader.take(piece.entry);
      else if (piece.type === 'body') reader.write(piece.data);
      else reader.close();
    }
  } finally {
    reader.close();
  }
  return { entries: reader.entries, bytes };
}

function tooMuch(bytesMax: number): Error {
  return new Error(`the layer unpacks to more than ${bytesMax} bytes`);
}

/** Stores the entries of an archive one by one. */
class EntryReader {
  readonly entries: LayerEntry[] = [];
  readonly #folder: string;
  readonly #bytesMax: number;
  /** The size of all entries so far. */
  #bytes = 0;
  /** The length of all paths so far. */
  #characters = 0;
  /** The file that is being written. */
  #file: number | null = null;

  constructor(folder: string, bytesMax: number) {
    this.#folder = folder;
    this.#bytesMax = bytesMax;
  }

  take(entry: EntryData): void {
    const { path, type, mode = 0o644, linkpath = '' } = entry;
    const verdict = judgeEntry({ path, type, mode, linkPath: linkpath });
    this.#bytes += entry.size;
    if (this.#bytes > this.#bytesMax) throw tooMuch(this.#bytesMax);
    this.#characters += path.length + linkpath.length;
    if (this.#characters > layerNamesMax)
      throw new Error(`the names of the layer have more than ${layerNamesMax} characters`);
    if (this.entries.length >= layerEntriesMax) throw new Error(`the layer has more than ${layerEntriesMax} entries`);
    if (verdict.type === 'refuse') throw new Error(verdict.message);
    const native = nativeOf(entry);
    if (verdict.type === 'entry') this.entries.push({ ...verdict.entry, native } as LayerEntry);
    if (verdict.type !== 'file') return;
    const content = this.entries.length;
    const { path: parts, mode: bits } = verdict;
    this.entries.push({ type: 'file', path: parts, mode: bits, content, sizeBytes: entry.size, native });
    this.#file = openSync(join(this.#folder, String(content)), 'wx', bits | 0o600);
  }

  /** Stores the next bytes of the last entry, if that is a file. */
  write(part: Uint8Array): void {
    if (this.#file === null) return;
    for (let at = 0; at < part.length;) at += writeSync(this.#file, part, at);
  }

  close(): void {
    if (this.#file !== null) closeSync(this.#file);
    this.#file = null;
  }
}

function nativeOf({ uid = 0, gid = 0, mode = 0o644, mtime }: EntryData): NativeAttributes {
  return { uid, gid, mode: mode & 0o7777, modifiedAt: Math.floor((mtime?.getTime() ?? 0) / millisecondsPerSecond) };
}

function mustMatch(what: string, digest: string, hash: Hash): void {
  const found = `sha256:${hash.digest('hex')}`;
  if (found !== digest) throw new Error(`${what} is ${found}, which is not the digest ${digest}`);
}
