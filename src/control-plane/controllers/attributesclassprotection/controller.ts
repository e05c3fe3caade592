/**
 * Keeps a VolumeAttributesClass that is being deleted until no volume and no claim uses it. Keys are classes.
 * Models kubernetes pkg/controller/volume/vacprotection.
 */
import {
  finalizersOf,
  hasFinalizer,
  isBeingDeleted,
  type KubeObject,
  nameOf,
} from '../../../kubernetes/api/object-meta.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import { type Caches, type Controller, sidesOf } from '../controller.ts';
import { mustHaveNone, type Plan, patch, plan } from '../plan.ts';
import { attributesClassResource, persistentVolumeClaimResource, persistentVolumeResource } from '../resources.ts';

export interface AttributesClassKinds {
  readonly classes: KubeObject;
  readonly volumes: PersistentVolume;
  readonly claims: PersistentVolumeClaim;
}

const classFinalizer = 'kubernetes.io/vac-protection';
const classIndex = 'class';
const users = { output: 'object', indexes: { [classIndex]: usedClasses }, neededBy: 'classes' } as const;

export const attributesClassProtectionController: Controller<AttributesClassKinds, KubeObject> = {
  name: 'volumeattributesclass-protection-controller',
  watches: {
    classes: { resource: attributesClassResource, output: 'metadata', indexes: {} },
    volumes: { resource: persistentVolumeResource, ...users },
    claims: { resource: persistentVolumeClaimResource, ...users },
  },
  remember: () => null,
  keys: (change) => (change.cache === 'classes' ? sidesOf(change).map(nameOf) : sidesOf(change).flatMap(usedClasses)),
  observe: observeUnusedClass,
  reconcile: releaseClass,
};

/** Returns the classes of a volume or claim. A claim uses up to three while its volume is being modified. */
function usedClasses(user: KubeObject): readonly string[] {
  const { spec, status } = user as Partial<PersistentVolumeClaim>;
  const names = new Set([
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ]);
  return [...names].filter((name) => name !== undefined);
}

function observeUnusedClass(
  name: string,
  { classes, volumes, claims }: Caches<AttributesClassKinds>,
): KubeObject | null {
  const found = classes.get(name);
  if (found === undefined || !isBeingDeleted(found) || !hasFinalizer(found, classFinalizer)) return null;
  return volumes.count(classIndex, name) + claims.count(classIndex, name) === 0 ? found : null;
}

function releaseClass(unused: KubeObject): Plan {
  const { uid, resourceVersion } = unused.metadata;
  const finalizers = finalizersOf(unused).filter((finalizer) => finalizer !== classFinalizer);
  const uses = (user: KubeObject): boolean => usedClasses(user).includes(nameOf(unused));
  return plan([
    // The caches of volumes and claims may be older than that of classes.
    [mustHaveNone(persistentVolumeResource, '', uses), mustHaveNone(persistentVolumeClaimResource, '', uses)],
    [patch(attributesClassResource, unused, { metadata: { uid, resourceVersion, finalizers } }, { accepts: [404] })],
  ]);
}
