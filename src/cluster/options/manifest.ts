/** Reads manifests: YAML or JSON, with several documents and Lists. */

import { decodeText, plainText } from '../../base/text-file.ts';
import { isJsonObject, type Json, type JsonObject } from '../../kubernetes/api/json/json.ts';
import { forPrograms } from '../../kubernetes/api/json/json-for-programs.ts';
import { jsonText } from '../../kubernetes/api/json/json-text.ts';
import { textOfData } from '../../kubernetes/api/json/plain-data.ts';
import type { NewObject, TypedObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { AnyObject } from '../../kubernetes/api/object-meta.ts';
import { objectOf } from '../../kubernetes/api/object-tree.ts';
import { badRequest, isBadRequest } from '../../kubernetes/api/status-errors.ts';
import { YamlError } from '../../kubernetes/api/yaml/read-document.ts';
import { readStream } from '../../kubernetes/api/yaml/read-stream.ts';
import type { OperatingSystem } from './environment.ts';
import { needed } from './environment.ts';
import { yamlErrorText } from './yaml-error-text.ts';

/** A manifest: a YAML or JSON string, the path or URL of a file, its bytes, or the objects themselves. */
export type Manifest = string | URL | Uint8Array | ManifestObject | readonly ManifestObject[];
/** An object of any kind, also with the types of @kubernetes/client-node. */
type ManifestObject = NewObject | TypedObject;

/**
 * Matches a line that is indented with special spaces, as in text copied from web pages. YAML treats them as letters.
 */
const foreignSpace = /^ *[\u00A0\u2000-\u200B\u202F\u3000]/m;

/** Resolves with the objects of a manifest; see `parseManifest`. An error in a file begins with its path. */
export async function readManifest(
  manifest: Manifest,
  os: OperatingSystem | null,
  kinds: readonly string[] = [],
): Promise<AnyObject[]> {
  const text = await manifestText(manifest, os);
  try {
    return parseManifest(text, kinds);
  } catch (error: unknown) {
    throw isBadRequest(error) && isFile(manifest) ? badRequest(`${manifest}: ${error.message}`) : error;
  }
}

function isFile(manifest: Manifest): boolean {
  return manifest instanceof URL || (typeof manifest === 'string' && !/[\r\n]|^\s*([{[#]|---|$)|:\s/.test(manifest));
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
  const read = (file: string | URL): Promise<string> => needed(os, 'a manifest in a file').readTextFile(file);
  if (typeof manifest === 'string') return isFile(manifest) ? read(manifest) : plainText(manifest);
  return manifest instanceof URL ? read(manifest) : textOfObjects(manifest);
}

function textOfObjects(objects: ManifestObject | readonly ManifestObject[]): string {
  if (typeof objects === 'object' && objects !== null)
    return textOfData({ kind: 'List', items: [objects].flat() }, jsonText);
  throw badRequest(`a manifest must be a string, a path, a URL, bytes or objects, not ${String(objects)}`);
}

/**
 * Returns the objects of a manifest in order, as kubectl reads them. If `kinds` are given, returns only objects of
 * these kinds. Throws StatusError BadRequest with the position of the error if the text is malformed.
 */
export function parseManifest(text: string, kinds: readonly string[] = []): AnyObject[] {
  const documents = documentsIn(text);
  if (foreignSpace.test(text)) refuseForeignSpaces(documents, text);
  const isWanted = ({ kind }: Partial<AnyObject>): boolean => kinds.length === 0 || kinds.includes(kind ?? '');
  return documents.flatMap((document) => unfold(document, isWanted));
}

function documentsIn(text: string): readonly Json[] {
  try {
    return readStream(text);
  } catch (error: unknown) {
    throw error instanceof YamlError ? malformed(yamlErrorText(error, text)) : error;
  }
}

function refuseForeignSpaces(documents: readonly Json[], text: string): void {
  const key = firstForeignKey(documents);
  if (key === undefined) return;
  const line = text.split('\n').findIndex((each) => each.replace(/^ */, '').startsWith(key)) + 1;
  throw malformed(
    `line ${line} is indented with a character that YAML does not allow, such as a no-break space; use plain spaces`,
  );
}

/** Returns a field name that begins with a special space. */
function firstForeignKey(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  for (const [name, inner] of Object.entries(value)) {
    const found = foreignSpace.test(name) ? name : firstForeignKey(inner);
    if (found !== undefined) return found;
  }
  return undefined;
}

function malformed(problem: string): Error {
  return badRequest(`error parsing manifest: ${problem}`);
}

/** Returns the objects in a document: itself, or the items of a list such as `List` or `ConfigMapList`. */
function unfold(document: Json, isWanted: (object: Partial<AnyObject>) => boolean): AnyObject[] {
  if (!isJsonObject(document)) {
    if (!isWanted({})) return [];
    throw badRequest('a manifest document must be an object');
  }
  const { apiVersion, kind, items } = document;
  if (typeof kind === 'string' && kind.endsWith('List') && Array.isArray(items)) {
    // API servers write lists of one kind without the kind of the items.
    const type = { apiVersion: apiVersion ?? null, kind: kind.slice(0, -'List'.length) };
    return items.flatMap((item) => unfold(isUntyped(item) ? { ...type, ...item } : item, isWanted));
  }
  const object = objectOf(document);
  if (!isWanted(object)) return [];
  if (typeof apiVersion !== 'string' || typeof kind !== 'string') throw badRequest('apiVersion and kind must be set');
  if (!isJsonObject(document['metadata'])) throw badRequest(`${kind}: metadata must be set`);
  return [forPrograms(document) as AnyObject];
}

function isUntyped(item: Json): item is JsonObject {
  return isJsonObject(item) && item['apiVersion'] === undefined && item['kind'] === undefined;
}
