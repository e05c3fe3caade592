/**
 * PUT and PATCH of an object or its status. A PUT with a resourceVersion fails if the object has changed since then. A
 * PUT without one replaces any version. If the object changes during a PATCH, the patch is applied again. Models
 * apiserver pkg/endpoints/handlers/{update,patch}.go and pkg/registry/generic/registry/store.go Update.
 */

import { must } from '../../../../base/assert.ts';
import { type FieldError, invalid } from '../../../../kubernetes/api/field-error.ts';
import {
  cloneJson,
  isJsonObject,
  type Json,
  type JsonObject,
  type Mutable,
} from '../../../../kubernetes/api/json/json.ts';
import { type AnyObject, finalizersOf, type ObjectMeta, uidOf } from '../../../../kubernetes/api/object-meta.ts';
import { treeOf } from '../../../../kubernetes/api/object-tree.ts';
import type { FieldValidationMode } from '../../../../kubernetes/api/request.ts';
import { badRequest, invalidObject, notFound } from '../../../../kubernetes/api/status-errors.ts';
import { patchOptions, writeOptions } from '../../../../kubernetes/http/options.ts';
import { finalizerWarnings } from '../../../../kubernetes/kinds/customresource/warnings.ts';
import type { Decoded } from '../../../../kubernetes/kinds/decoding/decode.ts';
import type { StatusWrite } from '../../../../kubernetes/kinds/rest-strategy.ts';
import { warningsOf } from '../../../../kubernetes/kinds/warnings/warnings.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { inSlices } from '../../../../runtime/actor/sliced-work.ts';
import { authorizeRequest } from '../../access/authorization.ts';
import { checkChange, completeChange, keepFinalStatus } from '../../admission/admit.ts';
import { statusProblems } from '../../admission/claim-permissions.ts';
import { admitted, mutatedWithEntries } from '../../admission/dynamic-admission.ts';
import { parametersProblems } from '../../admission/parameter-permissions.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import {
  bodyOf,
  type Call,
  callForm,
  decodeBody,
  decodeServedObject,
  patchTypeOf,
  warn,
} from '../../objects/calls/call.ts';
import { rendered } from '../../objects/calls/form.ts';
import { complete, type HandlerResult } from '../../objects/calls/handler-result.ts';
import {
  fromValidatedVersion,
  inValidatedVersion,
  toServed,
  toValidatedVersion,
} from '../../objects/catalog/conversion.ts';
import {
  type Changed,
  type ChangeTarget,
  change,
  changeIfPresent,
  type Decision,
} from '../../objects/changes/change.ts';
import { duplicatesInPatch } from '../../objects/changes/duplicate-fields.ts';
import {
  entriesAfter,
  givesFirstTime,
  type Ownership,
  type Part,
  setManagedFields,
  updateBy,
  updateManagedFields,
} from '../../objects/changes/field-ownership.ts';
import { dropDuplicateOwners } from '../../objects/changes/repeated-owners.ts';
import { allocate } from '../../objects/storage/allocate.ts';
import { type ServedResource, strategyOf } from '../../objects/storage/stored-resource.ts';
import { converting } from '../../objects/webhooks/converting.ts';
import type { RequestEnvironment } from '../environment.ts';
import { createdResponse, createObject, echoed, placeInNamespace } from './create.ts';
import { applyPatch, decodePatched } from './patching.ts';
import { renewalOf } from './renew-lease.ts';
import { checkReadable, checkUid, checkVersion, revisionNamed } from './sent-version.ts';

export function targetOf(call: Call, isDryRun: boolean): ChangeTarget {
  return { call, ...unaskedTarget(call, isDryRun) };
}

/**
 * Returns the target of a change that follows from another request. Policies and webhooks have already admitted that
 * request, so they are not called again.
 */
export function unaskedTarget(call: Call, isDryRun: boolean): ChangeTarget {
  const { namespace, name, fence } = call.request;
  const { served } = call;
  return { served, namespace: served.info.isNamespaced ? namespace : '', name, fence, isDryRun, origin: call };
}

