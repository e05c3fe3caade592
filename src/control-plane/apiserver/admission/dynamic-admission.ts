/**
 * Calls the admission policies and webhooks that users have registered. The mutating ones run before the object is
 * prepared and validated, the validating ones afterwards. They are not called for objects that an API server writes
 * itself, without a client's request. Models apiserver pkg/endpoints/handlers/{create,update,delete}.go and
 * pkg/registry/rest/{create,update}.go.
 */

import { assert } from '../../../base/assert.ts';
import { apiVersionOf, type GroupVersionKind } from '../../../kubernetes/api/group-version.ts';
import { cloneJson, equalJson, type JsonObject } from '../../../kubernetes/api/json/json.ts';
import { parseManagers } from '../../../kubernetes/api/managed-fields/managers.ts';
import type { AnyObject, ManagedFieldsEntry } from '../../../kubernetes/api/object-meta.ts';
import type { DeleteOptions } from '../../../kubernetes/api/request.ts';
import { valueOf, valuesOf } from '../../../kubernetes/http/query.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { nodeOf } from '../access/node-authorizer.ts';
import { checkGrant } from '../access/rbac/check-grant.ts';
import type { CacheEntry } from '../objects/cache/cache-entry.ts';
import type { Call } from '../objects/calls/call.ts';
import { inValidatedVersion, toServed, toValidatedVersion } from '../objects/catalog/conversion.ts';
import { setManagedFields } from '../objects/changes/field-ownership.ts';
import { type AdmissionPlugin, isAdmissionOn, isOptionalAdmissionOn } from '../objects/flag-settings.ts';
import type { ServedResource } from '../objects/storage/stored-resource.ts';
import { converting } from '../objects/webhooks/converting.ts';
import type { AdmissionAttributes, AdmissionOperation } from './attributes.ts';
import { restrictSubject } from './certificate-subject.ts';
import type { AdmissionEnvironment } from './environment.ts';
import { restrictNode } from './node-restriction.ts';
import { checkOwnerPermissions } from './owner-permissions.ts';
import { admitSecurity, isSecured } from './pod-security.ts';
import { mutateByPolicies } from './policies/mutate.ts';
import { validateByPolicies } from './policies/validate.ts';
import { Rounds } from './rounds.ts';
import { callMutatingWebhooks } from './webhooks/mutate.ts';
import { callValidatingWebhooks } from './webhooks/validate.ts';

/** The write that is to be admitted. */
export interface Subject {
  readonly operation: AdmissionOperation;
  /**
   * `object` and `oldObject` are in the version in which they are validated. If `kind` is given, they are as the client
   * sent them.
   */
  readonly object: AnyObject | null;
  readonly oldObject: AnyObject | null;
  /** The managedFields that `object` has after the write. They are set last, but policies and webhooks see them. */
  readonly entries?: readonly ManagedFieldsEntry[];
  /** The kind that a subresource takes, such as Scale. Absent if the subresource takes the object itself. */
  readonly kind?: GroupVersionKind;
  /** The options of a deletion; absent for other operations. */
  readonly deletion?: DeleteOptions;
}

interface Owned {
  readonly object: AnyObject;
  readonly entries: readonly ManagedFieldsEntry[];
}

type Ask = (environment: AdmissionEnvironment, attributes: AdmissionAttributes) => Flow<void>;

interface Plugin<Call> {
  readonly name: AdmissionPlugin;
  readonly ask: Call;
}

/** In the order of their calls. Each may replace `attributes.object`. */
const mutators: readonly Plugin<(...given: [...Parameters<Ask>, Rounds]) => Flow<void>>[] = [
  { name: 'MutatingAdmissionPolicy', ask: mutateByPolicies },
  { name: 'MutatingAdmissionWebhook', ask: callMutatingWebhooks },
];
const validators: readonly Plugin<Ask>[] = [
  { name: 'ValidatingAdmissionPolicy', ask: validateByPolicies },
  { name: 'ValidatingAdmissionWebhook', ask: callValidatingWebhooks },
];

const registrationGroup = 'admissionregistration.k8s.io';
const registrations = [
  'mutatingwebhookconfigurations',
  'validatingwebhookconfigurations',
  'mutatingadmissionpolicybindings',
  'validatingadmissionpolicybindings',
].map((resource) => ({ group: registrationGroup, version: 'v1', resource }));

