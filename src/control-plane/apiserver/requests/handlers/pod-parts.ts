/**
 * pods/ephemeralcontainers and pods/resize: subresources that change a part of a running pod's spec. Models the
 * strategies of the same names in kubernetes pkg/registry/core/pod.
 */

import { forbiddenField } from '../../../../kubernetes/api/field-error.ts';
import { equalSemantic, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { treeOf } from '../../../../kubernetes/api/object-tree.ts';
import { invalidObject } from '../../../../kubernetes/api/status-errors.ts';
import { patchOptions, writeOptions } from '../../../../kubernetes/http/options.ts';
import { decodeObject } from '../../../../kubernetes/kinds/decoding/decode.ts';
import { newFaults } from '../../../../kubernetes/kinds/former-faults.ts';
import type { Container, Pod, PodSpec } from '../../../../kubernetes/kinds/pod/types.ts';
import { validatePod } from '../../../../kubernetes/kinds/pod/validate.ts';
import { validateResize } from '../../../../kubernetes/kinds/pod/validate-resize.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { admitted, mutated } from '../../admission/dynamic-admission.ts';
import { admitPodResize } from '../../admission/resize.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import type { Answer } from '../../objects/calls/answer.ts';
import { bodyOf, type Call, decodeBodyAs, isApply, patchTypeOf, warn } from '../../objects/calls/call.ts';
import { type Changed, change, type Decide, type Decision, decided } from '../../objects/changes/change.ts';
import { duplicatesInPatch } from '../../objects/changes/duplicate-fields.ts';
import { entriesAfter, type Ownership, updateBy, updateManagedFields } from '../../objects/changes/field-ownership.ts';
import type { ServedResource } from '../../objects/storage/stored-resource.ts';
import type { RequestEnvironment } from '../environment.ts';
import { applied } from './apply.ts';
import { configurationOf } from './apply-body.ts';
import { readEntry } from './get.ts';
import { applyPatch, decodePatched } from './patching.ts';
import { checkVersion } from './sent-version.ts';
import { answerChanged, targetOf } from './update.ts';

/** Copies the part from `wanted` to `pod`, which is changed. Throws StatusError Invalid. */
type TakePart = (pod: Pod, wanted: Pod) => void;

interface Part {
  readonly take: TakePart;
  /** Throws StatusError Forbidden if a rule refuses the change. */
  readonly admit?: (
    environment: RequestEnvironment,
    served: ServedResource,
    next: AnyObject,
    old: AnyObject,
    isDryRun: boolean,
  ) => Flow<void>;
}

/** Copies the ephemeral containers. They can be added, but not changed or removed. */
const takeEphemeralContainers: TakePart = (pod, wanted) => {
  const before = pod.spec.ephemeralContainers ?? [];
  const after = wanted.spec.ephemeralContainers ?? [];
  const errors = before.flatMap((container) => {
    const next = after.find(({ name }) => name === container.name);
    const text = `existing ephemeral containers "${container.name}" may not be`;
    if (next === undefined) return forbiddenField('spec.ephemeralContainers', `${text} removed`);
    return equalSemantic(next, container) ? [] : forbiddenField('spec.ephemeralContainers', `${text} changed`);
  });
  if (errors.length > 0) refuse(pod, errors);
  (pod.spec as Mutable<PodSpec>).ephemeralContainers = after;
};

/** Copies the resources of containers. Ignores other differences of the spec. */
const takeResources: TakePart = (pod, wanted) => {
  const errors = validateResize(wanted, pod);
  if (errors.length > 0) refuse(pod, errors);
  for (const list of ['containers', 'initContainers'] as const) {
    for (const [index, container] of (pod.spec[list] ?? []).entries()) {
      const resources = wanted.spec[list]?.[index]?.resources;
      if (resources !== undefined) (container as Mutable<Container>).resources = resources;
    }
  }
};

export const ephemeralContainers: Part = { take: takeEphemeralContainers };
export const containerResources: Part = { take: takeResources, admit: admitPodResize };

export function* handleUpdatePart(environment: RequestEnvironment, call: Call, part: Part): Flow<Answer> {
  const options = writeOptions(call.request, 'UpdateOptions');
  const body = bodyOf(call);
  const object = decodeBodyAs(environment, call, call.served.info, body, options.fieldValidation);
  const ownership = updateBy(call, options.fieldManager, body);
  const changed = yield* changePart(environment, call, options.isDryRun, part, (current) =>
    decidePart(environment, call, current, object, part, ownership),
  );
  return yield* answerChanged(environment, call, changed);
}

function* handleApplyPart(environment: RequestEnvironment, call: Call, part: Part): Flow<Answer> {
  const options = patchOptions(call.request, 'apply');
  const { configuration, warnings } = configurationOf(call, call.served.info, environment.shapes, options);
  const changed = yield* changePart(environment, call, options.isDryRun, part, (current) => {
    const { object, entries } = applied(environment, call, options, configuration, current.decode(), 'object');
    return decidePart(environment, call, current, object, part, { type: 'applied', entries });
  });
  return yield* answerChanged(environment, call, changed, warnings);
}

export function* handlePatchPart(environment: RequestEnvironment, call: Call, part: Part): Flow<Answer> {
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
    return decidePart(environment, call, current, object, part, updateBy(call, options.fieldManager, patched));
  });
  return yield* answerChanged(environment, call, changed);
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
  { take }: Part,
  ownership: Ownership,
): Flow<Decision> {
  const { served } = call;
  checkVersion(served, current, sent.metadata);
  const object = current.decode();
  const pod = object as Pod;
  const old = current.object;
  served.strategy.setDefaults(sent);
  const wanted = yield* mutated(environment, call, { operation: 'UPDATE', object: sent, oldObject: old });
  take(pod, wanted as Pod);
  served.strategy.setDefaults(object);
  served.strategy.prepareForUpdate(object, old, environment.stamp.wallMs);
  const errors = newFaults(validatePod(pod), object, old, () => validatePod(old as Pod));
  if (errors.length > 0) refuse(pod, errors);
  yield* admitted(environment, call, { operation: 'UPDATE', object, oldObject: old });
  updateManagedFields(object, old, entriesAfter(environment, served, old, object, ownership, 'object'));
  return { type: 'write', object };
}

function refuse(pod: Pod, errors: Parameters<typeof invalidObject>[2]): never {
  throw invalidObject({ group: '', kind: 'Pod' }, pod.metadata.name ?? '', errors);
}
