/** Finds the volumes in the manifests of a stress test that no node of the cluster can mount. */

import type { ApiClient } from '../../cluster/api/api-client.ts';
import { cloudDriver, isOurs } from '../../control-plane/controllers/storage.ts';
import { problemWith } from '../../control-plane/controllers/volumeprovisioner/reconcile.ts';
import { type KubeObject, nameOf, namespaceOf } from '../../kubernetes/api/object-meta.ts';
import { defaultClassMarks, defaultClassOf } from '../../kubernetes/kinds/default-class.ts';
import {
  classNameOf,
  isClassOpen,
  isKeptFor,
  mismatchOf,
  suits,
} from '../../kubernetes/kinds/persistentvolume/matching.ts';
import type { PersistentVolume } from '../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import { containersOf } from '../../kubernetes/kinds/pod/references.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import type { StorageClass } from '../../kubernetes/kinds/storageclass/strategy.ts';
import type { Obstacle, PodGroup } from './core/obstacles.ts';

interface Driver extends KubeObject {
  readonly spec?: { readonly attachRequired?: boolean };
}

interface Storage {
  readonly claims: readonly PersistentVolumeClaim[];
  readonly volumes: readonly PersistentVolume[];
  readonly classes: readonly StorageClass[];
  readonly drivers: readonly Driver[];
}

/** The fields of a pod's volume that the kubelet supports. */
const mountable =
  /^(?:name|emptyDir|hostPath|configMap|secret|downwardAPI|projected|persistentVolumeClaim|ephemeral|image)$/;
/** The fields of a PersistentVolume that are not its type. */
const settings = /^(?:capacity|accessModes|claimRef|mountOptions|nodeAffinity|volumeMode|\w+ClassName|\w+Policy)$/;
const useDefault =
  'leave out storageClassName and volumeName in the claim, which then gets a volume of the default class';

/** A pod that has started has mounted its volumes, so only the others are looked at. */
export async function volumeObstacles(groups: readonly PodGroup[], api: ApiClient): Promise<readonly Obstacle[]> {
  const hasStarted = ({ status }: Pod): boolean => status?.phase === 'Running' || status?.phase === 'Succeeded';
  const waiting = groups.filter(
    ({ pods, spec, ownClaims }) =>
      (pods.length === 0 || !pods.every(hasStarted)) && (spec.volumes ?? []).length + ownClaims.length > 0,
  );
  if (waiting.length === 0) return [];
  const [claims, volumes, classes, drivers] = await Promise.all([
    api.list<PersistentVolumeClaim>('persistentvolumeclaims', { namespace: '' }),
    api.list<PersistentVolume>('persistentvolumes'),
    api.list<StorageClass>('storageclasses'),
    api.list<Driver>('csidrivers'),
  ]);
  const storage = { claims, volumes, classes, drivers };
  return waiting.flatMap((group) =>
    problemsOf(group, storage).map((text) => ({ where: group.title, text, isFinal: false })),
  );
}

function problemsOf({ spec, ownClaims, namespace }: PodGroup, storage: Storage): readonly string[] {
  const mounts = containersOf({ spec } as Pod).flatMap(({ volumeMounts = [], volumeDevices = [] }) => [
    ...volumeMounts,
    ...volumeDevices,
  ]);
  const ofVolumes = (spec.volumes ?? []).flatMap((volume) => {
    const { name, persistentVolumeClaim, ephemeral } = volume;
    if (ownClaims.some((claim) => nameOf(claim) === name)) return [];
    const type = Object.keys(volume).find((field) => !mountable.test(field));
    if (type !== undefined && mounts.some((mount) => mount.name === name))
      return `no node can mount the volume "${name}" of the type ${type}: use a claim, a hostPath or an emptyDir instead`;
    const template = ephemeral?.volumeClaimTemplate;
    if (template !== undefined)
      return claimProblems({ metadata: { name }, spec: template.spec } as PersistentVolumeClaim, storage);
    const claim = storage.claims.find(
      (each) => nameOf(each) === persistentVolumeClaim?.claimName && namespaceOf(each) === namespace,
    );
    return claim === undefined ? [] : claimProblems(claim, storage);
  });
  return [...ofVolumes, ...ownClaims.flatMap((claim) => claimProblems(claim, storage))];
}

/** The claim can be a template, which has no uid. */
function claimProblems(claim: PersistentVolumeClaim, storage: Storage): readonly string[] {
  const title = `the claim "${nameOf(claim)}"`;
  const { volumeName = '' } = claim.spec;
  if (volumeName !== '') {
    const volume = storage.volumes.find((each) => nameOf(each) === volumeName);
    if (volume === undefined)
      return [`the PersistentVolume "${volumeName}" of ${title} does not exist: apply one, or ${useDefault}`];
    const mismatch = claim.status?.phase === 'Bound' ? null : mismatchOf(claim, volume);
    const classes = `Their classes are "${classNameOf(claim)}" and "${classNameOf(volume)}"`;
    const unbound = `${title} cannot be bound to the PersistentVolume "${volumeName}": ${mismatch}. ${classNameOf(claim) === classNameOf(volume) ? 'Make them agree' : `${classes}, so set the same in both`}`;
    return [...(mismatch === null ? [] : [unbound]), ...typeProblems(volume, storage)];
  }
  const usual = defaultClassOf(storage.classes, defaultClassMarks.storage);
  const name = isClassOpen(claim) && usual !== undefined ? nameOf(usual) : classNameOf(claim);
  const isFree = (volume: PersistentVolume): boolean =>
    volume.spec?.claimRef === undefined || claim.metadata.uid === undefined || isKeptFor(volume, claim);
  const fitting = storage.volumes.filter(
    (volume) => classNameOf(volume) === name && isFree(volume) && suits(volume, claim),
  );
  if (fitting.length > 0) return fitting.flatMap((volume) => typeProblems(volume, storage));
  const problem = classProblem(claim, name, storage);
  return problem === null ? [] : [`${title} gets no volume, because ${problem}`];
}

function classProblem(claim: PersistentVolumeClaim, name: string, { classes }: Storage): string | null {
  const found = classes.find((each) => nameOf(each) === name);
  if (name === '') return `it has no class, and no PersistentVolume fits it: apply one, or ${useDefault}`;
  const others = classes.filter(({ provisioner }) => isOurs(provisioner)).map(nameOf);
  const remedy = `set its storageClassName to ${others.join(' or ')}, or leave that out`;
  if (found === undefined) return `the StorageClass "${name}" does not exist: ${remedy}`;
  if (!isOurs(found.provisioner))
    return `the cluster lacks the provisioner ${found.provisioner} of the StorageClass "${name}", and no PersistentVolume fits: ${remedy}`;
  const problem = problemWith(claim, found);
  return problem === null
    ? null
    : `the StorageClass "${name}" refuses it (${problem}): change the claim, or apply a PersistentVolume with a hostPath for it`;
}

function typeProblems(volume: PersistentVolume, { drivers }: Storage): readonly string[] {
  const { csi, hostPath, local } = volume.spec ?? {};
  if (hostPath !== undefined || local !== undefined || csi?.driver === cloudDriver) return [];
  if (drivers.some((driver) => nameOf(driver) === csi?.driver && driver.spec?.attachRequired === false)) return [];
  const type = Object.keys(volume.spec ?? {}).find((field) => !settings.test(field));
  const what = csi === undefined ? `the type ${type}` : `the CSI driver ${csi.driver}`;
  return [
    `no node can mount the PersistentVolume "${nameOf(volume)}" of ${what}: give it a hostPath instead, or ${useDefault}`,
  ];
}
