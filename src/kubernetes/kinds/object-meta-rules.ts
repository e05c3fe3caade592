/**
 * The rules for the metadata of all kinds: fields that the server sets, fields that clients can set, and fields that
 * never change.
 * Models apiserver pkg/registry/rest (create.go, update.go, meta.go) and apimachinery pkg/api/validation/objectmeta.go.
 */

import type { WallMs } from '../../base/brand.ts';
import { utf8 } from '../../base/bytes.ts';
import type { Random } from '../../base/random.ts';
import { timestampSeconds } from '../../base/time.ts';
import { at, child, type FieldError, forbiddenField, invalid, required, tooLong } from '../api/field-error.ts';
import { parseApiVersion } from '../api/group-version.ts';
import { type Mutable, quoted } from '../api/json/json.ts';
import {
  checkLabel,
  checkPathPrefix,
  checkPathSegment,
  checkPrefix,
  checkQualifiedName,
  generateName,
  type NameCheck,
} from '../api/names.ts';
import type { KubeObject, ObjectMeta, OwnerReference, StringMap } from '../api/object-meta.ts';
import { validateLabels } from '../api/selectors/label-selector.ts';
import { checkedImmutable, checkedName, checkedNonNegative, optionalName } from './field-checks.ts';

export const standardFinalizers = new Set(['kubernetes', 'orphan', 'foregroundDeletion']);
const systemFields = [
  'uid',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
  'selfLink',
] as const;
const annotationsBytesMax = 256 * 1024;

/** The values that the server sets in a new object. */
export interface CreationFacts {
  readonly uid: string;
  readonly wallMs: WallMs;
  readonly random: Random;
  /** The requesting user. Absent for objects that the cluster itself creates. */
  readonly user?: Requestor;
}

