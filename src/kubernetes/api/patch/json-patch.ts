/**
 * JSON Patch (RFC 6902) with the behaviour of kube-apiserver: a negative index counts from the end of a list, and
 * `replace` can add a missing member. It is atomic: operations run on a copy, so a failure has no effect.
 * Models github.com/evanphx/json-patch v4 patch.go, including its error messages.
 */
import {
  cloneJson,
  equalJson,
  fieldOf,
  isJsonObject,
  type Json,
  type JsonObject,
  jsonTypeOf,
  setField,
} from '../json/json.ts';
import { jsonText } from '../json/json-text.ts';

/** `malformed`: the patch is invalid (400). `failed`: the patch cannot be applied to the document (422). */
export type JsonPatchResult =
  | { readonly type: 'patched'; readonly value: Json }
  | { readonly type: 'malformed' | 'failed'; readonly message: string };

/**
 * How much `copy` operations can add to a document, as in kube-apiserver. Each copy of a part into itself doubles the
 * part.
 */
const copiedLengthMax = 3 * 1024 * 1024;

/** Applies a decoded patch document. Changes neither argument. */
export function applyJsonPatch(document: Json, patch: Json): JsonPatchResult {
  if (!Array.isArray(patch) || !patch.every(isJsonObject)) {
    const odd = Array.isArray(patch) ? patch.find((item) => !isJsonObject(item)) : patch;
    const type = Array.isArray(patch) ? 'jsonpatch.Operation' : 'jsonpatch.Patch';
    return {
      type: 'malformed',
      message: `json: cannot unmarshal ${jsonTypeOf(odd ?? null)} into Go value of type ${type}`,
    };
  }
  const patched: Document = { root: cloneJson(document), copiedLength: 0 };
  for (const operation of patch) {
    const problem = applyOperation(patched, operation);
    if (problem !== undefined) return { type: 'failed', message: problem };
  }
  return { type: 'patched', value: patched.root };
}

interface Document {
  root: Json;
  /** The length of the JSON that `copy` operations have added, in characters. */
  copiedLength: number;
}

/** A list or object of the document, and the last part of the pointer to its member. */
interface Location {
  readonly parent: Json[] | JsonObject;
  readonly key: string;
}

/** The value, which is undefined if an object does not have the member; or an error message. */
type Found = { readonly value: Json | undefined } | { readonly problem: string };

const missing = 'missing value';
/** The end of the message for a failed `test` operation. */
export const testFailed = 'test failed';
/** The start of the message for `copy` operations that exceed their limit. */
export const copiedTooMuch = 'Unable to complete the copy';

function applyOperation(document: Document, operation: JsonObject): string | undefined {
  const op = textOf(operation, 'op') ?? 'unknown';
  const path = textOf(operation, 'path');
  const value = cloneJson(fieldOf(operation, 'value') ?? null);
  if (!['add', 'remove', 'replace', 'test', 'move', 'copy'].includes(op)) return `Unexpected kind: ${op}`;
  if (path === undefined) return `${op} operation failed to decode path: ${missing}`;
  if (op === 'move' || op === 'copy') return transfer(document, op, textOf(operation, 'from'), path);
  if (path === '' && op === 'test') return equalJson(document.root, value) ? undefined : untrue(path);
  if (path === '' && op === 'replace') return replaceAll(document, value);
  const location = locate(document, path);
  if (location === undefined)
    return `${op} operation does not apply: doc is missing path: ${JSON.stringify(path)}: ${missing}`;
  if (op === 'add') return within(op, path, add(location, value));
  if (op === 'remove') return within(op, path, remove(location));
  const found = read(location);
  if (op === 'test') {
    if ('problem' in found) return within(op, path, found.problem);
    return equalJson(found.value ?? null, value) ? undefined : untrue(path);
  }
  if ('problem' in found) return `replace operation does not apply: doc is missing key: ${path}: ${missing}`;
  write(location, value);
  return undefined;
}

