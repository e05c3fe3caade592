/**
 * Finds volumes on a node for claims that wait for their pod: the smallest suitable existing volume, or one that has to
 * be created.
 * Models kubernetes component-helpers/storage/volume/pv_helpers.go FindMatchingVolume and
 * plugins/volumebinding/binder.go FindPodVolumes.
 */

import { annotationsOf, labelsOf, nameOf } from '../../../kubernetes/api/object-meta.ts';
import { compareQuantities } from '../../../kubernetes/api/quantity.ts';
import { compileLabelSelector, labelOf, matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import {
  capacityOf,
  classNameOf,
  isKeptFor,
  selectedNodeAnnotation,
  suits,
} from '../../../kubernetes/kinds/persistentvolume/matching.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { StorageClass } from '../../../kubernetes/kinds/storageclass/strategy.ts';
import type { Storage } from '../listers.ts';
import type { NodeInfo } from '../node-info.ts';
import type { Snapshot } from '../snapshot.ts';
import type { VolumePlan } from '../volume-plans.ts';
import { claimKey, isReachable } from './claim.ts';

const noProvisioner = 'kubernetes.io/no-provisioner';

/** Volumes by the name of their class. */
export type VolumeChoice = ReadonlyMap<string, readonly PersistentVolume[]>;

/** Looks up the volumes that the claims can choose from, once for all nodes. */
export function volumeChoice(claims: readonly PersistentVolumeClaim[], storage: Storage): VolumeChoice {
  return new Map([...new Set(claims.map(classNameOf))].map((name) => [name, storage.volumesOf(name)]));
}

/** Plans volumes for all `claims` on `node`; null if there is none for one of them. */
export function findVolumes(
  claims: readonly PersistentVolumeClaim[],
  choice: VolumeChoice,
  node: NodeInfo,
  snapshot: Snapshot,
): VolumePlan | null {
  const matched = new Map<string, string>();
  const provisioned: string[] = [];
  const taken = new Set<string>();
  for (const claim of claims) {
    const selected = annotationsOf(claim)[selectedNodeAnnotation] ?? '';
    if (selected !== '' && selected !== node.name) return null;
    const volume = selected === '' ? matchingVolume(claim, choice, node, snapshot, taken) : undefined;
    if (volume !== undefined) {
      taken.add(nameOf(volume));
      matched.set(claimKey(claim), nameOf(volume));
    } else if (canProvision(snapshot.surroundings.storage.storageClass(classNameOf(claim)), node)) {
      provisioned.push(claimKey(claim));
    } else {
      return null;
    }
  }
  return { nodeName: node.name, matched, provisioned };
}

function matchingVolume(
  claim: PersistentVolumeClaim,
  choice: VolumeChoice,
  node: NodeInfo,
  { volumePlans }: Snapshot,
  taken: ReadonlySet<string>,
): PersistentVolume | undefined {
  const key = claimKey(claim);
  let smallest: PersistentVolume | undefined;
  for (const volume of choice.get(classNameOf(claim)) ?? []) {
    const keptFor = volumePlans.claimOf(nameOf(volume)) ?? key;
    if (taken.has(nameOf(volume)) || keptFor !== key || !suits(volume, claim) || !isReachable(volume, node)) continue;
    if (isKeptFor(volume, claim)) return volume;
    if (volume.spec?.claimRef !== undefined || volume.status?.phase !== 'Available') continue;
    if (!matchesLabels(compileSelector(claim), labelsOf(volume))) continue;
    if (smallest === undefined || compareQuantities(capacityOf(volume), capacityOf(smallest)) < 0) smallest = volume;
  }
  return smallest;
}

/** A claim without a selector takes any volume. */
function compileSelector({ spec }: PersistentVolumeClaim): ReturnType<typeof compileLabelSelector> {
  return compileLabelSelector(spec?.selector ?? {});
}

function canProvision(storageClass: StorageClass | undefined, { labels }: NodeInfo): boolean {
  if (storageClass === undefined || storageClass.provisioner === noProvisioner) return false;
  const topologies = storageClass.allowedTopologies ?? [];
  if (topologies.length === 0) return true;
  return topologies.some(({ matchLabelExpressions = [] }) =>
    matchLabelExpressions.every(({ key, values }) => values.includes(labelOf(labels, key) ?? '')),
  );
}
