/** The scale subresource: reads and sets the number of replicas of any kind that has replicas. */

import { must } from '../../../../base/assert.ts';
import { utf8, utf8Text } from '../../../../base/bytes.ts';
import { apiVersionOf } from '../../../../kubernetes/api/group-version.ts';
import type { JsonObject, Mutable } from '../../../../kubernetes/api/json/json.ts';
import { mergeConfiguration } from '../../../../kubernetes/api/managed-fields/merge.ts';
import { checkSubdomain } from '../../../../kubernetes/api/names.ts';
import {
  type AnyObject,
  type KubeObject,
  type ObjectMeta,
  type StringMap,
  uidOf,
} from '../../../../kubernetes/api/object-meta.ts';
import { objectOf, treeOf } from '../../../../kubernetes/api/object-tree.ts';
import {
  compileLabelSelector,
  formatLabelSelector,
  type LabelSelectorSpec,
  labelSelectorOfMap,
} from '../../../../kubernetes/api/selectors/label-selector.ts';
import { badRequest, internalError, invalidObject } from '../../../../kubernetes/api/status-errors.ts';
import { partialMetadata } from '../../../../kubernetes/api/table.ts';
import { getOptions, patchOptions, writeOptions } from '../../../../kubernetes/http/options.ts';
import { setValueAt, valueAt } from '../../../../kubernetes/kinds/customresource/version.ts';
import { decodeObject } from '../../../../kubernetes/kinds/decoding/decode.ts';
import { checkedNonNegative } from '../../../../kubernetes/kinds/field-checks.ts';
import { validateMetadata, validateOwnFinalizers } from '../../../../kubernetes/kinds/object-meta-rules.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { admitted, mutated } from '../../admission/dynamic-admission.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { type Answer, complete } from '../../objects/calls/answer.ts';
import { bodyOf, type Call, decodeBodyAs, isApply, patchTypeOf, warn } from '../../objects/calls/call.ts';
import { toServed } from '../../objects/catalog/conversion.ts';
import { type ChangeTarget, change, type Decision } from '../../objects/changes/change.ts';
import { duplicatesInPatch } from '../../objects/changes/duplicate-fields.ts';
import { type Ownership, updateBy } from '../../objects/changes/field-ownership.ts';
import type { ServedResource } from '../../objects/storage/stored-resource.ts';
import { converting } from '../../objects/webhooks/converting.ts';
import type { RequestEnvironment } from '../environment.ts';
import { applied } from './apply.ts';
import { configurationOf } from './apply-body.ts';
import { otherNamespace } from './create.ts';
import { readEntry } from './get.ts';
import { applyPatch, decodePatched } from './patching.ts';
import { checkUid, checkVersion } from './sent-version.ts';
import { checkName, decideUpdate, targetOf, unaskedTarget } from './update.ts';

const scaleKind = { group: 'autoscaling', version: 'v1', kind: 'Scale' };

const scaleColumns = { group: 'autoscaling', version: 'v1', resource: 'scales' };

/** Stands for absent replicas while a patch is applied, to see whether the patch sets them. */
const unsetReplicas = -(2 ** 31);

interface Scale extends KubeObject {
  readonly spec?: { readonly replicas?: number };
  readonly status?: { readonly replicas: number; readonly selector?: string };
}

interface Scalable extends KubeObject {
  readonly spec?: { readonly replicas?: number; readonly selector?: unknown };
  readonly status?: { readonly replicas?: number };
}

export function* handleGetScale(environment: RequestEnvironment, call: Call): Flow<Answer> {
  const entry = yield* readEntry(environment, call);
  if (call.served.custom !== null) {
    const path = absentReplicas(call, yield* scalableOf(environment, call, entry));
    if (path !== undefined) throw internalError(`the spec replicas field ${JSON.stringify(path)} does not exist`);
  }
  return yield* answerScale(environment, call, entry.bytes);
}

export function* handleUpdateScale(environment: RequestEnvironment, call: Call): Flow<Answer> {
  const options = writeOptions(call.request, 'UpdateOptions');
  const body = bodyOf(call, scaleKind);
  const scale = decodeBodyAs(environment, call, scaleKind, body, options.fieldValidation) as Scale;
  const ownership = updateBy(call, options.fieldManager, body);
  const changed = yield* change(environment, targetOf(call, options.isDryRun), (current) =>
    decideScale(environment, call, current, scale, ownership),
  );
  return yield* answerScale(
    environment,
    call,
    must(changed.type === 'absent' ? undefined : changed.bytes, 'a scaled object'),
  );
}

/**
 * Server-side apply of a scale. It is applied to `replicas` of the object itself, because only the object has
 * managedFields. Models apimachinery pkg/util/managedfields/scalehandler.go.
 */
