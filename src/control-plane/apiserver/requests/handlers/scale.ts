/** The scale subresource: reads and sets the number of replicas of any kind that has replicas. */

import { must } from '../../../../base/assert.ts';
import { utf8, utf8Text } from '../../../../base/bytes.ts';
import type { JsonObject, Mutable } from '../../../../kubernetes/api/json/json.ts';
import { checkSubdomain } from '../../../../kubernetes/api/names.ts';
import { type AnyObject, type KubeObject, type StringMap, uidOf } from '../../../../kubernetes/api/object-meta.ts';
import { objectOf, treeOf } from '../../../../kubernetes/api/object-tree.ts';
import {
  compileLabelSelector,
  formatLabelSelector,
  type LabelSelectorSpec,
  labelSelectorOfMap,
} from '../../../../kubernetes/api/selectors/label-selector.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import { badRequest, conflict, internalError, invalidObject } from '../../../../kubernetes/api/status-errors.ts';
import { partialMetadata } from '../../../../kubernetes/api/table.ts';
import { getOptions, patchOptions, writeOptions } from '../../../../kubernetes/http/options.ts';
import { setValueAt, valueAt } from '../../../../kubernetes/kinds/customresource/version.ts';
import { decodeObject } from '../../../../kubernetes/kinds/decoding/decode.ts';
import { checkedNonNegative } from '../../../../kubernetes/kinds/field-checks.ts';
import { validateMetadata, validateOwnFinalizers } from '../../../../kubernetes/kinds/object-meta-rules.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { admitted, mutated } from '../../admission/dynamic-admission.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { bodyOf, type Call, decodeBodyAs, isApply, patchTypeOf, warn } from '../../objects/calls/call.ts';
import { complete, type HandlerResult } from '../../objects/calls/handler-result.ts';
import { toServed } from '../../objects/catalog/conversion.ts';
import { type ChangeTarget, change } from '../../objects/changes/change.ts';
import { duplicatesInPatch } from '../../objects/changes/duplicate-fields.ts';
import { managerName, type Ownership } from '../../objects/changes/field-ownership.ts';
import { ScaleOwners, scaleKind } from '../../objects/changes/scale-ownership.ts';
import type { ServedResource } from '../../objects/storage/stored-resource.ts';
import { converting } from '../../objects/webhooks/converting.ts';
import type { RequestEnvironment } from '../environment.ts';
import { configurationOf } from './apply-body.ts';
import { placeInNamespace } from './create.ts';
import { readEntry } from './get.ts';
import { applyPatch, decodePatched } from './patching.ts';
import { checkUid, checkVersion } from './sent-version.ts';
import { checkName, decideUpdate, targetOf, unaskedTarget } from './update.ts';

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

export function* handleGetScale(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const entry = yield* readEntry(environment, call);
  if (call.served.custom !== null) {
    const path = absentReplicas(call, yield* scalableOf(environment, call, entry));
    if (path !== undefined) throw internalError(`the spec replicas field ${JSON.stringify(path)} does not exist`);
  }
  return yield* scaleResponse(environment, call, entry.bytes);
}

/** The Scale that a client wants, and the owners of the object's fields afterwards. */
interface Wanted {
  readonly scale: Scale;
  readonly ownership: Ownership;
}

/** `object` is the scaled object, and `before` its Scale. */
type Want = (before: JsonObject, owners: ScaleOwners, object: Scalable) => Wanted;

export function* handleUpdateScale(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const options = writeOptions(call.request, 'UpdateOptions');
  const scale = decodeBodyAs(environment, call, scaleKind, bodyOf(call, scaleKind), options.fieldValidation) as Scale;
  checkNames(call, scale);
  return yield* changeScale(environment, call, options.isDryRun, (before, owners, object) => {
    checkUid(call.served, call.request, scale.metadata, uidOf(object));
    const manager = managerName(call, options.fieldManager);
    return { scale, ownership: owners.updated(manager, { before, after: treeOf(scale) }) };
  });
}

function* handleApplyScale(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const options = patchOptions(call.request, 'apply');
  return yield* changeScale(environment, call, options.isDryRun, (before, owners, object) => {
    const configuration = configurationOf(call, scaleKind, environment.shapes, options);
    const { scale, ownership } = owners.applied(options, before, configuration);
    const absent = absentReplicas(call, object);
    if (absent !== undefined && (objectOf(scale) as Scale).spec?.replicas === undefined) throw emptyReplicas(absent);
    return { scale: decodeObject(scale, scaleKind, environment.schemas, 'Ignore').object as Scale, ownership };
  });
}

