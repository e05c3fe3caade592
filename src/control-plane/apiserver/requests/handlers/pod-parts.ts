// Handlers for pods/ephemeralcontainers and pods/resize. Each of these subresources takes a whole pod, but changes only
// one part of its spec. A `Part` says how to copy and validate that part.

import { type FieldError, forbiddenField } from '../../../../kubernetes/api/field-error.ts';
import { cloneJson, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import { type AnyObject, uidOf } from '../../../../kubernetes/api/object-meta.ts';
import { treeOf } from '../../../../kubernetes/api/object-tree.ts';
import { invalidObject } from '../../../../kubernetes/api/status-errors.ts';
import { patchOptions, writeOptions } from '../../../../kubernetes/http/options.ts';
import { decodeObject } from '../../../../kubernetes/kinds/decoding/decode.ts';
import { Features } from '../../../../kubernetes/kinds/features/features.ts';
import { validateMetadataUpdate } from '../../../../kubernetes/kinds/object-meta-rules.ts';
import type { Container, Pod, PodSpec } from '../../../../kubernetes/kinds/pod/types.ts';
import { refusalOfResize, validateResize } from '../../../../kubernetes/kinds/pod/validate-resize.ts';
import { validateEphemeralContainersUpdate } from '../../../../kubernetes/kinds/pod/validate-update.ts';
import { allMetadata } from '../../../../kubernetes/kinds/rest-strategy.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { admitted, mutatedWithEntries } from '../../admission/dynamic-admission.ts';
import { admitPodResize } from '../../admission/resize.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { bodyOf, type Call, decodeBodyAs, isApply, patchTypeOf, warn } from '../../objects/calls/call.ts';
import type { HandlerResult } from '../../objects/calls/handler-result.ts';
import { type Changed, change, type Decide, type Decision, decided } from '../../objects/changes/change.ts';
import { duplicatesInPatch } from '../../objects/changes/duplicate-fields.ts';
import { entriesAfter, type Ownership, updateBy, updateManagedFields } from '../../objects/changes/field-ownership.ts';
import type { ServedResource } from '../../objects/storage/stored-resource.ts';
import type { RequestEnvironment } from '../environment.ts';
import { applied } from './apply.ts';
import { placeInNamespace } from './create.ts';
import { readEntry } from './get.ts';
import { applyPatch, decodePatched } from './patching.ts';
import { checkUid, checkVersion } from './sent-version.ts';
import { changedResponse, checkName, targetOf } from './update.ts';

interface Part {
  /** Returns whether `wanted` differs so much that its whole spec is taken, so that validation reports all problems. */
  readonly takesAll?: (spec: PodSpec, wanted: PodSpec) => boolean;
  /** Copies the part from `wanted` to `spec`, which is changed. */
  readonly take: (spec: Mutable<PodSpec>, wanted: PodSpec) => void;
  readonly validate: (pod: Pod, old: Pod) => FieldError[];
  /** Returns why the part of this pod can never change. No other error of the spec is reported then. */
  readonly refusal?: (old: Pod, features: Features) => string | null;
  /** Throws StatusError Forbidden if a rule refuses the change. */
  readonly admit?: (
    environment: RequestEnvironment,
    served: ServedResource,
    next: AnyObject,
    old: AnyObject,
    isDryRun: boolean,
  ) => Flow<void>;
}

export const ephemeralContainers: Part = {
  take(spec, wanted) {
    if (wanted.ephemeralContainers === undefined) delete spec.ephemeralContainers;
    else spec.ephemeralContainers = wanted.ephemeralContainers;
  },
  validate: validateEphemeralContainersUpdate,
};

export const containerResources: Part = {
  takesAll: (spec, wanted) =>
    (['containers', 'initContainers'] as const).some(
      (list) => (spec[list] ?? []).length !== (wanted[list] ?? []).length,
    ),
  take(spec, wanted) {
    spec.containers = resized(spec.containers, wanted.containers ?? []);
    const initContainers = resized(spec.initContainers ?? [], wanted.initContainers ?? []);
    if (initContainers.length === 0) delete spec.initContainers;
    else spec.initContainers = initContainers;
  },
  validate: validateResize,
  refusal: refusalOfResize,
  admit: admitPodResize,
};

/** Takes the resources and their policies. If `wanted` has other containers, returns them for validation to refuse. */
function resized(containers: readonly Container[], wanted: readonly Container[]): readonly Container[] {
  if (containers.some(({ name }, index) => name !== wanted[index]?.name)) return wanted;
  return containers.map(({ resizePolicy: _, ...container }, index) => {
    const { resources = {}, resizePolicy } = wanted[index] as Container;
    return { ...container, resources, ...(resizePolicy === undefined ? {} : { resizePolicy }) };
  });
}

export function* handleUpdatePart(environment: RequestEnvironment, call: Call, part: Part): Flow<HandlerResult> {
  const options = writeOptions(call.request, 'UpdateOptions');
  const body = bodyOf(call);
  const object = decodeBodyAs(environment, call, call.served.info, body, options.fieldValidation);
  placeInNamespace(object, call.served, call.request.namespace);
  checkName(call, object);
  const ownership = updateBy(call, options.fieldManager, body);
  const changed = yield* changePart(environment, call, options.isDryRun, part, (current) => {
    checkUid(call.served, call.request, object.metadata, uidOf(current.object));
    return decidePart(environment, call, current, cloneJson(object), part, ownership);
  });
  return yield* changedResponse(environment, call, changed);
}

function* handleApplyPart(environment: RequestEnvironment, call: Call, part: Part): Flow<HandlerResult> {
  const options = patchOptions(call.request, 'apply');
  const changed = yield* changePart(environment, call, options.isDryRun, part, (current) => {
    const { object, entries } = applied(environment, call, options, current.decode(), 'object');
    return decidePart(environment, call, current, object, part, { type: 'applied', entries });
  });
  return yield* changedResponse(environment, call, changed);
}

export function* handlePatchPart(environment: RequestEnvironment, call: Call, part: Part): Flow<HandlerResult> {
  if (isApply(call)) return yield* handleApplyPart(environment, call, part);
  const type = patchTypeOf(call);
  const options = patchOptions(call.request, type);
  const patch = bodyOf(call);
  const { info } = call.served;
  warn(call, duplicatesInPatch(call, type, patch, options.fieldValidation));
  const changed = yield* changePart(environment, call, options.isDryRun, part, (current) => {
    const tree = treeOf(current.object);
    const patched = applyPatch(environment, info, type, tree, patch);
    const { object, warnings } = decodePatched(patched, () =>
      decodeObject(patched, info, environment.schemas, options.fieldValidation),
    );
    warn(call, warnings);
    placeInNamespace(object, call.served, call.request.namespace);
    checkName(call, object);
    return decidePart(environment, call, current, object, part, updateBy(call, options.fieldManager, patched));
  });
  return yield* changedResponse(environment, call, changed);
}

/** Admits the change, based on the pod as it is now, then makes the change. */
function* changePart(
  environment: RequestEnvironment,
  call: Call,
  isDryRun: boolean,
  { admit }: Part,
  decide: Decide,
): Flow<Changed> {
  if (admit !== undefined) {
    const current = yield* readEntry(environment, call);
    const decision = yield* decided(decide(current));
    if (decision.type === 'write') yield* admit(environment, call.served, decision.object, current.decode(), isDryRun);
  }
  return yield* change(environment, targetOf(call, isDryRun), decide);
}

function* decidePart(
  environment: RequestEnvironment,
  call: Call,
  current: CacheEntry,
  sent: AnyObject,
  { takesAll, take, validate, refusal }: Part,
  ownership: Ownership,
): Flow<Decision> {
  const { served } = call;
  checkVersion(served, current, sent.metadata);
  const object = current.decode();
  const pod = object as Pod;
  const old = current.object;
  served.strategy.setDefaults(sent);
  // As in Kubernetes, the writer also owns the changes outside of the part, which are dropped.
  const ofSent = entriesAfter(environment, served, old, sent, ownership, 'object');
  const subject = { operation: 'UPDATE', object: sent, oldObject: old, entries: ofSent } as const;
  const { object: wanted, entries } = yield* mutatedWithEntries(environment, call, subject);
  const { spec } = wanted as Pod;
  const isWhole = takesAll?.(pod.spec, spec) === true;
  if (isWhole) Object.assign(pod, { spec: { ...spec, containers: spec.containers ?? [] } });
  else take(pod.spec, spec);
  // Kubernetes restores all other metadata. Of these fields, the validation lets only the first change.
  for (const name of isWhole ? allMetadata : (['generateName', 'uid', 'deletionGracePeriodSeconds'] as const)) {
    const value = wanted.metadata[name];
    if (value === undefined) Reflect.deleteProperty(object.metadata, name);
    else Object.assign(object.metadata, { [name]: value });
  }
  served.strategy.setDefaults(object);
  served.strategy.prepareForUpdate(object, old, environment.stamp.wallMs);
  const refused = refusal?.(old as Pod, environment.features) ?? null;
  const errors =
    refused === null
      ? [...served.strategy.validateReplacement(object, old), ...validate(pod, old as Pod)]
      : [...validateMetadataUpdate(object, old), forbiddenField('[]', refused)];
  if (errors.length > 0) throw invalidObject(served.info, current.name, errors);
  yield* admitted(environment, call, { ...subject, object, entries });
  updateManagedFields(object, old, entries);
  return { type: 'write', object };
}
