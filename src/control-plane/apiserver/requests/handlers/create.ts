/**
 * POST of a new object. Models apiserver pkg/endpoints/handlers/create.go and pkg/registry/rest/create.go BeforeCreate.
 */

import { cloneJson, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject, ObjectMeta } from '../../../../kubernetes/api/object-meta.ts';
import {
  alreadyExists,
  badRequest,
  generateNameConflict,
  invalidObject,
  notServed,
  serviceUnavailable,
} from '../../../../kubernetes/api/status-errors.ts';
import { writeOptions } from '../../../../kubernetes/http/options.ts';
import { finalizerWarnings } from '../../../../kubernetes/kinds/customresource/warnings.ts';
import { dropSystemFields } from '../../../../kubernetes/kinds/object-meta-rules.ts';
import { warningsOf } from '../../../../kubernetes/kinds/warnings/warnings.ts';
import type { Fence } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { inSlices } from '../../../../runtime/actor/sliced-work.ts';
import { adminAccessProblems } from '../../admission/admin-access.ts';
import { admitNew, checkNew, completeNew } from '../../admission/admit.ts';
import { admitted, mutatedWithEntries } from '../../admission/dynamic-admission.ts';
import { admitContent } from '../../admission/namespace-lifecycle.ts';
import { parametersProblems } from '../../admission/parameter-permissions.ts';
import { chargeQuotas } from '../../admission/quota.ts';
import { withResourceVersion } from '../../objects/cache/splice.ts';
import { bodyOf, type Call, callForm, decodeBody } from '../../objects/calls/call.ts';
import { rendered } from '../../objects/calls/form.ts';
import { complete, type HandlerResult } from '../../objects/calls/handler-result.ts';
import { fromValidatedVersion, toValidatedVersion } from '../../objects/catalog/conversion.ts';
import { encoded } from '../../objects/changes/change.ts';
import { entriesOfNew, type Ownership, setManagedFields, updateBy } from '../../objects/changes/field-ownership.ts';
import { dropDuplicateOwners } from '../../objects/changes/repeated-owners.ts';
import { newUid } from '../../objects/identity.ts';
import { allocationAttemptsMax, generateNameAttemptsMax } from '../../objects/limits.ts';
import { allocate, allocateAgain } from '../../objects/storage/allocate.ts';
import { refusedAllocation } from '../../objects/storage/allocation.ts';
import { type ServedResource, storageKey, strategyOf } from '../../objects/storage/stored-resource.ts';
import { commit } from '../../objects/storage/write.ts';
import { converting } from '../../objects/webhooks/converting.ts';
import type { RequestEnvironment } from '../environment.ts';
import { checkUnversioned } from './sent-version.ts';

const otherNamespace = 'the namespace of the provided object does not match the namespace sent on the request';

export interface Creation {
  readonly served: ServedResource;
  /** The object in the served version. It is changed. */
  readonly object: AnyObject;
  readonly namespace: string;
  readonly fence: Fence | null;
  readonly isDryRun: boolean;
  /** The metadata that the client has sent. A resourceVersion is refused, but only after the admission. */
  readonly sent?: ObjectMeta;
  readonly ownership: Ownership;
  /** The client's request; absent for objects that the API server creates itself. */
  readonly call?: Call;
}

export function* handleCreate(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const options = writeOptions(call.request, 'CreateOptions');
  const body = bodyOf(call);
  const { object, warnings } = decodeBody(environment, call, body, options.fieldValidation);
  const { namespace, fence } = call.request;
  placeInNamespace(object, call.served, namespace);
  dropSystemFields(object);
  dropDuplicateOwners(call, object, 'sent');
  const sent = { ...object.metadata };
  const bytes = yield* createObject(environment, {
    served: call.served,
    object,
    namespace,
    fence,
    isDryRun: options.isDryRun,
    sent,
    ownership: updateBy(call, options.fieldManager, body),
    call,
  });
  return yield* createdResponse(environment, call, echoed(bytes, sent, options.isDryRun), warnings);
}

/** A dry run returns the version that the client sent, as in Kubernetes. */
export function echoed(bytes: Uint8Array, { resourceVersion }: ObjectMeta, isDryRun: boolean): Uint8Array {
  const isEchoed = isDryRun && Number.isSafeInteger(Number(resourceVersion || Number.NaN));
  return isEchoed ? withResourceVersion(bytes, Number(resourceVersion)) : bytes;
}

export function* createdResponse(
  environment: RequestEnvironment,
  call: Call,
  bytes: Uint8Array,
  warnings: readonly string[],
): Flow<HandlerResult> {
  const shown = yield* converting(environment, () => rendered(environment, callForm(call), bytes));
  return complete(201, shown, warnings);
}

/** Creates an object and returns its bytes. Throws StatusError. */
export function* createObject(environment: RequestEnvironment, creation: Creation): Flow<Uint8Array> {
  const { served, namespace } = creation;
  const base = toValidatedVersion(served, creation.object);
  const { name = '', generateName = '' } = base.metadata;
  const isGenerated = name === '' && generateName !== '';
  yield* admitContent(environment, served, namespace, name || generateName);
  // Before the copy for a generated name, as in Kubernetes. So such a Job does not share the labels of its template.
  strategyOf(served).setDefaults(base);
  let tried = '';
  for (let attempt = 0; attempt < (isGenerated ? generateNameAttemptsMax : 1); attempt += 1) {
    const { object, chosen } = yield* prepared(environment, creation, isGenerated ? cloneJson(base) : base);
    // The storage of Kubernetes checks this, and a dry run does not reach it.
    if (creation.sent !== undefined && !creation.isDryRun) checkUnversioned(creation.sent);
    const isThere = environment.cache.get(served.stored, namespace, object.metadata.name ?? '') !== undefined;
    if (attempt === 0 && !isThere) yield* chargeQuotas(environment, served, object, creation.isDryRun);
    const bytes = yield* insert(environment, creation, { object, chosen });
    if (bytes !== null) return bytes;
    tried = object.metadata.name ?? '';
  }
  if (isGenerated) throw generateNameConflict(served.info, tried, 1);
  throw nameTaken(environment, served, namespace, tried);
}