/**
 * Returns the object after all mutating policies and webhooks. Throws StatusError if one of them refuses the object. A
 * policy or webhook may add rules to a role: this function also throws if the user may not grant these rules.
 */
export function* mutated<Asked extends AnyObject | null>(
  environment: AdmissionEnvironment,
  call: Call | undefined,
  subject: Subject & { readonly object: Asked },
): Flow<Asked> {
  if (call === undefined) return subject.object;
  const object = yield* mutatedByAll(environment, call, subject);
  if (object !== null) checkGrant(environment, call, object, subject.oldObject);
  return object;
}

/**
 * Like `mutated`, but also returns the managedFields, which a policy or webhook may have changed or removed. If it left
 * them malformed, the original entries are kept and the client gets a warning.
 */
export function* mutatedWithEntries(
  environment: AdmissionEnvironment,
  call: Call | undefined,
  subject: Subject & Owned,
): Flow<Owned> {
  const { entries } = subject;
  const object = yield* mutated(environment, call, subject);
  const left = object.metadata.managedFields ?? [];
  if (object === subject.object || equalJson(left, entries)) return { object, entries };
  if (parseManagers(left) !== undefined) return { object, entries: left };
  call?.warnings?.add(
    '.metadata.managedFields was in an invalid state after admission; ' +
      'this could be caused by an outdated mutating admission controller; please fix your requests',
  );
  return { object, entries };
}

function* mutatedByAll<Asked extends AnyObject | null>(
  environment: AdmissionEnvironment,
  call: Call,
  subject: Subject & { readonly object: Asked },
): Flow<Asked> {
  if (!isAnybodyAsked(environment, call.served)) return subject.object;
  const attributes = attributesOf(call, withVersionFields(subject));
  const { object } = attributes;
  const rounds = new Rounds();
  const enabled = mutators.filter(({ name }) => isAdmissionOn(environment, name));
  for (const { ask } of enabled) yield* ask(environment, attributes, rounds);
  rounds.isSecond = true;
  if (rounds.isAnotherNeeded) for (const { ask } of enabled) yield* ask(environment, attributes, rounds);
  if (attributes.object === object || attributes.object === null) return subject.object;
  const { kind, apiVersion } = attributes.object;
  const isSameKind = kind === attributes.kind.kind && apiVersion === apiVersionOf(attributes.kind);
  assert(isSameKind, 'policies and webhooks keep the kind of an object', { kind, apiVersion });
  const isOfSubresource = subject.kind !== undefined;
  return (isOfSubresource ? attributes.object : toValidatedVersion(call.served, attributes.object)) as Asked;
}

/**
 * Throws StatusError if a validating policy or webhook, or one of the checks of the final object, refuses the write.
 */
export function* admitted(environment: AdmissionEnvironment, call: Call | undefined, subject: Subject): Flow<void> {
  if (call === undefined) return;
  const isAsked = isAnybodyAsked(environment, call.served);
  const node = nodeOf(call.user);
  const isSigned = call.served.info.group === 'certificates.k8s.io';
  const checksOwners = isOptionalAdmissionOn(environment, 'OwnerReferencesPermissionEnforcement');
  const isChecked = isSigned || checksOwners || node !== undefined || isSecured(call.served, call.request.subresource);
  if (!isAsked && !isChecked) return;
  const attributes = attributesOf(call, isAsked ? withVersionFields(subject) : subject);
  if (isAdmissionOn(environment, 'CertificateSubjectRestriction')) restrictSubject(attributes);
  if (node !== undefined) yield* restrictNode(environment, attributes, node);
  yield* admitSecurity(environment, attributes);
  if (checksOwners) checkOwnerPermissions(environment, attributes);
  if (!isAsked) return;
  for (const { name, ask } of validators) if (isAdmissionOn(environment, name)) yield* ask(environment, attributes);
}

/**
 * Throws StatusError if a policy or webhook refuses a deletion. A deletion has no object that could be changed, so
 * mutating policies and webhooks can only allow or refuse it.
 */
export function* admitDeletion(
  environment: AdmissionEnvironment,
  call: Call | undefined,
  current: CacheEntry,
  deletion: DeleteOptions,
): Flow<void> {
  if (call === undefined) return;
  if (!isAnybodyAsked(environment, call.served) && nodeOf(call.user) === undefined) return;
  const oldObject = yield* converting(environment, () => inValidatedVersion(call.served, current));
  const subject = { operation: 'DELETE', object: null, oldObject, deletion } as const;
  yield* mutated(environment, call, subject);
  yield* admitted(environment, call, subject);
}

