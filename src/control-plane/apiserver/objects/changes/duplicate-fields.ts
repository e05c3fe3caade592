/**
 * Finds duplicate fields in request bodies. The last value of such a field is used, and the client receives a warning.
 * Models apiserver pkg/endpoints/handlers.
 */

import { utf8Text } from '../../../../base/bytes.ts';
import { duplicateKeysText, parseYaml } from '../../../../kubernetes/api/body.ts';
import { invalid } from '../../../../kubernetes/api/field-error.ts';
import type { Json } from '../../../../kubernetes/api/json/json.ts';
import { duplicateFieldTexts } from '../../../../kubernetes/api/json/json-scan.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import type { FieldValidationMode, PatchType } from '../../../../kubernetes/api/request.ts';
import { invalidObject } from '../../../../kubernetes/api/status-errors.ts';
import { hasParameter } from '../../../../kubernetes/http/query.ts';
import type { ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';

/** A request, and the warnings for its client, if that one wants them. */
interface WrittenRequest {
  readonly request: ResourceRequest;
  readonly warnings?: ReadonlySet<string>;
}

export const shownPatchLengthMax = 1024;

/**
 * Returns a message for each duplicate field in the body. `tree` is the parsed body. The cluster's own actors ignore
 * warnings, so their requests are checked only if they set `fieldValidation`.
 */
export function duplicateFields(
  { request, warnings }: WrittenRequest,
  tree: Json,
  mode: FieldValidationMode,
): readonly string[] {
  const { body } = request;
  const isWanted = warnings !== undefined || hasParameter(request, 'fieldValidation');
  if (mode === 'Ignore' || !isWanted || body === null || body.encoding === 'protobuf') return [];
  if (body.encoding === 'yaml') {
    const { repeated } = parseYaml(body.bytes);
    return mode === 'Strict' && repeated.length > 0 ? [duplicateKeysText(repeated)] : repeated;
  }
  const text = utf8Text(body.bytes);
  // Each field name is followed by a colon. String values may also contain colons, so a different count needs an exact
  // check.
  if ((text.match(/"\s*:/g)?.length ?? 0) === fieldsIn(tree)) return [];
  return duplicateFieldTexts(text);
}

/**
 * Returns the messages for duplicate fields in a patch. Throws StatusError Invalid if the field validation is strict.
 */
export function duplicatesInPatch(
  call: WrittenRequest,
  type: PatchType,
  patch: Json,
  mode: FieldValidationMode,
): readonly string[] {
  const found = duplicateFields(call, patch, mode).map((text) => (type === 'json' ? `json patch ${text}` : text));
  if (mode !== 'Strict' || found.length === 0) return found;
  const shown = jsonText(patch).slice(0, shownPatchLengthMax);
  throw invalidObject({ group: '', kind: '' }, '', [
    invalid('patch', shown, `strict decoding error: ${found.join(', ')}`),
  ]);
}

function fieldsIn(tree: Json): number {
  if (typeof tree !== 'object' || tree === null) return 0;
  const inner = Object.values(tree);
  const own = Array.isArray(tree) ? 0 : inner.length;
  return inner.reduce<number>((sum, value) => sum + fieldsIn(value), own);
}
