/**
 * Writes the layers of an image build as gzipped tar files, streaming so that no layer has to fit into memory. The same
 * input files give the same bytes.
 */
import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream } from 'node:fs';
import { rename } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { hexOf } from '../../../node/images/digest.ts';
import { blockBytes, headersOf, paddingOf } from '../image-store/image-archive.ts';
import type { StoredBlob } from '../images/push-flow.ts';

/** A layer in a file of this machine. */
export interface StoredLayer extends StoredBlob {
  /** The digest of the uncompressed layer. */
  readonly diffId: string;
  readonly file: string;
}

/** A file, folder or link of a new layer. */
export interface NewEntry {
  /** Without a slash at the beginning or the end. */
  readonly path: string;
  readonly type: 'directory' | 'file' | 'symlink';
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** When the content was last changed, in seconds since 1970. */
  readonly modifiedAt: number;
  /** The target of a symbolic link. Empty for others. */
  readonly target: string;
  /** The content of a file: bytes, or a file of this machine. */
  readonly content: Uint8Array | { readonly file: string; readonly sizeBytes: number };
  /** Equal for all names of a file. Absent for a file that has only one. */
  readonly inode?: string;
}

const types = { directory: 'Directory', file: 'File', symlink: 'SymbolicLink' } as const;

/**
 * Writes a layer to `folder`, under its digest. `archive` is a file with more entries and the end of the archive, or
 * null.
 */
export async function writeLayer(
  folder: string,
  entries: readonly NewEntry[],
  archive: string | null,
): Promise<StoredLayer> {
  const plain = createHash('sha256');
  const packed = createHash('sha256');
  let sizeBytes = 0;
  const draft = `${folder}/draft-${process.pid}-${Date.now()}`;
  await pipeline(
    Readable.from(archiveOf(entries, archive), { objectMode: false }),
    async function* (parts: AsyncIterable<Buffer>) {
      for await (const part of parts) {
        plain.update(part);
        yield part;
      }
    },
    createGzip(),
    async function* (parts: AsyncIterable<Buffer>) {
      for await (const part of parts) {
        packed.update(part);
        sizeBytes += part.length;
        yield part;
      }
    },
    createWriteStream(draft, { mode: 0o600 }),
  );
  const digest = `sha256:${packed.digest('hex')}`;
  const file = `${folder}/${hexOf(digest)}`;
  await rename(draft, file);
  return { digest, diffId: `sha256:${plain.digest('hex')}`, sizeBytes, file };
}

async function* archiveOf(entries: readonly NewEntry[], archive: string | null): AsyncGenerator<Uint8Array> {
  /** The first name of each file with several ones. The others are links to it. */
  const names = new Map<string, string>();
  for (const { path, type, mode, uid, gid, modifiedAt, target, content, inode } of entries) {
    const first = inode === undefined ? undefined : names.get(inode);
    if (first !== undefined) {
      yield* headersOf({ path, type: 'Link', mode, linkPath: first, uid, gid, modifiedAt }, 0);
      continue;
    }
    if (inode !== undefined) names.set(inode, path);
    const size = type !== 'file' ? 0 : 'file' in content ? content.sizeBytes : content.length;
    const name = type === 'directory' ? `${path}/` : path;
    yield* headersOf({ path: name, type: types[type], mode, linkPath: target, uid, gid, modifiedAt }, size);
    if (type === 'file') yield* 'file' in content ? bytesOf(content.file, path, size) : [content];
    yield paddingOf(size);
  }
  if (archive === null) yield new Uint8Array(2 * blockBytes);
  else yield* createReadStream(archive) as AsyncIterable<Buffer>;
}

/** The size is already in the archive, so the file must not have changed. */
async function* bytesOf(file: string, path: string, size: number): AsyncGenerator<Uint8Array> {
  if (size === 0) return;
  let bytes = 0;
  for await (const part of createReadStream(file, { end: size - 1 }) as AsyncIterable<Buffer>) {
    bytes += part.length;
    yield part;
  }
  if (bytes !== size) throw new Error(`${path} has changed while it was copied: build the image again`);
}
