/**
 * Parses manifests, indexes and configurations from untrusted bytes. Invalid ones give an `InvalidInput` result, not
 * an exception.
 * Models opencontainers/image-spec manifest.md, image-index.md, config.md.
 */

import { isDigest } from '../../../node/images/digest.ts';
import { isObject, type Json, parseObject } from '../../../node/images/json-object.ts';
import { layerBytesMax, layersMax } from './limits.ts';
import { type Compression, compressionOf, dockerListType, indexType } from './media-types.ts';

interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly sizeBytes: number;
}

export interface LayerDescriptor extends Descriptor {
  readonly compression: Compression;
}

/** `os` and `architecture` are empty if the index does not name the platform. */
export interface IndexEntry extends Descriptor {
  readonly os: string;
  readonly architecture: string;
  /** Such as `v3` for newer processors of an architecture. Empty for all of them. */
  readonly variant: string;
}

export interface ImageManifest {
  readonly type: 'image';
  readonly config: Descriptor;
  /** The lowest layer comes first. */
  readonly layers: readonly LayerDescriptor[];
}

export interface ImageIndex {
  readonly type: 'index';
  readonly entries: readonly IndexEntry[];
}

export interface InvalidInput {
  readonly type: 'invalid';
  readonly message: string;
}

/** The settings of an image for its containers. */
export interface ImageConfig {
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly workingDirectory: string;
  /** `USER[:GROUP]` as names or numbers. Absent for root. Only Linux containers use it. */
  readonly user?: string;
  /** The signal that stops the program, such as `SIGQUIT`. Absent for SIGTERM. Only Linux containers use it. */
  readonly stopSignal?: string;
  readonly description?: ImageDescription;
  /** The digests of the uncompressed layers, the lowest first. */
  readonly diffIds: readonly string[];
}

/** What Docker stores with an image, but no container needs here. Images that are built on it inherit it. */
export interface ImageDescription {
  readonly Labels?: Readonly<Record<string, string>>;
  /** By their names, such as `80/tcp`. */
  readonly ExposedPorts?: Readonly<Record<string, object>>;
  readonly Volumes?: Readonly<Record<string, object>>;
  readonly Healthcheck?: Healthcheck;
  /** The shell for commands that are no lists. */
  readonly Shell?: readonly string[];
}

/** Times are in nanoseconds. */
export interface Healthcheck {
  readonly Test: readonly string[];
  readonly Interval?: number;
  readonly Timeout?: number;
  readonly StartPeriod?: number;
  readonly StartInterval?: number;
  readonly Retries?: number;
}

const descriptionNames = ['Labels', 'ExposedPorts', 'Volumes', 'Healthcheck', 'Shell'] as const;

/** The platform in an index for images that were made for this runtime. */
const ownPlatform = { os: 'javascript', architecture: 'any' } as const;

function invalidInput(message: string): InvalidInput {
  return { type: 'invalid', message };
}

/**
 * Parses a manifest or an index. Its own `mediaType` decides which it is. If it has none, the argument is used, which
 * comes from the header of the response.
 */
export function parseManifest(bytes: Uint8Array, mediaType: string): ImageManifest | ImageIndex | InvalidInput {
  const json = parseObject(bytes);
  if (json === null) return invalidInput('the manifest is no JSON object');
  if (json['schemaVersion'] !== 2) return invalidInput('the manifest is of schema version 1, which is not supported');
  const type = typeof json['mediaType'] === 'string' ? json['mediaType'] : mediaType;
  const isIndex = type === indexType || type === dockerListType || (!('config' in json) && 'manifests' in json);
  return isIndex ? parseIndex(json) : parseImage(json);
}

function parseImage(json: Json): ImageManifest | InvalidInput {
  const config = descriptorOf(json['config']);
  if (config === null) return invalidInput('the manifest names no configuration');
  const layers = json['layers'];
  if (!Array.isArray(layers)) return invalidInput('the manifest names no layers');
  if (layers.length > layersMax) return invalidInput(`the image has ${layers.length} layers, more than ${layersMax}`);
  const read: LayerDescriptor[] = [];
  for (const layer of layers) {
    const descriptor = descriptorOf(layer);
    if (descriptor === null) return invalidInput('the manifest has a layer without a digest or a size');
    const compression = compressionOf(descriptor.mediaType);
    if (compression === null) {
      return invalidInput(
        `layer ${descriptor.digest} is ${JSON.stringify(descriptor.mediaType)}, which holds no files`,
      );
    }
    if (descriptor.sizeBytes > layerBytesMax) {
      return invalidInput(`layer ${descriptor.digest} has ${descriptor.sizeBytes} bytes, more than ${layerBytesMax}`);
    }
    read.push({ ...descriptor, compression });
  }
  return { type: 'image', config, layers: read };
}