function* handleApplyScale(environment: RequestEnvironment, call: Call): Flow<Answer> {
  const options = patchOptions(call.request, 'apply');
  const { configuration, warnings } = configurationOf(call, scaleKind, environment.shapes, options);
  const stored = storedAsServed(call);
  const target = parentTarget(call, options.isDryRun);
  const changed = yield* change(environment, target, function* (current) {
    const oldObject = scaleOf(call, yield* scalableOf(environment, call, current));
    const tree = mergeConfiguration(environment.shapes.kind(scaleKind), treeOf(oldObject), configuration);
    const scale = decodeObject(tree, scaleKind, environment.schemas, 'Ignore').object as Scale;
    checkScale(call, scale, current);
    yield* admitted(environment, call, {
      operation: 'UPDATE',
      kind: scaleKind,
      object: scale,
      oldObject,
    });
    const { object, entries } = yield* converting(environment, () => {
      const live = toServed(stored, current.decode());
      return applied(environment, { ...call, served: stored }, options, parentOf(call, configuration), live, 'object');
    });
    return yield* decideUpdate(environment, target, current, object, 'object', { type: 'applied', entries });
  });
  return yield* answerScale(
    environment,
    call,
    must(changed.type === 'absent' ? undefined : changed.bytes, 'a scaled object'),
    warnings,
  );
}

export function* handlePatchScale(environment: RequestEnvironment, call: Call): Flow<Answer> {
  if (isApply(call)) return yield* handleApplyScale(environment, call);
  const type = patchTypeOf(call);
  const options = patchOptions(call.request, type);
  const patch = bodyOf(call);
  warn(call, duplicatesInPatch(call, type, patch, options.fieldValidation));
  const changed = yield* change(environment, targetOf(call, options.isDryRun), function* (current) {
    const object = yield* scalableOf(environment, call, current);
    const absent = absentReplicas(call, object);
    const scale = treeOf(scaleOf(call, object));
    if (absent !== undefined) setValueAt(scale, ['spec', 'replicas'], unsetReplicas);
    const patched = applyPatch(environment, scaleKind, type, scale, patch);
    const decoded = decodePatched(patched, () =>
      decodeObject(patched, scaleKind, environment.schemas, options.fieldValidation),
    );
    warn(call, decoded.warnings);
    if (absent !== undefined && (decoded.object as Scale).spec?.replicas === unsetReplicas) {
      throw badRequest(`the spec replicas field ${JSON.stringify(absent)} cannot be empty`);
    }
    const ownership = updateBy(call, options.fieldManager, patched);
    return yield* decideScale(environment, call, current, decoded.object as Scale, ownership);
  });
  return yield* answerScale(
    environment,
    call,
    must(changed.type === 'absent' ? undefined : changed.bytes, 'a scaled object'),
  );
}

/** Decides on a scale from a client. Policies and webhooks receive the Scale, not the scaled object. */
function* decideScale(
  environment: RequestEnvironment,
  call: Call,
  current: CacheEntry,
  sent: Scale,
  ownership: Ownership,
): Flow<Decision> {
  checkScale(call, sent, current);
  const object = yield* scalableOf(environment, call, current);
  const subject = { operation: 'UPDATE', kind: scaleKind, oldObject: scaleOf(call, object) } as const;
  const scale = (yield* mutated(environment, call, { ...subject, object: sent })) as Scale;
  checkScale(call, scale, current);
  yield* admitted(environment, call, { ...subject, object: scale });
  const replicas = scale.spec?.replicas ?? 0;
  setReplicas(call, object, replicas);
  const decision = yield* decideUpdate(environment, parentTarget(call, false), current, object, 'object', ownership);
  if (decision.type === 'write' && replicas === 0) dropScalers(decision.object);
  return decision;
}

/** A Scale omits 0 replicas, so an update to 0 leaves the field without an owner. */
function dropScalers({ metadata }: AnyObject): void {
  const kept = metadata.managedFields?.filter((entry) => entry.subresource !== 'scale' || entry.operation !== 'Update');
  if (kept !== undefined) (metadata as Mutable<ObjectMeta>).managedFields = kept;
}

/** Checks a Scale. Throws StatusError BadRequest, Invalid or Conflict. */
function checkScale(call: Call, scale: Scale, current: CacheEntry): void {
  const { name } = call.request;
  const { namespace = '', ...metadata } = scale.metadata;
  if (namespace !== '' && namespace !== call.request.namespace) throw badRequest(otherNamespace);
  checkName(call, scale);
  checkUid(call.served, call.request, metadata, uidOf(current.object));
  const errors = [
    ...validateMetadata({ metadata }, false, checkSubdomain),
    ...validateOwnFinalizers(metadata.finalizers ?? [], 'metadata.finalizers'),
    // A custom resource is validated as a whole afterwards.
    ...(call.served.custom === null ? checkedNonNegative('spec.replicas', scale.spec?.replicas) : []),
  ];
  if (errors.length > 0) throw invalidObject(scaleKind, name, errors);
  checkVersion(call.served, current, metadata);
}