/** Returns the StatusError AlreadyExists for a name. */
export function nameTaken(
  { cache }: RequestEnvironment,
  served: ServedResource,
  namespace: string,
  name: string,
): Error {
  const other = cache.get(served.stored, namespace, name);
  return alreadyExists(served.info, name, other?.object.metadata.deletionTimestamp !== undefined);
}

/**
 * Sets the object's namespace to that of the request. An object of a kind without namespaces loses the one that it
 * names. Throws StatusError BadRequest if the object has another namespace.
 */
export function placeInNamespace(object: AnyObject, served: ServedResource, namespace: string): void {
  const metadata = object.metadata as Mutable<ObjectMeta>;
  const own = metadata.namespace ?? '';
  if (!served.info.isNamespaced) {
    delete metadata.namespace;
    return;
  }
  if (own !== '' && own !== namespace) {
    throw badRequest(otherNamespace);
  }
  metadata.namespace = namespace;
}

interface Prepared {
  /** In the stored version. */
  readonly object: AnyObject;
  /** The keys of the addresses and ports that the API server has chosen for a Service. */
  readonly chosen: readonly string[];
}

/** Admits and validates an object that has its defaults. */
function* prepared(
  environment: RequestEnvironment,
  { served, namespace, ownership, call, isDryRun }: Creation,
  sent: AnyObject,
): Flow<Prepared> {
  const { info } = served.stored;
  const strategy = strategyOf(served);
  const { random, stamp } = environment;
  const ofSent = yield* converting(environment, () => entriesOfNew(environment, served, sent, ownership));
  yield* admitNew(environment, served, sent, call);
  const { object, entries } = yield* mutatedWithEntries(environment, call, {
    operation: 'CREATE',
    object: sent,
    oldObject: null,
    entries: ofSent,
  });
  dropDuplicateOwners(call, object, 'mutated');
  if (object !== sent) {
    placeInNamespace(object, served, namespace);
    // A webhook or policy may have added parts, such as a container. The admission rules also complete these.
    yield* admitNew(environment, served, object, call);
  }
  strategy.prepareForCreate(object, {
    uid: call?.request.uid ?? newUid(random),
    wallMs: stamp.wallMs,
    random,
    ...(call === undefined ? {} : { user: call.user }),
  });
  const chosen = allocate(environment, { stored: served.stored, object, old: null, isDryRun });
  yield* completeNew(environment, served, object);
  const work = strategy.validateInSlices(object);
  const sliced = work === undefined ? [] : yield* inSlices(work);
  const errors = [
    ...(yield* adminAccessProblems(environment, served, object)),
    ...strategy.validateCreate(object, sliced),
  ];
  if (served.isConverted) errors.push(...served.strategy.validateServed(object, null, errors.splice(0)));
  if (errors.length === 0) errors.push(...(yield* parametersProblems(environment, served, call, object, null)));
  if (errors.length > 0) throw invalidObject(info, object.metadata.name ?? '', errors);
  if (call?.warnings !== undefined) {
    const texts =
      served.custom === null ? warningsOf(info, object, null, environment.features) : finalizerWarnings(object, null);
    for (const text of texts) call.warnings.add(text);
  }
  yield* checkNew(environment, served, object);
  yield* admitted(environment, call, { operation: 'CREATE', object, oldObject: null, entries });
  setManagedFields(object, entries);
  return { object: yield* converting(environment, () => fromValidatedVersion(served, object)), chosen };
}

/** Returns the bytes of the stored object, or null if the name is taken. */
function* insert(
  environment: RequestEnvironment,
  creation: Creation,
  { object, chosen: first }: Prepared,
): Flow<Uint8Array | null> {
  const { served, namespace, fence, isDryRun, call } = creation;
  const { stored } = served;
  const origin = call === undefined ? {} : { origin: call };
  const key = storageKey(stored, stored.info.isNamespaced ? namespace : '', object.metadata.name ?? '');
  let chosen = first;
  for (let attempt = 0; attempt < allocationAttemptsMax; attempt += 1) {
    const next = encoded(object);
    if (isDryRun) {
      if (environment.cache.get(stored, namespace, object.metadata.name ?? '') !== undefined) return null;
      return next.bytes;
    }
    const written = yield* commit(environment, { stored, key, previous: null, next, fence, ...origin });
    if (written.type === 'committed') return written.bytes;
    if (written.type === 'stale') return null;
    // The definition of the kind was deleted in the meantime.
    if (written.type === 'refused') throw notServed();
    if (!chosen.includes(written.key)) throw refusedAllocation(object, written.key);
    chosen = allocateAgain(environment, { stored, object, old: null, isDryRun }, chosen);
  }
  throw serviceUnavailable('no free address was found, please try again', 1);
}
