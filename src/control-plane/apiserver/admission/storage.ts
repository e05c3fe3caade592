/**
 * Sets the default StorageClass of new claims, and adds a finalizer that protects claims and volumes while they are in
 * use. Refuses to expand claims if their class does not allow it. Models kubernetes
 * plugin/pkg/admission/storage/{storageclass/setdefault,storageobjectinuseprotection,persistentvolume/resize}.
 */

import type { Mutable } from '../../../kubernetes/api/json/json.ts';
import { finalizersOf, type KubeObject, nameOf, type ObjectMeta } from '../../../kubernetes/api/object-meta.ts';
import { compareQuantities } from '../../../kubernetes/api/quantity.ts';
import { forbidden } from '../../../kubernetes/api/status-errors.ts';
import { defaultClassMarks, defaultClassOf } from '../../../kubernetes/kinds/default-class.ts';
import { classNameOf, isClassOpen, sizeOf } from '../../../kubernetes/kinds/persistentvolume/matching.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type {
  PersistentVolumeClaim,
  PersistentVolumeClaimSpec,
} from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { StorageClass } from '../../../kubernetes/kinds/storageclass/strategy.ts';
import { isAdmissionOn } from '../objects/flag-settings.ts';
import type { AdmissionEnvironment } from './environment.ts';
import { refusedName } from './refused-name.ts';

const claimFinalizer = 'kubernetes.io/pvc-protection';
const volumeFinalizer = 'kubernetes.io/pv-protection';
const attributesClassFinalizer = 'kubernetes.io/vac-protection';
const claims = { group: '', resource: 'persistentvolumeclaims' };
const classes = { group: 'storage.k8s.io', version: 'v1', resource: 'storageclasses' };

export function admitClaim(environment: AdmissionEnvironment, claim: PersistentVolumeClaim): void {
  if (isAdmissionOn(environment, 'StorageObjectInUseProtection')) protect(claim, claimFinalizer);
  if (!isAdmissionOn(environment, 'DefaultStorageClass')) return;
  if (claim.spec === undefined || !isClassOpen(claim)) return;
  const found = defaultClassOf(allClasses(environment), defaultClassMarks.storage);
  if (found !== undefined) (claim.spec as Mutable<PersistentVolumeClaimSpec>).storageClassName = nameOf(found);
}

export function admitVolume(volume: PersistentVolume): void {
  protect(volume, volumeFinalizer);
}

export function admitAttributesClass({ features }: AdmissionEnvironment, attributesClass: KubeObject): void {
  if (features.isEnabled('VolumeAttributesClass')) protect(attributesClass, attributesClassFinalizer);
}

/** Throws StatusError Forbidden if a bound claim requests more storage and its class does not allow expansion. */
export function admitResize(
  environment: AdmissionEnvironment,
  claim: PersistentVolumeClaim,
  old: PersistentVolumeClaim,
): void {
  if (old.status?.phase !== 'Bound' || compareQuantities(sizeOf(claim), sizeOf(old)) <= 0) return;
  const { stored } = environment.catalog.mustServe(classes);
  const found = environment.cache.get(stored, '', classNameOf(old))?.object as StorageClass | undefined;
  if (found?.allowVolumeExpansion === true) return;
  const cause =
    'only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize';
  throw forbidden(claims, refusedName({ name: '', object: claim }), cause);
}

function protect(object: KubeObject, finalizer: string): void {
  const finalizers = finalizersOf(object);
  if (finalizers.includes(finalizer)) return;
  (object.metadata as Mutable<ObjectMeta>).finalizers = [...finalizers, finalizer];
}

function allClasses(environment: AdmissionEnvironment): readonly StorageClass[] {
  const { stored } = environment.catalog.mustServe(classes);
  return environment.cache.entriesOf(stored).map((entry) => entry.object as KubeObject as StorageClass);
}