export function* handleUpdate(environment: RequestEnvironment, call: Call, part: Part): Flow<HandlerResult> {
  const options = writeOptions(call.request, 'UpdateOptions');
  const body = bodyOf(call);
  const { object, warnings } = decodeBody(environment, call, body, options.fieldValidation);
  placeInNamespace(object, call.served, call.request.namespace);
  checkName(call, object);
  dropDuplicateOwners(call, object, 'sent');
  const target = targetOf(call, options.isDryRun);
  const ownership = updateBy(call, options.fieldManager, body);
  const changed = yield* changeIfPresent(environment, target, (current) => {
    checkUid(call.served, call.request, object.metadata, uidOf(current.object));
    checkVersionNamed(call, object);
    return decideUpdate(environment, target, current, cloneJson(object), part, ownership);
  });
  if (changed.type !== 'absent') return yield* changedResponse(environment, call, changed, warnings);
  if (part !== 'object' || !call.served.stored.strategy.allowsCreateOnUpdate) {
    throw notFound(call.served.info, call.request.name);
  }
  checkUid(call.served, call.request, object.metadata, '');
  checkReadable(object.metadata);
  const sent = { ...object.metadata };
  delete (object.metadata as Mutable<ObjectMeta>).resourceVersion;
  // The permission to update does not include the permission to create.
  yield* authorizeRequest(environment, call.user, { ...call.request, verb: 'create' });
  const bytes = yield* createObject(environment, { ...target, object, ownership, call });
  return yield* createdResponse(environment, call, echoed(bytes, sent, options.isDryRun), warnings);
}

export function* handlePatch(environment: RequestEnvironment, call: Call, part: Part): Flow<HandlerResult> {
  const type = patchTypeOf(call);
  const options = patchOptions(call.request, type);
  const patch = bodyOf(call);
  const duplicates = duplicatesInPatch(call, type, patch, options.fieldValidation);
  const target = targetOf(call, options.isDryRun);
  let warnings: readonly string[] = [];
  const changed = yield* change(environment, target, function* (current) {
    const isPlain = type === 'merge' && duplicates.length === 0;
    const renewal = isPlain ? renewalOf(environment, call, current, patch) : undefined;
    if (renewal !== undefined) return renewal;
    const tree = yield* converting(environment, () => servedTree(call.served, current));
    const patched = applyPatch(environment, call.served.info, type, tree, patch);
    const decoded = decodePatched(patched, () =>
      part === 'status' && keepsSpecOfPod(call.served, tree, patched)
        ? decodeBesideSpec(environment, call, patched, options.fieldValidation)
        : decodeServedObject(environment, call.served, patched, options.fieldValidation),
    );
    warnings = [...duplicates, ...decoded.warnings];
    warn(call, warnings);
    placeInNamespace(decoded.object, call.served, call.request.namespace);
    checkName(call, decoded.object);
    checkVersionNamed(call, decoded.object);
    const ownership = updateBy(call, options.fieldManager, patched);
    return yield* decideUpdate(environment, target, current, decoded.object, part, ownership);
  });
  return yield* changedResponse(environment, call, changed, warnings);
}

/**
 * Returns the object in the served version, for a patch. The caller must not change it: a patch creates a new tree,
 * which shares the unchanged parts.
 */
function servedTree(served: ServedResource, current: CacheEntry): JsonObject {
  const isOwn = served.isConverted || served.custom !== null;
  return treeOf(isOwn ? toServed(served, current.decode()) : current.object);
}

export function* changedResponse(
  environment: RequestEnvironment,
  call: Call,
  changed: Changed,
  warnings: readonly string[] = [],
): Flow<HandlerResult> {
  const bytes = must(changed.type === 'absent' ? undefined : changed.bytes, 'a changed object');
  const shown = yield* converting(environment, () => rendered(environment, callForm(call), bytes));
  return complete(200, shown, warnings);
}

