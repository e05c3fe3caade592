/**
 * Carries out a volume plan. It writes the claims into existing volumes, and the selected node into claims whose volume
 * has to be created. Then it waits until the volume binder and the provisioners have bound all claims.
 * Models plugins/volumebinding/binder.go BindPodVolumes.
 */

import type { GroupVersionResource } from '../../../kubernetes/api/group-version.ts';
import { annotationsOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import {
  boundByControllerAnnotation,
  selectedNodeAnnotation,
} from '../../../kubernetes/kinds/persistentvolume/matching.ts';
import { type Flow, sleep } from '../../../runtime/actor/flow.ts';
import { type PluginStatus, success, unschedulable } from '../plugin-status.ts';
import type { Snapshot } from '../snapshot.ts';
import type { VolumePlan } from '../volume-plans.ts';
import type { Writer } from '../writer.ts';
import { persist } from '../writes.ts';
import { isBound, isReachable } from './claim.ts';

const claims: GroupVersionResource = { group: '', version: 'v1', resource: 'persistentvolumeclaims' };
const volumes: GroupVersionResource = { group: '', version: 'v1', resource: 'persistentvolumes' };
/** How often the caches are checked. */
const recheckMs = 100;

export function* bindVolumes(
  plan: VolumePlan,
  snapshot: Snapshot,
  writer: Writer,
  timeoutMs: number,
): Flow<PluginStatus> {
  for (const [claim, volume] of plan.matched) {
    const refusal = yield* keepVolume(claim, volume, snapshot, writer);
    if (refusal !== null) return refusal;
  }
  for (const claim of plan.provisioned) {
    const refusal = yield* selectNode(claim, plan.nodeName, snapshot, writer);
    if (refusal !== null) return refusal;
  }
  const wanted = [...plan.matched.keys(), ...plan.provisioned];
  const reported = new Set<string>();
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += recheckMs) {
    const verdict = hasGivenUp(plan, snapshot, reported) ?? look(wanted, plan, snapshot);
    if (verdict !== null) return verdict;
    yield* sleep(recheckMs);
  }
  return unschedulable('binding volumes: timed out waiting for the condition');
}

/** Writes the claim into the volume, unless the volume has changed since it was chosen. */
function* keepVolume(claimName: string, name: string, snapshot: Snapshot, writer: Writer): Flow<PluginStatus | null> {
  const claim = lookUp(claimName, snapshot);
  const volume = snapshot.surroundings.storage.volume(name);
  if (claim === undefined || volume === undefined)
    return unschedulable(`binding volumes: ${claimName} or its volume is gone`);
  const [namespace, claimed] = split(claimName);
  const claimRef = { kind: 'PersistentVolumeClaim', apiVersion: 'v1', namespace, name: claimed, uid: uidOf(claim) };
  const annotations = { [boundByControllerAnnotation]: 'yes' };
  const { resourceVersion } = volume.metadata;
  const body = { metadata: { uid: uidOf(volume), resourceVersion, annotations }, spec: { claimRef } };
  return yield* write({ resource: volumes, name, body }, writer);
}

function* selectNode(
  claimName: string,
  nodeName: string,
  snapshot: Snapshot,
  writer: Writer,
): Flow<PluginStatus | null> {
  const claim = lookUp(claimName, snapshot);
  if (claim === undefined) return unschedulable(`binding volumes: ${claimName} is gone`);
  if (annotationsOf(claim)[selectedNodeAnnotation] === nodeName) return null;
  const [namespace, name] = split(claimName);
  const body = { metadata: { uid: uidOf(claim), annotations: { [selectedNodeAnnotation]: nodeName } } };
  return yield* write({ resource: claims, namespace, name, body }, writer);
}

function* write(
  subject: { resource: GroupVersionResource; namespace?: string; name: string; body: object },
  { api, fence }: Writer,
): Flow<PluginStatus | null> {
  const patch = { ...subject, verb: 'patch', patch: 'merge', fence } as const;
  const response = yield* persist(() => api.call(patch));
  if (response.type === 'done') return null;
  return unschedulable(
    `binding volumes: ${response.type === 'refused' ? response.status.message : 'no API server responds'}`,
  );
}

/**
 * Returns a rejection if a provisioner has removed the selected node from a claim, because it cannot create the volume.
 * `reported` contains the claims that have been seen with the node's name.
 */
function hasGivenUp(
  { provisioned, nodeName }: VolumePlan,
  snapshot: Snapshot,
  reported: Set<string>,
): PluginStatus | null {
  for (const claimName of provisioned) {
    const claim = lookUp(claimName, snapshot);
    if (claim === undefined) continue;
    if (annotationsOf(claim)[selectedNodeAnnotation] === nodeName) reported.add(claimName);
    else if (reported.has(claimName) && !isBound(claim))
      return unschedulable(`binding volumes: provisioning failed for PVC ${claimName}`);
  }
  return null;
}

/** Returns success when all claims are bound to volumes that the node can use; null while they are not. */
function look(wanted: readonly string[], { nodeName }: VolumePlan, snapshot: Snapshot): PluginStatus | null {
  const node = snapshot.node(nodeName);
  if (node === undefined) return unschedulable(`binding volumes: node ${JSON.stringify(nodeName)} is gone`);
  for (const claimName of wanted) {
    const claim = lookUp(claimName, snapshot);
    if (claim === undefined) return unschedulable(`binding volumes: ${claimName} is gone`);
    if (!isBound(claim)) return null;
    const volume = snapshot.surroundings.storage.volume(claim.spec?.volumeName ?? '');
    // The cache may show the claim before its new volume.
    if (volume === undefined) return null;
    if (!isReachable(volume, node))
      return unschedulable(`binding volumes: pv of ${claimName} cannot be used on the node`);
  }
  return success;
}

function lookUp(
  claimName: string,
  { surroundings }: Snapshot,
): ReturnType<Snapshot['surroundings']['storage']['claim']> {
  const [namespace, name] = split(claimName);
  return surroundings.storage.claim(namespace, name);
}

function split(claimName: string): [namespace: string, name: string] {
  const slash = claimName.indexOf('/');
  return [claimName.slice(0, slash), claimName.slice(slash + 1)];
}
