/**
 * Parses the body of a server-side apply: YAML or JSON. The body is checked against the schema of its type, but not
 * decoded like other bodies. Decoding adds fields, and the client must own only the fields that it wrote. Models
 * apimachinery pkg/util/managedfields/internal/{versioncheck,structuredmerge}.go.
 */

import { utf8TextStrict } from '../../../../base/bytes.ts';
import { duplicateKeysText, type ParsedYaml, parseBody, parseYaml } from '../../../../kubernetes/api/body.ts';
import { apiVersionOf, type GroupVersionKind, parseApiVersion } from '../../../../kubernetes/api/group-version.ts';
import { fieldOf, isJsonObject, type Json, type JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { checkConfiguration, formatFindings } from '../../../../kubernetes/api/managed-fields/check-configuration.ts';
import type { FieldValidationMode, PatchOptions } from '../../../../kubernetes/api/request.ts';
import { badRequest, isBadRequest } from '../../../../kubernetes/api/status-errors.ts';
import type { KindShapes } from '../../../../kubernetes/kinds/decoding/type-shape.ts';
import { type Call, currentBody, warn } from '../../objects/calls/call.ts';

/**
 * Returns the configuration in the body of a request, and adds its warnings to those for the client. Throws StatusError
 * if it has the wrong kind or does not match the schema.
 */
export function configurationOf(
  call: Call,
  kind: GroupVersionKind,
  shapes: KindShapes,
  { fieldValidation }: PatchOptions,
): JsonObject {
  const { tree, warnings } = parsedBody(currentBody(call).bytes, fieldValidation);
  if (!isJsonObject(tree)) {
    throw badRequest(`error decoding YAML: json: cannot unmarshal into Go value of type map[string]interface {}`);
  }
  checkKind(tree, kind);
  const metadata = fieldOf(tree, 'metadata');
  if (isJsonObject(metadata) && (fieldOf(metadata, 'managedFields') ?? null) !== null) {
    throw badRequest('metadata.managedFields must be nil');
  }
  const findings = checkConfiguration(shapes.kind(kind), tree);
  // Kubernetes responds with status 500 here. The client has caused the error, so this is 400.
  if (findings.length > 0) {
    const subject = `failed to create typed patch object (${nameForPeople(tree)})`;
    throw badRequest(`${subject}: ${formatFindings(findings)}`);
  }
  warn(call, warnings);
  return tree;
}

function checkKind(tree: JsonObject, expected: GroupVersionKind): void {
  if (tree['kind'] === expected.kind && tree['apiVersion'] === apiVersionOf(expected)) return;
  throw badRequest(`invalid object type: ${kindForPeople(tree)}`);
}

/**
 * Parses the body. kubectl sends JSON, for which the JSON parser needs a tenth of the time. Only the YAML parser finds
 * duplicate fields, so it runs if the number of field names shows that there are some.
 */
function parsedBody(
  bytes: Uint8Array,
  mode: FieldValidationMode,
): { readonly tree: Json; readonly warnings: readonly string[] } {
  const json = jsonOf(bytes);
  if (json !== undefined && countNames(utf8TextStrict(bytes)) === countFields(json))
    return { tree: json, warnings: [] };
  const { tree, repeated } = yamlOf(bytes);
  if (mode === 'Strict' && repeated.length > 0) {
    throw badRequest(`error strict decoding YAML: ${duplicateKeysText(repeated)}`);
  }
  return { tree: json ?? tree, warnings: mode === 'Warn' ? repeated : [] };
}

function yamlOf(bytes: Uint8Array): ParsedYaml {
  try {
    return parseYaml(bytes);
  } catch (error: unknown) {
    throw isBadRequest(error) ? badRequest(`error decoding YAML: ${error.message}`) : error;
  }
}

function jsonOf(bytes: Uint8Array): Json | undefined {
  try {
    return parseBody(bytes, 'json');
  } catch {
    return undefined;
  }
}

/** Counts the names of fields in a JSON text. */
function countNames(text: string): number {
  let count = 0;
  for (const [, colon] of text.matchAll(/"(?:[^"\\]|\\.)*"(\s*:)?/g)) if (colon !== undefined) count += 1;
  return count;
}

function countFields(tree: Json): number {
  if (typeof tree !== 'object' || tree === null) return 0;
  const items = Object.values(tree);
  return items.reduce<number>((sum, item) => sum + countFields(item), Array.isArray(tree) ? 0 : items.length);
}

/** Returns a name for messages, such as `default/web; apps/v1, Kind=Deployment`. */
function nameForPeople(tree: JsonObject): string {
  const metadata = fieldOf(tree, 'metadata');
  const textOf = (name: string): string => String((isJsonObject(metadata) ? fieldOf(metadata, name) : undefined) ?? '');
  return `${textOf('namespace')}/${textOf('name')}; ${kindForPeople(tree)}`;
}

function kindForPeople(tree: JsonObject): string {
  const { group, version } = parseApiVersion(String(tree['apiVersion'] ?? '')) ?? { group: '', version: '' };
  return `${group}/${version}, Kind=${String(tree['kind'] ?? '')}`;
}
