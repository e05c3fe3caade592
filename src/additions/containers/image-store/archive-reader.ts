/** Reads an archive of images piece by piece, so that its size does not matter. Gzip is decompressed. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { pipeline, type Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import type { EntryData } from 'tar';
import { type ArchivedFile, type ArchiveEntries, archivePath } from '../images/archived-images.ts';
import { archiveFilesMax, archiveTextBytesMax, manifestBytesMax } from '../images/limits.ts';
import { compressionOfBytes, magicBytes } from '../images/media-types.ts';
import { type TarPiece, tarPieces } from './tar-pieces.ts';

export interface ArchiveContents {
  readonly entries: ArchiveEntries;
  /** The digest of each entry, in the order of the archive. Null for links and folders. */
  readonly digests: readonly (string | null)[];
}

const expected = 'expected an archive of `docker save` or `podman save`';

/** Yields the entries of an archive with their contents. Throws an error with a description if it is damaged. */
export async function* readPieces(file: string): AsyncGenerator<TarPiece, void> {
  const incomplete = (format: string, problem: string, cause?: unknown): Error =>
    new Error(`${file} is not a complete ${format} archive (${problem}): ${expected}`, { cause });
  try {
    yield* tarPieces(await openArchive(file), (_code, message) => {
      throw incomplete('tar', message);
    });
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    if (code.startsWith('Z_')) throw incomplete('gzip', message, error);
    throw code.startsWith('TAR_') ? incomplete('tar', message, error) : error;
  }
}

async function openArchive(file: string): Promise<Readable> {
  const handle = await open(file).catch((error: NodeJS.ErrnoException) => {
    const reason = error.code === 'ENOENT' ? 'there is no such file' : error.message;
    throw new Error(`${file} cannot be read, ${reason}: ${expected}`, { cause: error });
  });
  const head = Buffer.alloc(magicBytes);
  try {
    // An archive is read twice, which a pipe does not allow.
    if (!(await handle.stat()).isFile()) throw new Error(`${file} is not a regular file: ${expected}`);
    await handle.read(head, 0, magicBytes, 0);
  } finally {
    await handle.close();
  }
  const compression = compressionOfBytes(head);
  if (compression === 'zstd') throw new Error(`${file} is compressed by zstd: decompress it first, with \`unzstd\``);
  const source = createReadStream(file);
  // The reader receives the error.
  return compression === 'none' ? source : pipeline(source, createGunzip(), () => {});
}

/** Reads the list of files, with their digests, and the files that may be JSON. */
export async function readContents(file: string): Promise<ArchiveContents> {
  const entries = new Map<string, ArchivedFile | { readonly type: 'link'; readonly path: string }>();
  const digests: (string | null)[] = [];
  let textBytes = 0;
  let current: FileReader | null = null;
  for await (const piece of readPieces(file)) {
    if (piece.type === 'body') current?.add(piece.data);
    else if (piece.type === 'entry') {
      const { type, path, linkpath = '' } = piece.entry;
      if (digests.length >= archiveFilesMax) {
        throw new Error(`${file} has more than ${archiveFilesMax} files: ${expected}`);
      }
      current = type === 'File' || type === 'OldFile' ? new FileReader(piece.entry) : null;
      // A hard link names a path in the archive, a symbolic link one in its own folder.
      if (type === 'Link') entries.set(archivePath(path), { type: 'link', path: archivePath(linkpath) });
      if (type === 'SymbolicLink')
        entries.set(archivePath(path), { type: 'link', path: archivePath(`${path}/../${linkpath}`) });
    } else {
      const found = current?.end() ?? null;
      digests.push(found?.digest ?? null);
      if (current === null || found === null) continue;
      textBytes += found.text?.length ?? 0;
      if (textBytes > archiveTextBytesMax) {
        throw new Error(`${file} has more than ${archiveTextBytesMax} bytes of JSON: ${expected}`);
      }
      entries.set(archivePath(current.path), found);
    }
  }
  return { entries, digests };
}

/** Collects what is known about a file. */
class FileReader {
  readonly path: string;
  readonly #hash = createHash('sha256');
  readonly #sizeBytes: number;
  #head: Uint8Array = new Uint8Array(0);
  #text: Uint8Array[] | null;

  constructor({ path, size }: EntryData) {
    this.path = path;
    this.#sizeBytes = size;
    this.#text = size <= manifestBytesMax ? [] : null;
  }

  add(bytes: Uint8Array): void {
    this.#hash.update(bytes);
    if (this.#head.length < magicBytes) {
      this.#head = Buffer.concat([this.#head, bytes.subarray(0, magicBytes)]);
      if (!/^[[{\s]/.test(String.fromCharCode(this.#head[0] ?? 0))) this.#text = null;
    }
    this.#text?.push(bytes);
  }

  end(): ArchivedFile {
    const text = this.#text === null ? null : Buffer.concat(this.#text);
    const digest = `sha256:${this.#hash.digest('hex')}`;
    return { type: 'file', digest, sizeBytes: this.#sizeBytes, compression: compressionOfBytes(this.#head), text };
  }
}
