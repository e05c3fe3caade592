/**
 * DELETE of an object. It is removed at once unless it has finalizers or, for pods, a grace period. Otherwise it only
 * gets a deletionTimestamp. It is removed when a later change removes its last finalizer or ends the grace period.
 * Models apiserver pkg/registry/rest/delete.go BeforeDelete and pkg/registry/generic/registry/store.go Delete.
 */

import { must } from '../../../../base/assert.ts';
import type { WallMs } from '../../../../base/brand.ts';
import { utf8Text } from '../../../../base/bytes.ts';
import { parseTimestamp, timestampSeconds } from '../../../../base/time.ts';
import { apiVersionOf } from '../../../../kubernetes/api/group-version.ts';
import { cloneJson, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import {
  type AnyObject,
  finalizersOf,
  isBeingDeleted,
  type ObjectMeta,
  uidOf,
} from '../../../../kubernetes/api/object-meta.ts';
import type { DeleteOptions, PropagationPolicy } from '../../../../kubernetes/api/request.ts';
import { successStatus } from '../../../../kubernetes/api/status.ts';
import { conflict, forbidden } from '../../../../kubernetes/api/status-errors.ts';
import { isTerminalPhase } from '../../../../kubernetes/kinds/pod/phase.ts';
import type { Pod } from '../../../../kubernetes/kinds/pod/types.ts';
import { isSystemPriorityClass } from '../../../../kubernetes/kinds/priorityclass/strategy.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { isInternal } from '../../access/internal.ts';
import { admitDeletion } from '../../admission/dynamic-admission.ts';
import { admitNamespaceDeletion } from '../../admission/namespace-lifecycle.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { type Call, callDeleteOptions, callForm } from '../../objects/calls/call.ts';
import { rendered } from '../../objects/calls/form.ts';
import { complete, completeJson, type HandlerResult } from '../../objects/calls/handler-result.ts';
import { holdDefinition } from '../../objects/catalog/definition-termination.ts';
import {
  type Changed,
  type ChangeTarget,
  change,
  changeIfPresent,
  type Decision,
} from '../../objects/changes/change.ts';
import type { ServedResource } from '../../objects/storage/stored-resource.ts';
import { converting } from '../../objects/webhooks/converting.ts';
import type { RequestEnvironment } from '../environment.ts';
import { targetOf } from './update.ts';

const orphanFinalizer = 'orphan';
const foregroundFinalizer = 'foregroundDeletion';

/** Resources for which the response to a deletion is the object itself, not a Status. */
const returnsObject: ReadonlySet<string> = new Set([
  '/namespaces',
  '/pods',
  '/services',
  '/serviceaccounts',
  '/resourcequotas',
  '/podtemplates',
  '/persistentvolumes',
  '/persistentvolumeclaims',
  'storage.k8s.io/csidrivers',
  'storage.k8s.io/csinodes',
  'storage.k8s.io/storageclasses',
  'storage.k8s.io/volumeattachments',
  'storage.k8s.io/volumeattributesclasses',
  'resource.k8s.io/deviceclasses',
  'resource.k8s.io/resourceclaims',
  'resource.k8s.io/resourceclaimtemplates',
  'resource.k8s.io/resourceslices',
]);

/** Resources whose dependents are orphaned by default. This keeps old clients working. */
const orphansByDefault: ReadonlySet<string> = new Set(['/replicationcontrollers', 'batch/jobs']);

const orphanWarning =
  'child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set ' +
  'propagationPolicy=Orphan to suppress this warning';

export function* handleDelete(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const options = callDeleteOptions(environment, call);
  warnOfOrphans(call, options);
  const changed = yield* deleteObject(environment, targetOf(call, options.isDryRun), options);
  const isAccepted = changed.type !== 'removed' && options.orphanDependents === false;
  return yield* deletedResponse(environment, call, changed, isAccepted ? 202 : 200);
}

export function warnOfOrphans({ served, warnings }: Call, { propagationPolicy }: DeleteOptions): void {
  const isJob = served.custom === null && served.info.kind === 'Job';
  if (isJob && propagationPolicy === undefined) warnings?.add(orphanWarning);
}

/** Deletes an object or marks it as being deleted. Throws StatusError NotFound, Conflict or Forbidden. */
export function* deleteObject(
  environment: RequestEnvironment,
  target: ChangeTarget,
  options: DeleteOptions,
): Flow<Changed> {
  admitNamespaceDeletion(target.served, target.name);
  keepSystemPriority(target.served, target.name);
  const { request } = target.call ?? target.origin ?? {};
  // The cluster's own actors skip the two extra writes below: marking a pod before its removal, and deleting the
  // Endpoints of a Service.
  const isForClient = request !== undefined && !isInternal(request) && !target.isDryRun;
  let isMarkedOnly = false;
  const changed = yield* change(environment, target, function* (current) {
    const decision = yield* decideDeletion(environment, target, current, options);
    if (!isForClient || (decision.type !== 'write' && decision.type !== 'finish')) return decision;
    isMarkedOnly = decision.type === 'finish';
    return { type: 'write', object: yield* inStorageVersion(environment, target.served, decision.object) };
  });
  if (isForClient && changed.type === 'removed') yield* deleteEndpoints(environment, target);
  return isMarkedOnly ? yield* removeMarked(environment, target, changed) : changed;
}

/** Like each write, the mark of a deletion brings a custom resource into the current storage version. */
function* inStorageVersion(
  environment: RequestEnvironment,
  served: ServedResource,
  object: AnyObject,
): Flow<AnyObject> {
  const { custom } = served.stored;
  if (custom === null || object.apiVersion === apiVersionOf(custom.storage.info)) return object;
  const converted = cloneJson(object);
  yield* converting(environment, () => custom.convertAndPrune(converted, custom.storage));
  return converted;
}

/** Deletes the Endpoints with the name of a Service that was removed, also where no controller runs. */
function* deleteEndpoints(
  environment: RequestEnvironment,
  { served, namespace, name, fence }: ChangeTarget,
): Flow<void> {
  if (served.info.group !== '' || served.info.resource !== 'services') return;
  const endpoints = must(environment.catalog.known({ ...served.info, resource: 'endpoints' }), 'Endpoints');
  const target = { served: endpoints, namespace, name, fence, isDryRun: false };
  const options = { isDryRun: false, gracePeriodSeconds: undefined, propagationPolicy: undefined, preconditions: {} };
  yield* changeIfPresent(environment, target, (current) => decideDeletion(environment, target, current, options));
}

/** Removes a pod whose grace period was just set to zero. So watchers see its deletionTimestamp before it is gone. */
function* removeMarked(environment: RequestEnvironment, target: ChangeTarget, marked: Changed): Flow<Changed> {
  const removed = yield* changeIfPresent(environment, target, ({ object }) =>
    object.metadata.deletionGracePeriodSeconds === 0 && finalizersOf(object).length === 0
      ? { type: 'remove' }
      : { type: 'keep' },
  );
  return removed.type === 'removed' ? removed : marked;
}

function* deletedResponse(
  environment: RequestEnvironment,
  call: Call,
  changed: Changed,
  code: number,
): Flow<HandlerResult> {
  const bytes = must(changed.type === 'absent' ? undefined : changed.bytes, 'a deleted object');
  const { group, resource } = call.served.info;
  if (changed.type !== 'removed' || returnsObject.has(`${group}/${resource}`)) {
    return complete(code, yield* converting(environment, () => rendered(environment, callForm(call), bytes)));
  }
  const uid = uidOf(JSON.parse(utf8Text(bytes)));
  const details = { name: call.request.name, ...(group === '' ? {} : { group }), kind: resource, uid };
  return completeJson(200, successStatus(details));
}

function* decideDeletion(
  environment: RequestEnvironment,
  { served, call }: ChangeTarget,
  current: CacheEntry,
  options: DeleteOptions,
): Flow<Decision> {
  const object = current.shallowCopy();
  if (isNamespace(served)) checkNamespacePreconditions(served, object, options);
  checkPreconditions(served, current, object, options);
  yield* admitDeletion(environment, call, current, options);
  const { wallMs } = environment.stamp;
  const metadata = object.metadata as Mutable<ObjectMeta>;
  const grace = graceOf(served, object, options);
  if (grace.type === 'pending') return { type: 'keep' };
  // The first deletion of a namespace only marks it. Later ones wait for the finalizers of its spec.
  const beginsTermination = isNamespace(served) && metadata.deletionTimestamp === undefined;
  if (isNamespace(served) && !beginsTermination && namespaceFinalizers(object).length > 0) return { type: 'keep' };
  const isForeground = beginsTermination && options.orphanDependents === false;
  const finalizers = finalizersAfter(served, object, isForeground ? 'Foreground' : options.propagationPolicy);
  if (finalizers.length > 0) metadata.finalizers = finalizers;
  else delete metadata.finalizers;
  if (served.stored.custom === null && object.kind === 'CustomResourceDefinition') holdDefinition(object, wallMs);
  const isRemoved = grace.seconds === 0 && finalizersOf(object).length === 0 && !beginsTermination;
  if (isRemoved && (!hasGracePeriod(served) || metadata.deletionGracePeriodSeconds === 0)) return { type: 'remove' };
  if (beginsTermination) {
    metadata.deletionTimestamp = timestampSeconds(wallMs);
    (object as Mutable<AnyObject>).status = terminating(object.status);
  } else mark(object, grace.seconds, wallMs);
  return { type: isRemoved ? 'finish' : 'write', object };
}

/** Throws StatusError Conflict if the uid or resourceVersion of the object differs from the preconditions. */
export function checkPreconditions(
  { stored: { info } }: ServedResource,
  current: CacheEntry,
  object: AnyObject,
  { preconditions }: DeleteOptions,
): void {
  const { uid, resourceVersion } = preconditions;
  const named = { group: info.group, resource: info.kind };
  if (uid !== undefined && uid !== uidOf(object)) {
    const cause =
      `the UID in the precondition (${uid}) does not match the UID in record (${uidOf(object)}). ` +
      'The object might have been deleted and then recreated';
    throw conflict(named, current.name, cause);
  }
  if (resourceVersion !== undefined && resourceVersion !== String(current.revision)) {
    const cause =
      `the ResourceVersion in the precondition (${resourceVersion}) does not match the ResourceVersion in record ` +
      `(${current.revision}). The object might have been modified`;
    throw conflict(named, current.name, cause);
  }
}

/** Checks the preconditions of a namespace deletion, for which Kubernetes has a different error message. */
function checkNamespacePreconditions({ info }: ServedResource, { metadata }: AnyObject, options: DeleteOptions): void {
  for (const [name, title] of [
    ['uid', 'UID'],
    ['resourceVersion', 'ResourceVersion'],
  ] as const) {
    const wanted = options.preconditions[name] ?? metadata[name];
    if (wanted === metadata[name]) continue;
    const values = `${title} in precondition: ${wanted}, ${title} in object meta: ${metadata[name]}`;
    throw conflict(info, metadata.name ?? '', `Precondition failed: ${values}`);
  }
}

type Grace =
  | { readonly type: 'decided'; readonly seconds: number }
  /** The object is being deleted already, and its grace period is not longer. */
  | { readonly type: 'pending' };

function isNamespace({ stored }: ServedResource): boolean {
  return stored.info.group === '' && stored.info.resource === 'namespaces';
}

/** Only pods have a grace period. */
function hasGracePeriod({ stored }: ServedResource): boolean {
  return stored.info.group === '' && stored.info.resource === 'pods';
}

/** Returns the grace period. A second deletion can shorten it, but not extend it. */
function graceOf(served: ServedResource, object: AnyObject, options: DeleteOptions): Grace {
  if (!hasGracePeriod(served)) return { type: 'decided', seconds: 0 };
  const asked = options.gracePeriodSeconds === undefined ? undefined : atLeastOneIfNegative(options.gracePeriodSeconds);
  const { deletionTimestamp, deletionGracePeriodSeconds } = object.metadata;
  if (deletionTimestamp !== undefined && deletionGracePeriodSeconds !== undefined) {
    if (deletionGracePeriodSeconds === 0) return { type: 'decided', seconds: 0 };
    if (asked === undefined || asked >= deletionGracePeriodSeconds) return { type: 'pending' };
    return { type: 'decided', seconds: asked };
  }
  const { spec, status } = object as Pod;
  const own = asked ?? atLeastOneIfNegative(spec.terminationGracePeriodSeconds ?? 30);
  const isIdle = (spec.nodeName ?? '') === '' || isTerminalPhase(status?.phase);
  return { type: 'decided', seconds: isIdle ? 0 : own };
}

function atLeastOneIfNegative(seconds: number): number {
  return seconds < 0 ? 1 : seconds;
}

/** The end of the year 9999, which is the latest timestamp that Kubernetes can write. A grace period may end later. */
const lastMs = 253_402_300_799_000;

/** Converts seconds to milliseconds. A grace period of more than 2^53 seconds is a bigint. */
function msOf(seconds: number): number {
  return Number(seconds) * 1000;
}

/** Sets deletionTimestamp and grace period. A shortened grace period counts from the first request for deletion. */
function mark(object: AnyObject, graceSeconds: number, wallMs: WallMs): void {
  const metadata = object.metadata as Mutable<ObjectMeta>;
  const { deletionTimestamp, deletionGracePeriodSeconds = 0, generation } = metadata;
  if (deletionTimestamp !== undefined && metadata.deletionGracePeriodSeconds === graceSeconds) return;
  const endMs = deletionTimestamp === undefined ? undefined : parseTimestamp(deletionTimestamp);
  const beganMs = endMs === undefined || endMs >= lastMs ? wallMs : endMs - msOf(deletionGracePeriodSeconds);
  metadata.deletionTimestamp = timestampSeconds(Math.min(beganMs + msOf(graceSeconds), lastMs) as WallMs);
  metadata.deletionGracePeriodSeconds = graceSeconds;
  if (deletionTimestamp === undefined && generation !== undefined) metadata.generation = generation + 1;
}

/**
 * Returns the finalizers after a deletion. The propagation policy adds `orphan` or `foregroundDeletion`, which the
 * garbage collector removes. All other finalizers stay.
 */
function finalizersAfter(
  { info, custom }: ServedResource,
  object: AnyObject,
  policy: PropagationPolicy | undefined,
): readonly string[] {
  const isBuiltIn = custom === null;
  const present = finalizersOf(object);
  // The first deletion of a definition only begins the removal of its objects.
  if (isBuiltIn && info.kind === 'CustomResourceDefinition' && !isBeingDeleted(object)) return present;
  const others = present.filter((each) => each !== orphanFinalizer && each !== foregroundFinalizer);
  // Events own nothing, so the garbage collector does not watch them.
  const chosen = info.kind === 'Event' && isBuiltIn ? 'Background' : (policy ?? defaultPolicy(info, present));
  const wanted = { Orphan: [orphanFinalizer], Foreground: [foregroundFinalizer], Background: [] }[chosen];
  const isSame = [orphanFinalizer, foregroundFinalizer].every(
    (each) => present.includes(each) === wanted.some((one) => one === each),
  );
  return isSame ? present : [...others, ...wanted];
}

function defaultPolicy(
  info: { readonly group: string; readonly resource: string },
  present: readonly string[],
): PropagationPolicy {
  if (present.includes(orphanFinalizer)) return 'Orphan';
  if (present.includes(foregroundFinalizer)) return 'Foreground';
  return orphansByDefault.has(`${info.group}/${info.resource}`) ? 'Orphan' : 'Background';
}

function namespaceFinalizers(object: AnyObject): readonly string[] {
  return ((object.spec ?? {}) as { readonly finalizers?: readonly string[] }).finalizers ?? [];
}

function terminating(status: unknown): object {
  return { ...(status as object | undefined), phase: 'Terminating' };
}

function keepSystemPriority({ info }: ServedResource, name: string): void {
  if (info.group !== 'scheduling.k8s.io' || info.resource !== 'priorityclasses' || !isSystemPriorityClass(name)) return;
  throw forbidden(info, name, 'this is a system priority class and cannot be deleted');
}