export function* handlePatchScale(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  if (isApply(call)) return yield* handleApplyScale(environment, call);
  const type = patchTypeOf(call);
  const options = patchOptions(call.request, type);
  const patch = bodyOf(call);
  warn(call, duplicatesInPatch(call, type, patch, options.fieldValidation));
  return yield* changeScale(environment, call, options.isDryRun, (present, owners, object) => {
    const absent = absentReplicas(call, object);
    const before = absent === undefined ? present : { ...present, spec: { replicas: unsetReplicas } };
    const patched = applyPatch(environment, scaleKind, type, owners.shownIn(objectOf({ ...before })), patch);
    const decoded = decodePatched(patched, () =>
      decodeObject(patched, scaleKind, environment.schemas, options.fieldValidation),
    );
    warn(call, decoded.warnings);
    const scale = decoded.object as Scale;
    if (absent !== undefined && scale.spec?.replicas === unsetReplicas) throw emptyReplicas(absent);
    const manager = managerName(call, options.fieldManager);
    return { scale, ownership: owners.updated(manager, { before, after: treeOf(scale) }) };
  });
}

function emptyReplicas(path: string): StatusError {
  return badRequest(`the spec replicas field ${JSON.stringify(path)} cannot be empty`);
}

/** Sets the replicas that a client wants. Policies and webhooks receive the Scale, not the scaled object. */
function* changeScale(environment: RequestEnvironment, call: Call, isDryRun: boolean, want: Want): Flow<HandlerResult> {
  const changed = yield* change(environment, targetOf(call, isDryRun), function* (current) {
    const object = yield* scalableOf(environment, call, current);
    const subject = { operation: 'UPDATE', kind: scaleKind, oldObject: scaleOf(call, object) } as const;
    const owners = new ScaleOwners(environment, storedAsServed(call), object);
    const { scale: sent, ownership } = want(treeOf(scaleOf(call, object)), owners, object);
    checkNames(call, sent);
    const scale = (yield* mutated(environment, call, { ...subject, object: sent })) as Scale;
    // A custom resource is validated as a whole afterwards.
    if (call.served.custom === null) checkScale(call, scale, uidOf(object));
    checkVersion(call.served, current, scale.metadata);
    yield* admitted(environment, call, { ...subject, object: scale });
    setReplicas(call, object, scale.spec?.replicas ?? 0);
    return yield* decideUpdate(environment, parentTarget(call, false), current, object, 'object', ownership);
  });
  const bytes = must(changed.type === 'absent' ? undefined : changed.bytes, 'a scaled object');
  return yield* scaleResponse(environment, call, bytes);
}

function checkNames(call: Call, scale: Scale): void {
  placeInNamespace(scale, call.served, call.request.namespace);
  checkName(call, scale);
}

/** Throws StatusError Invalid, or Conflict if the Scale is that of an object with another uid. */
function checkScale({ served, request }: Call, scale: Scale, actualUid: string): void {
  const { finalizers = [], uid = '' } = scale.metadata;
  const errors = [
    ...validateMetadata(scale, true, checkSubdomain),
    ...validateOwnFinalizers(finalizers, 'metadata.finalizers'),
    ...checkedNonNegative('spec.replicas', scale.spec?.replicas),
  ];
  if (errors.length > 0) throw invalidObject(scaleKind, request.name, errors);
  if (uid === '' || uid === actualUid) return;
  const cause = `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${actualUid}`;
  throw conflict({ group: served.info.group, resource: `${served.info.resource}/scale` }, request.name, cause);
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

function* scaleResponse(environment: RequestEnvironment, call: Call, bytes: Uint8Array): Flow<HandlerResult> {
  const shown = yield* converting(environment, () => call.served.custom?.shown(bytes) ?? bytes);
  const scale = scaleOf(call, JSON.parse(utf8Text(shown)) as Scalable);
  const { output } = call.request;
  const response =
    output === 'table' ? tableOf(environment, call, scale) : output === 'metadata' ? partialMetadata(scale) : scale;
  return complete(200, utf8(JSON.stringify(response)));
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