function replaceAll(document: Document, value: Json): string | undefined {
  if (typeof value !== 'object' || value === null) return 'replace operation value must be object or array';
  document.root = value;
  return undefined;
}

function transfer(document: Document, op: string, from: string | undefined, path: string): string | undefined {
  if (from === undefined) return `${op} operation failed to decode from: ${missing}`;
  const source = locate(document, from);
  if (source === undefined) return `${op} operation does not apply: doc is missing from path: ${from}: ${missing}`;
  const found = read(source);
  if ('problem' in found) return within(op, from, found.problem);
  const problem = op === 'move' ? remove(source) : undefined;
  if (problem !== undefined) return within(op, from, problem);
  const target = locate(document, path);
  if (target === undefined)
    return `${op} operation does not apply: doc is missing destination path: ${path}: ${missing}`;
  if (op === 'move') return within(op, path, add(target, found.value ?? null));
  document.copiedLength += jsonText(found.value ?? null).length;
  if (document.copiedLength > copiedLengthMax) {
    const increase = `the accumulated size increase of copy is ${document.copiedLength}`;
    return `${copiedTooMuch}, ${increase}, exceeding the limit ${copiedLengthMax}`;
  }
  return within(op, path, add(target, cloneJson(found.value ?? null)));
}

function add({ parent, key }: Location, value: Json): string | undefined {
  if (!Array.isArray(parent)) {
    setField(parent, key, value);
    return undefined;
  }
  // A new item can follow the last one. So a negative index counts from the position after the last item.
  const index = key === '-' ? parent.length : indexIn(parent.length + 1, key);
  if (typeof index === 'string') return index;
  parent.splice(index, 0, value);
  return undefined;
}

function remove({ parent, key }: Location): string | undefined {
  if (!Array.isArray(parent)) {
    if (!Object.hasOwn(parent, key)) return `Unable to remove nonexistent key: ${key}: ${missing}`;
    delete parent[key];
    return undefined;
  }
  const index = indexIn(parent.length, key);
  if (typeof index === 'string') return index;
  parent.splice(index, 1);
  return undefined;
}

function read({ parent, key }: Location): Found {
  if (!Array.isArray(parent)) return { value: fieldOf(parent, key) };
  const index = indexIn(parent.length, key);
  return typeof index === 'string' ? { problem: index } : { value: parent[index] };
}

/** Sets the value at a place that `read` has returned. */
function write({ parent, key }: Location, value: Json): void {
  if (Array.isArray(parent)) parent[indexIn(parent.length, key) as number] = value;
  else setField(parent, key, value);
}

/** Returns the index for a key among `count` positions, or an error message. -1 is the last position. */
function indexIn(count: number, key: string): number | string {
  if (!/^[+-]?\d+$/.test(key)) return `strconv.Atoi: parsing ${JSON.stringify(key)}: invalid syntax`;
  const index = Number(key);
  if (index >= count || index < -count) return `Unable to access invalid index: ${key}: invalid index referenced`;
  return index < 0 ? index + count : index + 0;
}

/** Follows a JSON Pointer up to its last part. Returns undefined if a part of the path does not exist. */
function locate(document: Document, path: string): Location | undefined {
  const keys = path
    .split('/')
    .slice(1)
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'));
  const key = keys.pop();
  let parent: Json | undefined = document.root;
  for (const step of keys) {
    if (typeof parent !== 'object' || parent === null) return undefined;
    const found = read({ parent, key: step });
    parent = 'problem' in found ? undefined : found.value;
  }
  return key === undefined || typeof parent !== 'object' || parent === null ? undefined : { parent, key };
}

function within(op: string, path: string, problem: string | undefined): string | undefined {
  return problem === undefined ? undefined : `error in ${op} for path: '${path}': ${problem}`;
}

function untrue(path: string): string {
  return `testing value ${path} failed: ${testFailed}`;
}

function textOf(operation: JsonObject, name: string): string | undefined {
  const value = fieldOf(operation, name);
  return typeof value === 'string' ? value : undefined;
}
