/** Parses request bodies in JSON or YAML. Protobuf depends on the kind, so src/kubernetes/kinds reads it. */
import { utf8TextStrict } from '../../base/bytes.ts';
import { decodeText } from '../../base/text-file.ts';
import type { Json } from './json/json.ts';
import { scanJson } from './json/json-scan.ts';
import { readJson } from './json/json-text.ts';
import type { BodyEncoding } from './request.ts';
import { badRequest } from './status-errors.ts';
import { readDocument, treeDepthMax, YamlError } from './yaml/read-document.ts';
import type { YamlTree } from './yaml/yaml-tree.ts';

export type { YamlTree as ParsedYaml };

/** The maximum depth of a body. Functions on trees are recursive and must not overflow the stack. */
export const bodyDepthMax: number = treeDepthMax;

/** Decodes a body. If a field occurs several times, the last one is used. Throws StatusError BadRequest. */
export function parseBody(bytes: Uint8Array, encoding: Exclude<BodyEncoding, 'protobuf'>): Json {
  // Each level of nesting takes at least two bytes, so a short body cannot be too deep.
  if (encoding === 'json') return bytes.length > 2 * bodyDepthMax ? notTooDeep(parseJson(bytes)) : parseJson(bytes);
  return parseYaml(bytes).tree;
}

/** Joins the messages about duplicate keys into one, as Go's parser does. */
export function duplicateKeysText(repeated: readonly string[]): string {
  return `error converting YAML to JSON: yaml: unmarshal errors:\n  ${repeated.join('\n  ')}`;
}

/** Returns the tree. Throws StatusError BadRequest if it is deeper than recursive functions can process. */
export function notTooDeep(tree: Json): Json {
  if (!fitsDepth(tree, bodyDepthMax)) throw badRequest('the body of the request exceeded max depth');
  return tree;
}

function parseJson(bytes: Uint8Array): Json {
  let text = '';
  try {
    text = utf8TextStrict(bytes);
    return readJson(text);
  } catch (cause: unknown) {
    const problem = text === '' ? undefined : scanJson(text).error;
    throw badRequest(`couldn't get version/kind; json parse error: ${problem ?? messageOf(cause)}`);
  }
}

/** Throws StatusError BadRequest if the text cannot be parsed. */
export function parseYaml(bytes: Uint8Array): YamlTree {
  const decoded = decodeText(bytes);
  if (decoded.type === 'refused') throw badRequest(`error converting YAML to JSON: yaml: the text ${decoded.reason}`);
  try {
    return readDocument(decoded.text);
  } catch (cause: unknown) {
    if (!(cause instanceof YamlError)) throw cause;
    const location = cause.line === 0 ? '' : `line ${cause.line}: `;
    throw badRequest(`error converting YAML to JSON: yaml: ${location}${cause.message}`);
  }
}

function fitsDepth(tree: Json, depth: number): boolean {
  if (typeof tree !== 'object' || tree === null) return true;
  return depth > 0 && Object.values(tree).every((item) => fitsDepth(item, depth - 1));
}

function messageOf(cause: unknown): string {
  return cause instanceof Error ? cause.message : String(cause);
}
