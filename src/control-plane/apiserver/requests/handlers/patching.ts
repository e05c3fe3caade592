/** JSON patches, merge patches and strategic merge patches of objects and subresources. */

import { must } from '../../../../base/assert.ts';
import { notTooDeep } from '../../../../kubernetes/api/body.ts';
import { invalid } from '../../../../kubernetes/api/field-error.ts';
import { apiVersionOf, type GroupVersionKind } from '../../../../kubernetes/api/group-version.ts';
import { isJsonObject, type Json, type JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import { applyJsonPatch, copiedTooMuch } from '../../../../kubernetes/api/patch/json-patch.ts';
import { applyMergePatch } from '../../../../kubernetes/api/patch/merge-patch.ts';
import { applyStrategicMergePatch } from '../../../../kubernetes/api/patch/strategic-merge-patch.ts';
import type { PatchType } from '../../../../kubernetes/api/request.ts';
import {
  badRequest,
  invalidObject,
  isBadRequest,
  requestEntityTooLarge,
  unprocessablePatch,
} from '../../../../kubernetes/api/status-errors.ts';
import { shownPatchLengthMax } from '../../objects/changes/duplicate-fields.ts';
import { jsonPatchOperationsMax } from '../../objects/limits.ts';
import type { RequestEnvironment } from '../environment.ts';

/** Applies a patch to a tree of the given kind. Throws StatusError BadRequest, Invalid or RequestEntityTooLarge. */
export function applyPatch(
  environment: RequestEnvironment,
  kind: GroupVersionKind,
  type: Exclude<PatchType, 'apply'>,
  tree: JsonObject,
  patch: Json,
): Json {
  // Go encodes a list of operations or a map that was never filled as null.
  if (patch === null && type !== 'merge') return applyPatch(environment, kind, type, tree, type === 'json' ? [] : {});
  if (type === 'json') return jsonPatched(tree, patch);
  if (!isJsonObject(patch)) throw badRequest('the body of a merge patch must be an object');
  if (type === 'merge') return applyMergePatch(tree, patch);
  const { schemas } = environment;
  const shape = schemas.patchShape(must(schemas.kind(kind), `schema of ${kind.kind}`));
  // Ansible's k8s_scale sends the kind of the workload to its scale, and Kubernetes ignores it.
  return { ...applyStrategicMergePatch(tree, patch, shape), apiVersion: apiVersionOf(kind), kind: kind.kind };
}

/** Calls `decode` for a patched tree. Its problems become status 422, because the patch itself was well-formed. */
export function decodePatched<T>(patched: Json, decode: () => T): T {
  try {
    return decode();
  } catch (error: unknown) {
    if (!isBadRequest(error)) throw error;
    const shown = jsonText(patched).slice(0, shownPatchLengthMax);
    const cause = error.message.replace(/^\S+ in version "[^"]*" cannot be handled as a \S+: /, '');
    throw invalidObject({ group: '', kind: '' }, '', [invalid('patch', shown, cause)]);
  }
}

function jsonPatched(tree: JsonObject, patch: Json): Json {
  const count = Array.isArray(patch) ? patch.length : 0;
  if (count > jsonPatchOperationsMax) {
    throw requestEntityTooLarge(
      `The allowed maximum operations in a JSON patch is ${jsonPatchOperationsMax}, got ${count}`,
    );
  }
  const result = applyJsonPatch(tree, patch);
  // A patch operation can move a deep tree into another one. The result must not exceed the maximum depth.
  if (result.type === 'patched') return notTooDeep(result.value);
  // kube-apiserver has the reason only among the causes, which most clients do not show.
  if (result.message.startsWith(copiedTooMuch))
    throw unprocessablePatch(result.message, `${result.message}; copy less in one patch`);
  throw result.type === 'malformed' ? badRequest(result.message) : unprocessablePatch(result.message);
}
