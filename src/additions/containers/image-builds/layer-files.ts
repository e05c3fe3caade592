/** Unpacks layers and archives, so that the next steps of a build can read and change their files. */
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createReadStream, createWriteStream } from 'node:fs';
import { open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { ImageStore } from '../image-store/image-store.ts';
import type { WrittenTree } from '../image-store/image-work.ts';
import { bounded } from '../image-store/registry-client.ts';
import { FileTree } from '../images/file-tree.ts';
import { layerUnpackedBytesMax } from '../images/limits.ts';
import { compressionOf, layerGzipType } from '../images/media-types.ts';
import type { NewEntry, StoredLayer } from './layer-writer.ts';

/** The programs that unpack an archive, by its first bytes, with their Debian packages. */
const unpackers = [
  { magic: '1f8b', tool: 'gzip', pack: 'gzip' },
  { magic: '425a68', tool: 'bzip2', pack: 'bzip2' },
  { magic: 'fd377a585a00', tool: 'xz', pack: 'xz-utils' },
  { magic: '28b52ffd', tool: 'zstd', pack: 'zstd' },
];
const magicBytesMax = 6;
const tarMagic = { at: 257, text: 'ustar' };
const nothing = new Uint8Array(0);

export class LayerFiles {
  readonly #images: ImageStore;
  /** The folder for archives without their compression. */
  readonly #folder: string;
  readonly #trees = new Map<string, Promise<FileTree<NewEntry>>>();
  #last = 0;

  constructor(images: ImageStore, folder: string) {
    this.#images = images;
    this.#folder = folder;
  }

  /** Unpacks layers into the store, and returns their digests. */
  async unpack(layers: readonly StoredLayer[]): Promise<readonly string[]> {
    for (const { file, digest, diffId, mediaType } of layers) {
      const compression = compressionOf(mediaType ?? layerGzipType) ?? 'gzip';
      await this.#images.addLayer({ file, digest, diffId, compression });
    }
    return layers.map(({ digest }) => digest);
  }

  /** Returns the files that result from layers, the lowest first. */
  treeOf(layers: readonly StoredLayer[]): Promise<FileTree<NewEntry>> {
    const key = layers.map(({ diffId }) => diffId).join();
    const tree = this.#trees.get(key) ?? this.unpack(layers).then((digests) => this.#read(digests));
    this.#trees.set(key, tree);
    return tree;
  }

  /** Returns the files of an archive, or null if the file is none. */
  async unpackArchive(file: string): Promise<FileTree<NewEntry> | null> {
    const head = (await firstBytes(file, 0, magicBytesMax)).toString('hex');
    const unpacker = unpackers.find(({ magic }) => head.startsWith(magic));
    let plain = file;
    if (unpacker !== undefined) {
      const { tool, pack } = unpacker;
      this.#last += 1;
      plain = join(this.#folder, `archive-${this.#last}`);
      await decompress(tool, file, plain).catch((error: NodeJS.ErrnoException) => {
        const isMissing = error.code === 'ENOENT';
        throw new Error(isMissing ? `${file} needs ${tool}: run "apt-get install ${pack}"` : error.message);
      });
    }
    const magic = await firstBytes(plain, tarMagic.at, tarMagic.text.length);
    if (magic.toString('latin1') !== tarMagic.text) return null;
    const hash = createHash('sha256');
    await pipeline(createReadStream(plain), hash);
    const digest = `sha256:${hash.digest('hex')}`;
    await this.#images.addLayer({ file: plain, digest, diffId: digest, compression: 'none' });
    return this.#read([digest]);
  }

  async #read(digests: readonly string[]): Promise<FileTree<NewEntry>> {
    const { layers, entries } = JSON.parse(await readFile(await this.#images.treeOf(digests), 'utf8')) as WrittenTree;
    const files = entries.map((entry): NewEntry => {
      const { path, type, native } = entry;
      const { uid = 0, gid = 0, modifiedAt = 0 } = native ?? {};
      const mode = native?.mode ?? (entry.type === 'symlink' ? 0o777 : entry.mode);
      const shared = { path, type, mode, uid, gid, modifiedAt, target: '', content: nothing };
      if (entry.type === 'symlink') return { ...shared, target: entry.written };
      if (entry.type === 'directory') return shared;
      const file = join(layers[entry.layer] ?? '', String(entry.content));
      return { ...shared, content: { file, sizeBytes: entry.sizeBytes }, inode: file };
    });
    return new FileTree(files);
  }
}

/** Rejects if the program is missing or fails, or if the content is too large for a layer. */
async function decompress(tool: string, file: string, plain: string): Promise<void> {
  const packed = await open(file);
  try {
    const child = spawn(tool, ['-dc'], { stdio: [packed.fd, 'pipe', 'inherit'] });
    await once(child, 'spawn');
    const ended = once(child, 'close');
    await pipeline(
      child.stdout as Readable,
      bounded(layerUnpackedBytesMax, `${file} unpacks to more`),
      createWriteStream(plain),
    );
    const [code] = (await ended) as [number | null];
    if (code !== 0) throw new Error(`${tool} cannot read ${file}`);
  } finally {
    await packed.close();
  }
}

async function firstBytes(file: string, at: number, count: number): Promise<Buffer> {
  const handle = await open(file);
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(count), 0, count, at);
    return buffer.subarray(0, bytesRead);
  } finally {
    await handle.close();
  }
}
