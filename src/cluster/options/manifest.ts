/** Reads manifests: YAML or JSON, with several documents and Lists. */

import { decodeText } from '../../base/text-file.ts';
import { isJsonObject, type Json, type JsonObject } from '../../kubernetes/api/json/json.ts';
import { forPrograms } from '../../kubernetes/api/json/json-for-programs.ts';
import { jsonText } from '../../kubernetes/api/json/json-text.ts';
import { textOfData } from '../../kubernetes/api/json/plain-data.ts';
import type { NewObject, TypedObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import { objectOf } from '../../kubernetes/api/object-tree.ts';
import { badRequest, isBadRequest } from '../../kubernetes/api/status-errors.ts';
import type { Environment, OperatingSystem } from './environment.ts';
import { needed } from './environment.ts';
import { manifestCharactersMax, readDocuments } from './yaml-file.ts';

/** A manifest: a YAML or JSON string, the path or URL of a file or a folder, bytes, or the objects themselves. */
export type Manifest = string | URL | Uint8Array | ManifestObject | readonly ManifestObject[];
/** An object of any kind, also with the types of @kubernetes/client-node. */
type ManifestObject = NewObject | TypedObject;

/** The keys that a document has twice, as when the `---` between two objects is missing. The last value counts. */
export interface Duplicates {
  readonly messages: readonly string[];
  readonly encoding: 'json' | 'yaml';
  /** The first object of the document. */
  readonly object: AnyObject | undefined;
  readonly file?: string;
}

export interface ManifestReading {
  /** Only objects of these kinds are returned. Default: all. */
  readonly kinds?: readonly string[];
  readonly onDuplicates?: (duplicates: Duplicates) => void;
}

/** Returns a reading that emits a warning for each duplicate key. */
export function warnsOfDuplicates({
  warn,
}: Pick<Environment, 'warn'>): Required<Pick<ManifestReading, 'onDuplicates'>> {
  return {
    onDuplicates: ({ messages, file = 'manifest' }) => {
      for (const message of messages) warn(`${file}: ${message}`, 'ManifestWarning');
    },
  };
}

export const composeProblem =
  'this is a Compose file, which Threemaster does not read: convert it to manifests with "kompose convert"';

function isComposeFile({ kind, services }: JsonObject): boolean {
  return kind === undefined && isJsonObject(services);
}

/** The file from which an object was read. It stays with the object while callers sort and filter them. */
const files = new WeakMap<object, string>();

/** Names an object of a manifest for an error: `ConfigMap web of /app/web.yaml`. */
export function describeObject(object: AnyObject, manifest: Manifest): string {
  const file = files.get(object) ?? files.get(manifest as object);
  return `${object.kind} ${object.metadata.name ?? 'without a name'}${file === undefined ? '' : ` of ${file}`}`;
}

/** Resolves with the objects of a manifest; see `parseManifest`. An error in a file begins with its path. */
export async function readManifest(
  manifest: Manifest,
  os: OperatingSystem | null,
  reading: ManifestReading = {},
): Promise<AnyObject[]> {
  const text = await manifestText(manifest, os);
  if (isFile(manifest)) return parseManifestFile(text, String(manifest), reading);
  // Objects have become JSON, which is read quickly at any size, and has no duplicate keys.
  const isText = typeof manifest === 'string' || manifest instanceof Uint8Array;
  return isText ? parseManifest(text, reading) : parseManifest(text, { kinds: reading.kinds ?? [] }, Infinity);
}

/** Does the same as `parseManifest`, but an error begins with the path. */
export function parseManifestFile(text: string, path: string, reading: ManifestReading): AnyObject[] {
  const onDuplicates = (found: Duplicates): void => reading.onDuplicates?.({ ...found, file: path });
  try {
    const objects = parseManifest(text, { ...reading, onDuplicates });
    for (const object of objects) files.set(object, path);
    return objects;
  } catch (error: unknown) {
    throw isBadRequest(error) ? badRequest(`${path}: ${error.message}`) : error;
  }
}

/** Returns whether a value names a file or a folder. */
export function isFile(manifest: unknown): manifest is string | URL {
  return manifest instanceof URL || (typeof manifest === 'string' && isPath(manifest));
}

function isPath(text: string): boolean {
  return !/[\r\n]|^\s*([{[#]|---|$)|:\s/.test(text);
}

/**
 * Resolves with the text of a manifest. A string of one line is the path of a file, unless it can only be YAML or JSON.
 * Rejects with TextFileError if the file does not exist or is not text.
 */
export async function manifestText(manifest: Manifest, os: OperatingSystem | null): Promise<string> {
  if (manifest instanceof Uint8Array) {
    const decoded = decodeText(manifest);
    if (decoded.type === 'refused') throw badRequest(`the manifest ${decoded.reason}`);
    return decoded.text;
  }
  const read = (file: string | URL): Promise<string> =>
    needed(os, 'a manifest in a file').readTextFile(file, manifestCharactersMax);
  if (typeof manifest === 'string') return isPath(manifest) ? read(manifest) : manifest;
  return manifest instanceof URL ? read(manifest) : textOfObjects(manifest);
}

function textOfObjects(objects: ManifestObject | readonly ManifestObject[]): string {
  if (typeof objects === 'object' && objects !== null)
    return textOfData({ kind: 'List', items: [objects].flat() }, jsonText);
  throw badRequest(`a manifest must be a string, a path, a URL, bytes or objects, not ${String(objects)}`);
}

/**
 * Returns the objects of a manifest in order, as kubectl reads them. Throws StatusError BadRequest with the position
 * of the error if the text is malformed.
 */
export function parseManifest(
  text: string,
  { kinds = [], onDuplicates }: ManifestReading = {},
  charactersMax = manifestCharactersMax,
): AnyObject[] {
  const documents = readDocuments(text, malformed, charactersMax);
  const isWanted = ({ kind }: Partial<AnyObject>): boolean => kinds.length === 0 || kinds.includes(kind ?? '');
  return documents.flatMap(({ tree, encoding, duplicates, line }, index) => {
    const objects = unfold(tree, isWanted, () => `document ${index + 1} at line ${line()}`);
    const messages = onDuplicates === undefined ? [] : duplicates();
    if (messages.length > 0) onDuplicates?.({ messages, encoding, object: objects[0] });
    return objects;
  });
}

function malformed(problem: string): Error {
  return badRequest(`error parsing manifest: ${problem}`);
}

/** Returns the objects in a document: itself, or the items of a list such as `List` or `ConfigMapList`. */
function unfold(document: Json, isWanted: (object: Partial<AnyObject>) => boolean, place: () => string): AnyObject[] {
  if (!isJsonObject(document)) {
    if (!isWanted({})) return [];
    throw badRequest(`a manifest document must be an object, but ${place()} is not`);
  }
  const { apiVersion, kind, items } = document;
  if (typeof kind === 'string' && kind.endsWith('List') && Array.isArray(items)) {
    // API servers write lists of one kind without the kind of the items.
    const type = { apiVersion: apiVersion ?? null, kind: kind.slice(0, -'List'.length) };
    return items.flatMap((item, index) =>
      unfold(isUntyped(item) ? { ...type, ...item } : item, isWanted, () => `item ${index + 1} of ${place()}`),
    );
  }
  const object = objectOf(document);
  if (!isWanted(object)) return [];
  if (isComposeFile(document)) throw badRequest(composeProblem);
  const missing = ['apiVersion', 'kind'].filter((field) => typeof document[field] !== 'string');
  if (missing.length > 0)
    throw badRequest(`apiVersion and kind must be set, but ${place()} has no ${missing.join(' and no ')}`);
  if (!isJsonObject(document['metadata'])) throw badRequest(`${kind}: metadata must be set, but ${place()} has none`);
  return [forPrograms(document) as AnyObject];
}

function isUntyped(item: Json): item is JsonObject {
  return isJsonObject(item) && item['apiVersion'] === undefined && item['kind'] === undefined;
}