/**
 * Throws StatusError if a policy or webhook refuses a connection. `kind`: the core kind of `options`, the options that
 * the connection is opened with.
 */
export function* admitConnection(
  environment: AdmissionEnvironment,
  call: Call,
  kind: string,
  options: JsonObject,
): Flow<void> {
  if (!isAnybodyAsked(environment, call.served)) return;
  const object = { kind, apiVersion: 'v1', ...options } as AnyObject;
  const connection = { operation: 'CONNECT', kind: { group: '', version: 'v1', kind }, oldObject: null } as const;
  yield* mutated(environment, call, { ...connection, object });
  yield* admitted(environment, call, { ...connection, object });
}

/**
 * Returns whether policies and webhooks are called for a resource. They are not called for webhook configurations and
 * for policies, so that a user can still remove one that refuses everything.
 */
export function isAnybodyAsked({ catalog, cache }: AdmissionEnvironment, { info }: ServedResource): boolean {
  if (info.group === registrationGroup) return false;
  return registrations.some((name) => cache.count(catalog.mustServe(name).stored) > 0);
}

/** Gives a copy of the object its new managedFields, and the resourceVersion that an update may leave out. */
function withVersionFields(subject: Subject): Subject {
  const { object, oldObject, entries } = subject;
  if (object === null || entries === undefined) return subject;
  const { resourceVersion } = oldObject?.metadata ?? {};
  const shown = { ...object, metadata: { ...object.metadata, ...(resourceVersion ? { resourceVersion } : {}) } };
  setManagedFields(shown, entries);
  return { ...subject, object: shown };
}

function attributesOf(call: Call, { operation, object, oldObject, kind, deletion }: Subject): AdmissionAttributes {
  const { served, request, user, warnings } = call;
  const shown = (each: AnyObject | null): AnyObject | null =>
    each === null || kind !== undefined ? each : asServed(served, each);
  const name = request.name === '' ? ((object ?? oldObject)?.metadata?.name ?? '') : request.name;
  const isDryRun = deletion === undefined ? valuesOf(request, 'dryRun').includes('All') : deletion.isDryRun;
  return {
    operation,
    served,
    subresource: request.subresource,
    kind: kind ?? served.info,
    // The namespace of a Namespace object is its own name.
    namespace: served.info.isNamespaced ? request.namespace : served.info.kind === 'Namespace' ? name : '',
    name,
    object: shown(object),
    oldObject: shown(oldObject),
    options: operation === 'CONNECT' ? null : optionsOf(call, operation, deletion),
    isDryRun,
    user,
    request,
    ...(warnings === undefined ? {} : { warnings }),
  };
}

/** Returns an object in the version of the request. Does not change `object`. */
function asServed(served: ServedResource, object: AnyObject): AnyObject {
  return served.isConverted && served.custom === null ? toServed(served, cloneJson(object)) : object;
}

/**
 * Returns the options of a write as an object. A patch has CreateOptions or UpdateOptions, depending on whether it
 * creates the object.
 */
function optionsOf({ request }: Call, operation: AdmissionOperation, deletion?: DeleteOptions): JsonObject {
  const apiVersion = 'meta.k8s.io/v1';
  if (deletion !== undefined) return { kind: 'DeleteOptions', apiVersion, ...deletionOptions(deletion) };
  const options: JsonObject = { kind: operation === 'CREATE' ? 'CreateOptions' : 'UpdateOptions', apiVersion };
  const dryRun = valuesOf(request, 'dryRun');
  if (dryRun.length > 0) options['dryRun'] = [...dryRun];
  for (const name of ['fieldManager', 'fieldValidation']) {
    const value = valueOf(request, name);
    if (value !== '') options[name] = value;
  }
  return options;
}

function deletionOptions({
  isDryRun,
  gracePeriodSeconds,
  propagationPolicy,
  preconditions,
}: DeleteOptions): JsonObject {
  const { uid, resourceVersion } = preconditions;
  const hasPreconditions = uid !== undefined || resourceVersion !== undefined;
  return {
    ...(gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds }),
    ...(hasPreconditions ? { preconditions: { ...preconditions } } : {}),
    ...(propagationPolicy === undefined ? {} : { propagationPolicy }),
    ...(isDryRun ? { dryRun: ['All'] } : {}),
  };
}