interface Requestor {
  readonly name: string;
  readonly groups: readonly string[];
  readonly uid?: string;
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

/**
 * Sets the metadata of a new object: the name (if generateName is set), the uid and the creation time. Removes fields
 * that only the server sets, but keeps managedFields. The caller must own the object.
 */
export function fillMetadata(object: KubeObject, facts: CreationFacts): void {
  const metadata = object.metadata as Mutable<ObjectMeta>;
  const { generateName: base = '' } = metadata;
  if ((metadata.name ?? '') === '' && base !== '') metadata.name = generateName(base, facts.random);
  dropSystemFields(object);
  delete metadata.resourceVersion;
  metadata.uid = facts.uid;
  metadata.creationTimestamp = timestampSeconds(facts.wallMs);
}

/** Removes the metadata that a client cannot give a new object. */
export function dropSystemFields(object: KubeObject): void {
  const metadata = object.metadata as Mutable<ObjectMeta>;
  for (const name of systemFields) if (metadata[name] !== undefined) delete metadata[name];
}

/** Copies the metadata from `old` that a client can omit or cannot change. */
export function keepMetadata(object: KubeObject, old: KubeObject): void {
  const metadata = object.metadata as Mutable<ObjectMeta>;
  delete metadata.selfLink;
  const { uid, creationTimestamp, generation, deletionTimestamp, deletionGracePeriodSeconds } = old.metadata;
  if (uid !== undefined && (metadata.uid ?? '') === '') metadata.uid = uid;
  if (creationTimestamp === undefined) delete metadata.creationTimestamp;
  else metadata.creationTimestamp = creationTimestamp;
  if (generation === undefined) delete metadata.generation;
  else metadata.generation = generation;
  if (deletionTimestamp !== undefined) metadata.deletionTimestamp = deletionTimestamp;
  if (deletionGracePeriodSeconds !== undefined) metadata.deletionGracePeriodSeconds ??= deletionGracePeriodSeconds;
}

export function validateMetadata(
  { metadata }: Pick<KubeObject, 'metadata'>,
  isNamespaced: boolean,
  checkName: NameCheck,
  path = 'metadata',
): FieldError[] {
  const errors = validateNames(metadata, checkName, path);
  const { namespace = '' } = metadata;
  if (isNamespaced && namespace === '') errors.push(required(child(path, 'namespace')));
  else if (isNamespaced) errors.push(...checkedName(child(path, 'namespace'), namespace, checkLabel));
  else if (namespace !== '') errors.push(forbiddenField(child(path, 'namespace'), 'not allowed on this type'));
  errors.push(...checkedNonNegative(child(path, 'generation'), metadata.generation));
  errors.push(...validateLabels(metadata.labels ?? {}, child(path, 'labels')));
  errors.push(...validateAnnotations(metadata.annotations ?? {}, child(path, 'annotations')));
  errors.push(...validateOwners(metadata.ownerReferences ?? [], child(path, 'ownerReferences')));
  return errors.concat(validateFinalizers(metadata.finalizers ?? [], child(path, 'finalizers')));
}

/** Whatever names a kind allows, they must fit into a path. */
export function validateNamesInPath({ name, generateName: base }: ObjectMeta, path = 'metadata'): FieldError[] {
  return [
    ...optionalName(child(path, 'generateName'), base, checkPathPrefix),
    ...optionalName(child(path, 'name'), name, checkPathSegment),
  ];
}

function validateNames(metadata: ObjectMeta, checkName: NameCheck, path: string): FieldError[] {
  const { name = '', generateName: base = '' } = metadata;
  const errors = optionalName(child(path, 'generateName'), base, (text) => checkPrefix(text, checkName));
  if (name === '') return [...errors, required(child(path, 'name'), 'name or generateName is required')];
  return errors.concat(checkedName(child(path, 'name'), name, checkName));
}

function validateFinalizers(finalizers: readonly string[], path: string): FieldError[] {
  const errors = finalizers.flatMap((finalizer) => checkedName(path, finalizer, checkQualifiedName));
  if (finalizers.includes('orphan') && finalizers.includes('foregroundDeletion')) {
    const detail = 'finalizer orphan and foregroundDeletion cannot be both set';
    errors.push(invalid(path, finalizers, detail));
  }
  return errors;
}

/**
 * Validates the finalizers of built-in kinds. They must have a domain or be those of Kubernetes itself. Models
 * pkg/apis/core/validation validateKubeFinalizerName.
 */
export function validateOwnFinalizers(finalizers: readonly string[], path: string): FieldError[] {
  return finalizers.flatMap((finalizer, index) => checkedName(at(path, index), finalizer, checkOwnFinalizer));
}

export function checkOwnFinalizer(finalizer: string): readonly string[] {
  if (finalizer.includes('/') || standardFinalizers.has(finalizer)) return [];
  return ['name is neither a standard finalizer name nor is it fully qualified'];
}

/** `object` must have been processed by keepMetadata. */
export function validateMetadataUpdate(object: KubeObject, old: KubeObject): FieldError[] {
  const errors: FieldError[] = [];
  for (const name of ['name', 'namespace', 'uid'] as const) {
    errors.push(...checkedImmutable(child('metadata', name), object.metadata[name] ?? '', old.metadata[name] ?? ''));
  }
  for (const name of ['deletionTimestamp', 'deletionGracePeriodSeconds'] as const) {
    errors.push(...checkedImmutable(child('metadata', name), object.metadata[name], old.metadata[name]));
  }
  if (old.metadata.deletionTimestamp !== undefined) {
    const former = old.metadata.finalizers ?? [];
    const added = (object.metadata.finalizers ?? []).filter((finalizer) => !former.includes(finalizer));
    if (added.length > 0) {
      const list = [...new Set(added)].sort().map(quoted).join(', ');
      const detail = `no new finalizers can be added if the object is being deleted, found new finalizers []string{${list}}`;
      errors.push(forbiddenField('metadata.finalizers', detail));
    }
  }
  return errors;
}

/**
 * Validates the metadata of a template for objects that belong to a pod, such as claims. Only labels and annotations
 * can be set, because the name is derived from the pod.
 */
export function validateTemplateMetadata(metadata: Partial<ObjectMeta> = {}, path: string): FieldError[] {
  const { labels = {}, annotations = {}, ...others } = metadata;
  return [
    ...validateAnnotations(annotations, child(path, 'annotations')),
    ...validateLabels(labels, child(path, 'labels')),
    ...Object.entries(others)
      .filter(([, value]) => value !== '')
      .map(([name]) => forbiddenField(child(path, name === 'uid' ? 'uID' : name), 'cannot be set')),
  ];
}

export function validateAnnotations(annotations: StringMap, path: string): FieldError[] {
  const errors: FieldError[] = [];
  let bytes = 0;
  for (const [key, value] of Object.entries(annotations)) {
    errors.push(...checkQualifiedName(key.toLowerCase()).map((problem) => invalid(path, key, problem)));
    bytes += key.length + value.length;
  }
  // The number of characters is a lower limit for the number of bytes. So the exact size is computed only near the
  // limit.
  if (bytes * 3 > annotationsBytesMax) {
    bytes = Object.entries(annotations).reduce((sum, [key, value]) => sum + utf8(key).length + utf8(value).length, 0);
  }
  if (bytes > annotationsBytesMax) errors.push(tooLong(path, annotationsBytesMax));
  return errors;
}

function validateOwners(owners: readonly OwnerReference[], path: string): FieldError[] {
  const errors: FieldError[] = [];
  let controller: OwnerReference | undefined;
  for (const owner of owners) {
    const { group, version } = parseApiVersion(owner.apiVersion ?? '') ?? { group: '', version: '' };
    if (version === '') errors.push(invalid(child(path, 'apiVersion'), owner.apiVersion, 'version must not be empty'));
    for (const name of ['kind', 'name', 'uid'] as const) {
      if ((owner[name] ?? '') === '') errors.push(invalid(child(path, name), '', 'must not be empty'));
    }
    if (owner.kind === 'Event' && group === '' && version === 'v1') {
      errors.push(invalid(path, owner, '/v1, Kind=Event is disallowed from being an owner'));
    }
    if (owner.controller !== true) continue;
    if (controller !== undefined) {
      const detail =
        'Only one reference can have Controller set to true. ' +
        `Found "true" in references for ${controller.kind}/${controller.name} and ${owner.kind}/${owner.name}`;
      errors.push(invalid(path, owners, detail));
    }
    controller ??= owner;
  }
  return errors;
}