function parseIndex(json: Json): ImageIndex | InvalidInput {
  const manifests = json['manifests'];
  if (!Array.isArray(manifests)) return invalidInput('the index names no manifests');
  const entries = manifests.flatMap((each: unknown): IndexEntry[] => {
    const descriptor = descriptorOf(each);
    if (descriptor === null || !isObject(each)) return [];
    const platform = isObject(each['platform']) ? each['platform'] : {};
    const { os = '', architecture = '', variant = '' } = platform as Readonly<Record<string, unknown>>;
    return [{ ...descriptor, os: String(os), architecture: String(architecture), variant: String(variant) }];
  });
  return { type: 'index', entries };
}

function descriptorOf(value: unknown): Descriptor | null {
  if (!isObject(value)) return null;
  const { mediaType, digest, size } = value;
  if (typeof mediaType !== 'string' || typeof digest !== 'string' || !isDigest(digest)) return null;
  return Number.isSafeInteger(size) && (size as number) >= 0 ? { mediaType, digest, sizeBytes: size as number } : null;
}

/**
 * Chooses an image of an index, in this order: one for this runtime, one for Linux on amd64, another one for Linux, the
 * first one. Images for Linux are preferred because their files have the expected paths. No platform is refused,
 * because JavaScript runs on all of them. Attestations are ignored, because they only describe other entries.
 */
export function chooseManifest({ entries }: ImageIndex): IndexEntry | null {
  const images = entries.filter(({ os }) => os !== 'unknown');
  const own = images.find(({ os, architecture }) => os === ownPlatform.os && architecture === ownPlatform.architecture);
  const linux = images.filter(({ os }) => os === 'linux');
  return own ?? linux.find(({ architecture }) => architecture === 'amd64') ?? linux[0] ?? images[0] ?? null;
}

/** The variants that every processor of an architecture can run. */
const usualVariants = new Set(['', 'v1', 'v8']);

/**
 * Returns the images of an index that can run as Linux containers, the best first. Other architectures and images with
 * JavaScript cannot. The last ones have no whole platform in the index, so their configuration has to be checked.
 */
export function linuxManifests({ entries }: ImageIndex, architecture: string): readonly IndexEntry[] {
  const own = entries.filter((entry) => entry.os === 'linux' && entry.architecture === architecture);
  return [
    ...own.filter(({ variant }) => usualVariants.has(variant)),
    ...own.filter(({ variant }) => !usualVariants.has(variant)),
    ...entries.filter(
      (entry) => !hasPlatform(entry) && fits(entry.os, 'linux') && fits(entry.architecture, architecture),
    ),
  ];
}

function fits(found: string, wanted: string): boolean {
  return found === '' || found === wanted;
}

/** Returns whether the index says what the image is for. */
export function hasPlatform({ os, architecture }: IndexEntry): boolean {
  return os !== '' && architecture !== '';
}

/** Returns whether a configuration is of an image for Linux on this architecture, or for every platform. */
export function isForLinux(config: Uint8Array, architecture: string): boolean {
  const { os = 'linux', architecture: found = architecture } = parseObject(config) ?? {};
  return (os === 'linux' && found === architecture) || os === ownPlatform.os;
}

/** Parses the configuration of an image. */
export function parseConfig(bytes: Uint8Array): ImageConfig | InvalidInput {
  const json = parseObject(bytes);
  if (json === null) return invalidInput('the configuration is no JSON object');
  const config = isObject(json['config']) ? json['config'] : {};
  const rootfs = isObject(json['rootfs']) ? json['rootfs'] : {};
  const entrypoint = texts(config['Entrypoint']);
  const command = texts(config['Cmd']);
  const env = texts(config['Env']);
  const diffIds = texts(rootfs['diff_ids']);
  const folder = config['WorkingDir'] ?? '';
  if (entrypoint === null || command === null || env === null || typeof folder !== 'string') {
    return invalidInput('the configuration is malformed');
  }
  if (diffIds === null || !diffIds.every(isDigest)) return invalidInput('the configuration names its layers wrongly');
  const { User: user, StopSignal: stopSignal } = config;
  const described = descriptionNames.filter((name) => typeof config[name] === 'object' && config[name] !== null);
  return {
    entrypoint,
    command,
    env: env.map(variableOf),
    workingDirectory: folder,
    ...(typeof user === 'string' && user !== '' ? { user } : {}),
    ...(typeof stopSignal === 'string' && stopSignal !== '' ? { stopSignal } : {}),
    ...(described.length === 0
      ? {}
      : { description: Object.fromEntries(described.map((name) => [name, config[name]])) }),
    diffIds,
  };
}

function texts(value: unknown): readonly string[] | null {
  if (value === undefined || value === null) return [];
  return Array.isArray(value) && value.every((each) => typeof each === 'string') ? (value as string[]) : null;
}

function variableOf(text: string): { readonly name: string; readonly value: string } {
  const at = text.indexOf('=');
  return at < 0 ? { name: text, value: '' } : { name: text.slice(0, at), value: text.slice(at + 1) };
}
