/**
 * Finds the images in an archive of `docker save` or `podman save`, from the list of its files. Supports the layout
 * with manifest.json, and the OCI layout with index.json. If an archive has both, manifest.json is used, because it has
 * the names as Docker shows them.
 * Models moby/moby image/tarexport, and opencontainers/image-spec image-layout.md.
 */
import { concatBytes, utf8 } from '../../../base/bytes.ts';
import { parseObject } from '../../../node/images/json-object.ts';
import { parseReference, withRegistry } from '../../../node/images/reference.ts';
import { indexDepthMax } from './limits.ts';
import { type InvalidInput } from './manifest.ts';
import { type Compression, configType, layerType, manifestType } from './media-types.ts';

export interface ArchivedFile {
  readonly type: 'file';
  readonly digest: string;
  readonly sizeBytes: number;
  /** The compression that the first bytes show. */
  readonly compression: Compression;
  /** The content, if it may be JSON. */
  readonly text: Uint8Array | null;
}

/** The files and links of an archive by path. A link is the path of another entry. */
export type ArchiveEntries = ReadonlyMap<string, ArchivedFile | { readonly type: 'link'; readonly path: string }>;

export interface ArchivedManifest {
  /** Null for the manifest of the image itself, which is pushed under the tag. */
  readonly digest: string | null;
  readonly mediaType: string;
  readonly bytes: Uint8Array;
}

export interface ArchivedImage {
  /** The repository and tag, without a registry. Null if the image has no name in the archive. */
  readonly name: ImageName | null;
  /** The digests of the layers and configurations. */
  readonly blobs: readonly string[];
  /** In the order in which they must be pushed. */
  readonly manifests: readonly ArchivedManifest[];
}

export interface ImageName {
  readonly repository: string;
  readonly tag: string;
}

type Json = Readonly<Record<string, unknown>>;
type Images = readonly ArchivedImage[] | InvalidInput;

const again = 'the archive is incomplete: save the image again';

/** Returns the images of an archive, or a description of what is wrong with it. */
export function findImages(entries: ArchiveEntries): Images {
  const images = readImages(entries);
  if ('type' in images) return images;
  if (images.length === 0) return invalidInput('it contains no images: save one again');
  const digests = new Map<string, string>();
  for (const { name, blobs } of images) {
    if (name === null) continue;
    const text = `${name.repository}:${name.tag}`;
    const content = blobs.join();
    if ((digests.get(text) ?? content) !== content) {
      return invalidInput(
        `two of its images would be called ${text} here: save them as separate archives, and use --as`,
      );
    }
    digests.set(text, content);
  }
  return images;
}

/** Returns the path of an entry in an archive without `.` and `..`. */
export function archivePath(path: string): string {
  const parts: string[] = [];
  for (const part of path.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '' && part !== '.') parts.push(part);
  }
  return parts.join('/');
}

function readImages(entries: ArchiveEntries): Images {
  const list = fileAt(entries, 'manifest.json');
  if (list !== null) return findListed(entries, list);
  const index = fileAt(entries, 'index.json');
  if (index !== null) return findIndexed(entries, index);
  return invalidInput(
    'it has neither manifest.json nor index.json, so it is no archive of images: make one with `docker save` or `podman save`, not with `export`',
  );
}

/**
 * Returns the name of an image in the cluster's registry: `docker.io/library/nginx` is `nginx:latest`, and
 * `ghcr.io/me/shop:v1` is `me/shop:v1`. Returns null if the name is invalid.
 */