/** Returns the decision for an update. `object` is in the served version, and is changed. */
export function* decideUpdate(
  environment: RequestEnvironment,
  { served, call, origin, isDryRun }: ChangeTarget,
  current: CacheEntry,
  object: AnyObject,
  part: Part,
  ownership: Ownership,
): Flow<Decision> {
  const { stored } = served;
  checkVersion(served, current, object.metadata);
  const old = yield* converting(environment, () => inValidatedVersion(served, current));

  const isIdle = ownership.type === 'applied' && ownership.isIdle === true;
  const sent = isIdle ? cloneJson(old) : toValidatedVersion(served, object);
  const strategy = strategyOf(served);
  if (sent.spec === undefined || sent.spec !== old.spec) strategy.setDefaults(sent);
  else if (sent.status !== old.status) strategy.setStatusDefaults(sent);
  const ofSent = yield* converting(environment, () => entriesAfter(environment, served, old, sent, ownership, part));
  const isTimed = givesFirstTime(sent, old, ofSent);
  const { object: next, entries } = yield* mutatedWithEntries(environment, call, {
    operation: 'UPDATE',
    object: sent,
    oldObject: old,
    entries: ofSent,
  });
  if (next !== sent) placeInNamespace(next, served, current.namespace);
  dropDuplicateOwners(call, next, 'mutated');
  const { wallMs } = environment.stamp;
  const warnings = (call ?? origin)?.warnings;
  if (part === 'object') {
    allocate(environment, { stored, object: next, old, isDryRun });
    completeChange(environment, served, next, old);
    strategy.prepareForUpdate(next, old, wallMs);
    const work = strategy.validateInSlices(next, old);
    const sliced = work === undefined ? [] : yield* inSlices(work);
    refuseInvalid(served, next, old, strategy.validateUpdate(next, old, warnings, sliced));
    const problems = yield* parametersProblems(environment, served, call, next, old);
    if (problems.length > 0) refuseInvalid(served, next, old, problems);
  } else {
    const write: StatusWrite = { part, wallMs, warnings };
    keepFinalStatus(served, call, next, old);
    strategy.prepareForStatusUpdate(next, old, write);
    const problems = yield* statusProblems(environment, served, call, next, old);
    refuseInvalid(served, next, old, [...problems, ...strategy.validateStatusUpdate(next, old, write)]);
  }
  if (part === 'object' && warnings !== undefined) {
    const texts =
      served.custom === null ? warningsOf(stored.info, next, old, environment.features) : finalizerWarnings(next, old);
    for (const text of texts) warnings.add(text);
  }
  if (part === 'object') checkChange(environment, served, next, old);
  yield* admitted(environment, call, { operation: 'UPDATE', object: next, oldObject: old, entries });
  if (isTimed) setManagedFields(next, entries);
  else updateManagedFields(next, old, entries);
  return writeOrFinish(yield* converting(environment, () => fromValidatedVersion(served, next)));
}

function refuseInvalid(served: ServedResource, next: AnyObject, old: AnyObject, errors: readonly FieldError[]): void {
  const all = served.isConverted ? served.strategy.validateServed(next, old, errors) : errors;
  if (all.length > 0) throw invalidObject(strategyOf(served).info, next.metadata.name ?? '', all);
}

/**
 * Returns the decision to store a changed object. If its deletion has only waited for this change, the decision removes
 * the object.
 */
export function writeOrFinish(object: AnyObject): Decision {
  return isDone(object) ? { type: 'finish', object } : { type: 'write', object };
}

/**
 * Returns whether an object is being deleted, and neither a finalizer nor its grace period delays the removal any more.
 */
function isDone(object: AnyObject): boolean {
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = object.metadata;
  if (deletionTimestamp === undefined || deletionGracePeriodSeconds > 0 || finalizersOf(object).length > 0)
    return false;
  if (object.kind !== 'Namespace') return true;
  const { finalizers = [] } = (object.spec ?? {}) as { readonly finalizers?: readonly string[] };
  return finalizers.length === 0;
}

export function checkName(call: Call, object: AnyObject): void {
  const { name } = call.request;
  const own = object.metadata.name ?? '';
  if (own === '') {
    throw badRequest(`the name of the object (${name} based on URL) was undeterminable: name must be provided`);
  }
  if (own !== name) throw badRequest(`the name of the object (${own}) does not match the name on the URL (${name})`);
}

/** Throws StatusError Invalid if the object has no resourceVersion, but its kind requires one for updates. */
function checkVersionNamed({ served, request }: Call, { metadata }: AnyObject): void {
  if (revisionNamed(metadata) !== 0n || !strategyOf(served).needsVersion) return;
  const error = invalid('metadata.resourceVersion', 0, 'must be specified for an update');
  throw invalidObject({ group: served.info.group, kind: served.info.resource }, request.name, [error]);
}

/**
 * Returns whether a patch of a pod has left its spec alone, as each report of a kubelet does. A pod has defaults only
 * in its spec, so such a patch needs none.
 */
function keepsSpecOfPod({ info }: ServedResource, tree: JsonObject, patched: Json): patched is JsonObject {
  return info.group === '' && info.resource === 'pods' && isJsonObject(patched) && patched['spec'] === tree['spec'];
}

/** Decodes a patched object, except for its spec. The result shares the spec with the stored object. */
function decodeBesideSpec(
  environment: RequestEnvironment,
  call: Call,
  tree: JsonObject,
  mode: FieldValidationMode,
): Decoded<AnyObject> {
  const decoded = decodeServedObject(environment, call.served, { ...tree, spec: null }, mode);
  treeOf(decoded.object)['spec'] = tree['spec'] ?? {};
  return decoded;
}
