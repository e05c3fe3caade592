/**
 * Carries out the steps (RUN, COPY, ADD and new folders) of one stage of a Dockerfile for `threemaster image build`.
 * Each step that changes files adds a layer, or takes it from the cache.
 */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { changedMode } from '../../shell/interpreter/modes.ts';
import { millisecondsPerSecond } from '../image-store/image-archive.ts';
import { type CopiedFile, type FoundFile, findSources, placeFiles } from '../images/build-files.ts';
import type { BuildStep, CopyStep, FolderStep, RunStep } from '../images/build-plan.ts';
import type { RunNetwork } from '../images/build-run.ts';
import type { ImageOrigin } from '../images/build-stages.ts';
import type { FileTree } from '../images/file-tree.ts';
import type { ImageConfig, InvalidInput } from '../images/manifest.ts';
import { findUser } from '../oci/users.ts';
import { accountsBytesMax } from '../programs/limits.ts';
import type { BuildCache } from './build-cache.ts';
import type { BuildContainers } from './build-containers.ts';
import type { LayerFiles } from './layer-files.ts';
import { type NewEntry, type StoredLayer, writeLayer } from './layer-writer.ts';

/** An image on this machine. */
export interface BuiltImage {
  readonly config: ImageConfig;
  readonly layers: readonly StoredLayer[];
}

export interface BuildTools {
  readonly cache: BuildCache;
  readonly files: LayerFiles;
  readonly containers: BuildContainers;
  readonly network: RunNetwork;
  /** The files of the build folder. */
  readonly folder: () => Promise<FileTree<NewEntry>>;
  /** Builds a stage or pulls an image, once. */
  readonly imageOf: (origin: ImageOrigin) => Promise<BuiltImage>;
}

type Layers = readonly StoredLayer[];
type Found = readonly FoundFile<NewEntry>[];

const folderMode = 0o755;
const nothing = new Uint8Array(0);

/** Returns the layer of a step, or null if it changes nothing. Rejects with a message for users. */
export async function buildStep(tools: BuildTools, step: BuildStep, layers: Layers): Promise<StoredLayer | null> {
  switch (step.type) {
    case 'run':
      return runStep(tools, step, layers);
    case 'folder':
      return makeFolder(tools, step, layers);
    case 'copy':
      return copyStep(tools, step, layers);
  }
}

/** Looks for the result of a step in the cache. `key` is all that the step depends on, except for the layers below. */
async function cached(
  { cache }: BuildTools,
  layers: Layers,
  key: object,
  work: () => Promise<StoredLayer | null>,
): Promise<StoredLayer | null> {
  const whole = { below: layers.map(({ diffId }) => diffId), ...key };
  const known = await cache.find(whole);
  if (known !== undefined) return known;
  const layer = await work();
  await cache.save(whole, layer);
  return layer;
}

function runStep(tools: BuildTools, { line, ...rest }: RunStep, layers: Layers): Promise<StoredLayer | null> {
  const network = rest.network ?? tools.network;
  return cached(tools, layers, { ...rest, network }, async () =>
    tools.containers.run({ ...rest, line }, network, await tools.files.unpack(layers)),
  );
}

function makeFolder(tools: BuildTools, { line, ...rest }: FolderStep, layers: Layers): Promise<StoredLayer | null> {
  return cached(tools, layers, { ...rest, keepsTimes: true }, async () => {
    const image = await tools.files.treeOf(layers);
    const owner = await ownerOf(rest.owner, image, line);
    return writeFiles(tools, placeFiles<NewEntry>(`${rest.path}/`, [], image), owner, null, line);
  });
}

async function copyStep(tools: BuildTools, step: CopyStep, layers: Layers): Promise<StoredLayer | null> {
  const { line, from, ...rest } = step;
  const origin = from === null ? null : await tools.imageOf(from);
  const source = origin === null ? await tools.folder() : null;
  const found = source === null ? null : accepted(findSources(step, source));
  const content = found === null ? origin?.layers.map(({ diffId }) => diffId) : await fingerprintsOf(found);
  // Layers of earlier versions have lost the times and the links of their files.
  return cached(tools, layers, { ...rest, content, keepsLinks: true }, async () => {
    const image = await tools.files.treeOf(layers);
    const files = found ?? accepted(findSources(step, await tools.files.treeOf(origin?.layers ?? [])));
    const owner = step.owner === null ? null : await ownerOf(step.owner, image, line);
    const documents = step.documents.map(({ name, text }): FoundFile<NewEntry> => {
      const file = { path: name, type: 'file', mode: 0o644, uid: 0, gid: 0, modifiedAt: now(), target: '' } as const;
      return { name, inside: null, file: { ...file, content: Buffer.from(text) } };
    });
    const { plain, unpacked } = await sorted(tools, files, step.unpacks && from === null);
    const placed = [
      ...(unpacked.length === 0 ? [] : (placeFiles(`${step.destination}/`, unpacked, image) ?? [])),
      ...(unpacked.length > 0 && plain.length + documents.length === 0
        ? []
        : (placeFiles(step.destination, [...plain, ...documents], image) ?? [])),
    ];
    return writeFiles(tools, placed, owner, step.mode, line);
  });
}