export function nameInRegistry(name: string): ImageName | null {
  const reference = parseReference(withRegistry(name));
  if (reference === null || reference.tag === null) return null;
  const { registry, repository, tag } = reference;
  return { repository: registry.endsWith('docker.io') ? repository.replace(/^library\//, '') : repository, tag };
}

// --- manifest.json ---------------------------------------------------------------------------------------------------

function findListed(entries: ArchiveEntries, { text }: ArchivedFile): Images {
  const list = text === null ? null : parseList(text);
  if (list === null) return invalidInput('its manifest.json is no list of images');
  const images: ArchivedImage[] = [];
  for (const image of list) {
    const found = listedImage(entries, image);
    if ('type' in found) return found;
    images.push(...found);
  }
  return images;
}

function parseList(text: Uint8Array): readonly Json[] | null {
  // The parser accepts objects only.
  const { list } = parseObject(concatBytes([utf8('{"list":'), text, utf8('}')])) ?? {};
  const isList = Array.isArray(list) && list.every((each) => typeof each === 'object' && each !== null);
  return isList ? (list as Json[]) : null;
}

/** Returns the image once for each of its names. */
function listedImage(entries: ArchiveEntries, image: Json): Images {
  const { Config: configPath, Layers: layerPaths, RepoTags: names } = image;
  if (typeof configPath !== 'string' || !Array.isArray(layerPaths)) {
    return invalidInput('its manifest.json names no configuration or no layers');
  }
  const files: ArchivedFile[] = [];
  for (const path of [configPath, ...(layerPaths as unknown[])]) {
    const file = fileAt(entries, String(path));
    if (file === null) return invalidInput(`its manifest.json names ${String(path)}, which is missing: ${again}`);
    files.push(file);
  }
  const [config, ...layers] = files;
  const bytes = utf8(
    JSON.stringify({
      schemaVersion: 2,
      mediaType: manifestType,
      config: describe(configType, config as ArchivedFile),
      layers: layers.map((layer) => describe(layerType(layer.compression), layer)),
    }),
  );
  const blobs = [...new Set(files.map(({ digest }) => digest))];
  const manifests = [{ digest: null, mediaType: manifestType, bytes }];
  const texts = Array.isArray(names) && names.length > 0 ? (names as unknown[]).map(String) : [null];
  return named(texts, { blobs, manifests });
}

function describe(mediaType: string, { digest, sizeBytes }: ArchivedFile): object {
  return { mediaType, digest, size: sizeBytes };
}

// --- index.json ------------------------------------------------------------------------------------------------------

function findIndexed(entries: ArchiveEntries, { text }: ArchivedFile): Images {
  const { manifests } = (text === null ? null : parseObject(text)) ?? {};
  if (!Array.isArray(manifests)) return invalidInput('its index.json names no manifests');
  const byDigest = new Map<string, ArchivedFile>();
  for (const entry of entries.values()) if (entry.type === 'file') byDigest.set(entry.digest, entry);
  const images: ArchivedImage[] = [];
  for (const descriptor of manifests as (Json | null)[]) {
    const content = contentOf(byDigest, descriptor ?? {}, 0);
    if (content === null) return invalidInput(`${String(descriptor?.['digest'])} or a part of it is missing: ${again}`);
    const manifests = content.manifests.map((each, at, all) =>
      at < all.length - 1 ? each : { ...each, digest: null },
    );
    const found = named([annotatedName(descriptor ?? {})], { blobs: content.blobs, manifests });
    if ('type' in found) return found;
    images.push(...found);
  }
  return images;
}

type Content = Omit<ArchivedImage, 'name'>;

/**
 * Returns a manifest with all that it refers to. Returns null if something is missing. An index can name images for
 * other platforms that were not saved: they are left out.
 */
function contentOf(files: ReadonlyMap<string, ArchivedFile>, descriptor: Json, depth: number): Content | null {
  const digest = String(descriptor['digest']);
  const bytes = files.get(digest)?.text ?? null;
  const json = bytes === null ? null : parseObject(bytes);
  if (bytes === null || json === null || depth > indexDepthMax) return null;
  const mediaType = String(json['mediaType'] ?? descriptor['mediaType']);
  const { config, layers = [], manifests } = json;
  if (!Array.isArray(manifests)) {
    const blobs = [config, ...(Array.isArray(layers) ? (layers as unknown[]) : [])].map(digestIn);
    if (!blobs.every((each) => files.has(each))) return null;
    return { blobs: [...new Set(blobs)], manifests: [{ digest, mediaType, bytes }] };
  }
  const inner = (manifests as Json[]).map((each) => ({ each, content: contentOf(files, each ?? {}, depth + 1) }));
  const there = inner.filter((part): part is { each: Json; content: Content } => part.content !== null);
  const isWhole = there.length === inner.length;
  // A changed index has another digest, so an outer index could not name it.
  if (there.length === 0 || (!isWhole && depth > 0)) return null;
  const own = isWhole ? bytes : utf8(JSON.stringify({ ...json, manifests: there.map(({ each }) => each) }));
  return {
    blobs: [...new Set(there.flatMap(({ content }) => content.blobs))],
    manifests: [...there.flatMap(({ content }) => content.manifests), { digest, mediaType, bytes: own }],
  };
}

function digestIn(descriptor: unknown): string {
  return String((descriptor as { readonly digest?: unknown } | null | undefined)?.digest);
}

/** Returns the name in the annotations of containerd or Podman. Other tools write only a tag there. */
function annotatedName({ annotations }: Json): string | null {
  const known = (annotations ?? {}) as Readonly<Record<string, unknown>>;
  const whole = known['io.containerd.image.name'];
  if (typeof whole === 'string') return whole;
  const name = known['org.opencontainers.image.ref.name'];
  return typeof name === 'string' && /[/:]/.test(name) ? name : null;
}

// --- Common ----------------------------------------------------------------------------------------------------------

function named(names: readonly (string | null)[], content: Content): Images {
  const images: ArchivedImage[] = [];
  for (const text of names) {
    const name = text === null ? null : nameInRegistry(text);
    if (text !== null && name === null)
      return invalidInput(`${JSON.stringify(text)} is no name of an image with a tag`);
    images.push({ name, ...content });
  }
  return images;
}

/** Returns the file at a path. Follows links. */
function fileAt(entries: ArchiveEntries, path: string): ArchivedFile | null {
  let entry = entries.get(path);
  for (let steps = 0; entry?.type === 'link' && steps < entries.size; steps += 1) entry = entries.get(entry.path);
  return entry?.type === 'file' ? entry : null;
}

function invalidInput(message: string): InvalidInput {
  return { type: 'invalid', message };
}