/** Returns the scaled object as the target of a change. */
function parentTarget(call: Call, isDryRun: boolean): ChangeTarget {
  return { ...unaskedTarget(call, isDryRun), served: storedAsServed(call) };
}

/** Returns the resource of the scaled object, in the version in which it is validated. */
function storedAsServed({ served }: Call): ServedResource {
  return served.custom !== null ? served : { ...served, info: served.stored.info, isConverted: false };
}

/** Returns a copy of the scaled object. */
function* scalableOf(environment: RequestEnvironment, call: Call, current: CacheEntry): Flow<Scalable> {
  return yield* converting(environment, () => toServed(storedAsServed(call), current.decode()) as Scalable);
}

/** Returns the configuration of the scaled object that has the same effect as the applied Scale. */
function parentOf(call: Call, { metadata, spec }: JsonObject): JsonObject {
  const { info } = storedAsServed(call);
  const { name, namespace, uid, resourceVersion } = (metadata ?? {}) as KubeObject['metadata'];
  const { replicas } = (spec ?? {}) as NonNullable<Scale['spec']>;
  const parent = {
    apiVersion: apiVersionOf(info),
    kind: info.kind,
    metadata: { name, namespace, uid, resourceVersion },
  };
  // JSON omits undefined fields.
  const tree = JSON.parse(JSON.stringify(parent));
  if (replicas !== undefined) setReplicas(call, objectOf(tree) as Scalable, replicas);
  return tree;
}

/** Returns the path of the replicas of a custom resource, if it has none there. */
function absentReplicas({ served }: Call, object: Scalable): string | undefined {
  const path = served.custom?.version.scale?.specReplicasPath;
  return path !== undefined && valueAt(object, path) === undefined ? path : undefined;
}

function setReplicas({ served }: Call, object: Scalable, replicas: number): void {
  const path = served.custom?.version.scale?.specReplicasPath;
  if (path === undefined) (object as Mutable<Scalable>).spec = { ...object.spec, replicas };
  else setValueAt(treeOf(object), path.slice(1).split('.'), replicas);
}

function* answerScale(
  environment: RequestEnvironment,
  call: Call,
  bytes: Uint8Array,
  warnings: readonly string[] = [],
): Flow<Answer> {
  const shown = yield* converting(environment, () => call.served.custom?.shown(bytes) ?? bytes);
  const scale = scaleOf(call, JSON.parse(utf8Text(shown)) as Scalable);
  const { output } = call.request;
  const answer =
    output === 'table' ? tableOf(environment, call, scale) : output === 'metadata' ? partialMetadata(scale) : scale;
  return complete(200, utf8(JSON.stringify(answer)), warnings);
}

function tableOf({ columns, stamp }: RequestEnvironment, { request }: Call, scale: AnyObject): object {
  const { resourceVersion = '' } = scale.metadata;
  const { includeObject } = getOptions(request);
  return columns.table(scaleColumns, [scale], { resourceVersion }, includeObject, stamp.wallMs);
}

/**
 * Returns the numbers of replicas and the selector. The definition of a custom kind contains the paths of these fields.
 */
function replicasOf({ served }: Call, object: Scalable): { spec: number; status: number; selector: string } {
  const paths = served.custom?.version.scale;
  if (paths === undefined) {
    return {
      spec: object.spec?.replicas ?? 0,
      status: object.status?.replicas ?? 0,
      selector: selectorText(object),
    };
  }
  const numberAt = (path: string): number => {
    const value = valueAt(object, path);
    return typeof value === 'number' ? value : 0;
  };
  const selector = valueAt(object, paths.labelSelectorPath ?? '');
  return {
    spec: numberAt(paths.specReplicasPath),
    status: numberAt(paths.statusReplicasPath),
    selector: typeof selector === 'string' ? selector : '',
  };
}

function scaleOf(call: Call, object: Scalable): Scale {
  const { name, namespace, uid, resourceVersion, creationTimestamp } = object.metadata;
  const { spec: replicas, status, selector } = replicasOf(call, object);
  return {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    metadata: JSON.parse(
      JSON.stringify({ name, namespace, uid, resourceVersion, creationTimestamp }),
    ) as KubeObject['metadata'],
    spec: replicas === 0 ? {} : { replicas },
    status: { replicas: status, ...(selector === '' ? {} : { selector }) },
  };
}

/** Returns the selector as text. The selector of a ReplicationController is a plain map of labels. */
function selectorText({ kind, spec }: Scalable): string {
  if (spec?.selector === undefined) return '';
  const selector =
    kind === 'ReplicationController'
      ? labelSelectorOfMap(spec.selector as StringMap)
      : compileLabelSelector(spec.selector as LabelSelectorSpec);
  return formatLabelSelector(selector);
}
