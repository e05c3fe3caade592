/**
 * Finds the Services that a change concerns: the Service itself, those that select a pod before or after its change,
 * and the owner of an EndpointSlice.
 */

import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import { isBeingDeleted, labelsOf, objectKey } from '../../../kubernetes/api/object-meta.ts';
import { serviceKeyOf } from '../../../kubernetes/kinds/endpointslice/labels.ts';
import type { EndpointSlice } from '../../../kubernetes/kinds/endpointslice/types.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import { type Cache, type CacheChange, type Caches, type ObjectChange, sidesOf } from '../controller.ts';
import { bySelector, maySelect, selectorIndex } from '../label-index.ts';
import { isFinished, isReady } from '../pod-state.ts';
import { matchesPod } from './endpoints.ts';
import { prefersZones, processorsOf, zoneOf } from './zones.ts';

export interface SliceKinds {
  readonly nodes: Node;
  readonly services: Service;
  readonly pods: Pod;
  readonly slices: EndpointSlice;
}

/** The indexes of Services that `servicesOf` needs. */
export const serviceIndexes = { [selectorIndex]: bySelector<Service>(({ spec }) => spec.selector) };

export function sliceKeys(change: CacheChange<SliceKinds>, caches: Caches<SliceKinds>): readonly string[] {
  if (change.cache === 'services') return sidesOf(change).slice(0, 1).map(objectKey);
  if (change.cache === 'pods') return servicesOf(change, caches.services);
  if (change.cache === 'nodes') {
    if (hasMoved(change)) return Array.from(caches.services.values(), objectKey);
    return hasOtherProcessors(change) ? Array.from(caches.services.values()).filter(prefersZones).map(objectKey) : [];
  }
  return sidesOf(change).flatMap((slice) => serviceKeyOf(slice) ?? []);
}

/** Tells whether the zone of an existing node has changed. A new node has no pods yet. */
function hasMoved({ old, object }: ObjectChange): boolean {
  return old !== null && object !== null && zoneOf(old) !== zoneOf(object);
}

/** Tells whether the ready CPU of a zone has changed, on which the zone's share of the endpoints depends. */
function hasOtherProcessors(change: ObjectChange<Node>): boolean {
  const [newer, older] = [change.object, change.old].map((node) => (node === null ? null : processorsOf(node)));
  return newer?.zone !== older?.zone || newer?.cpu !== older?.cpu;
}

/** Returns the Services that select the pod before or after a change that is visible in endpoints. */
export function servicesOf(
  { old: older, object: newer }: ObjectChange<Pod>,
  services: Cache<Service>,
): readonly string[] {
  if (newer !== null && older !== null && equalSemantic(visible(newer), visible(older))) return [];
  const pods = [newer, older].filter((pod) => pod !== null);
  const selecting = pods.flatMap((pod) => maySelect(services, pod).filter((service) => matchesPod(service, pod)));
  return [...new Set(selecting)].map(objectKey);
}

/** Returns the parts of a pod that its endpoints show. */
function visible(pod: Pod): unknown {
  const { status, spec } = pod;
  return [
    labelsOf(pod),
    isReady(pod),
    isFinished(pod),
    isBeingDeleted(pod),
    spec.nodeName,
    [status?.podIP, status?.podIPs?.map(({ ip }) => ip)],
  ];
}