/** Separates the archives that ADD unpacks from the other files. */
async function sorted(
  { files }: BuildTools,
  found: Found,
  unpacks: boolean,
): Promise<{ readonly plain: Found; readonly unpacked: Found }> {
  const plain: FoundFile<NewEntry>[] = [];
  const unpacked: FoundFile<NewEntry>[] = [];
  for (const each of found) {
    const { content } = each.file;
    const canUnpack = unpacks && each.inside === null && 'file' in content;
    const tree = canUnpack ? await files.unpackArchive(content.file) : null;
    if (tree === null) plain.push(each);
    else unpacked.push(...Array.from(tree.all(), (file) => ({ file, inside: file.path, name: each.name })));
  }
  return { plain, unpacked };
}

/** The time of new files and folders. Copied ones keep theirs. */
function now(): number {
  return Math.floor(Date.now() / millisecondsPerSecond);
}

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

async function writeFiles(
  { cache }: BuildTools,
  placed: readonly CopiedFile<NewEntry>[] | null,
  owner: Owner | null,
  mode: string | null,
  line: number,
): Promise<StoredLayer | null> {
  if (placed === null) throw new Error(`line ${line}: the destination is a link that leads out of the image`);
  if (placed.length === 0) return null;
  const { uid, gid } = owner ?? { uid: 0, gid: 0 };
  const folder = { type: 'directory', mode: folderMode, uid, gid, modifiedAt: now(), target: '' } as const;
  const entries = placed.map(({ file, to }): NewEntry => {
    if (file === null) return { ...folder, path: to, content: nothing };
    return {
      ...file,
      ...owner,
      path: to,
      mode: mode === null ? file.mode : changedMode(mode, file.mode, file.type === 'directory'),
    };
  });
  return writeLayer(cache.layers, entries, null);
}

/** Finds a user and a group in the files of an image. A number without a group also stands for the group. */
async function ownerOf(owner: string, image: FileTree<NewEntry>, line: number): Promise<Owner> {
  const read = async (path: string): Promise<string> => {
    const content = image.find(image.resolve(path) ?? '')?.content ?? nothing;
    if (!('file' in content)) return '';
    if (content.sizeBytes <= accountsBytesMax) return readFile(content.file, 'utf8');
    throw new Error(`line ${line}: ${path} of the image has more than ${accountsBytesMax} bytes`);
  };
  const ofImage = /^\d+$/.test(owner) ? `${owner}:${owner}` : owner;
  const files = { passwd: await read('etc/passwd'), group: await read('etc/group') };
  try {
    return findUser({ ofImage, additionalGids: [] }, files);
  } catch (error) {
    throw new Error(`line ${line}: ${(error as Error).message}`, { cause: error });
  }
}

/** Returns what identifies files of the build folder. */
function fingerprintsOf(found: Found): Promise<readonly (readonly unknown[])[]> {
  const numbers = new Map<string, number>();
  const fingerprints = found.map(async ({ file, inside, name }, number) => {
    const { type, mode, target, content, inode } = file;
    // The number of an inode differs on each machine, so the place of its first name is used.
    const first = inode === undefined ? number : (numbers.get(inode) ?? number);
    if (inode !== undefined) numbers.set(inode, first);
    const hash = createHash('sha256');
    if ('file' in content) await pipeline(createReadStream(content.file), hash);
    return [inside, name, type, mode, target, 'file' in content ? hash.digest('hex') : '', number - first];
  });
  return Promise.all(fingerprints);
}

function accepted<Result extends object>(result: Result | InvalidInput): Result {
  if ((result as Partial<InvalidInput>).type !== 'invalid') return result as Result;
  throw new Error((result as InvalidInput).message);
}
