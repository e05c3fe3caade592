/**
 * Updates the EndpointSlices of one Service when its pods change.
 * Models kubernetes pkg/controller/endpointslice.
 */

import { assert } from '../../../base/assert.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import {
  controllerReference,
  isBeingDeleted,
  labelsOf,
  nameOf,
  namespaceOf,
  type StringMap,
} from '../../../kubernetes/api/object-meta.ts';
import { serviceNameLabel } from '../../../kubernetes/kinds/endpointslice/labels.ts';
import type { EndpointSlice } from '../../../kubernetes/kinds/endpointslice/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import type { Caches, ReconcileContext } from '../controller.ts';
import { generatedName } from '../generated-name.ts';
import { create, type EventRecord, type Plan, plan, remove, update } from '../plan.ts';
import { endpointSliceResource } from '../resources.ts';
import { type AddressType, addressOf, endpointOf, hasEndpoint, hasSelector, podsOf, portFinder } from './endpoints.ts';
import { withHints } from './hints.ts';
import type { SliceKinds } from './keys.ts';
import { type PortGroup, sliceChanges } from './slices.ts';
import { assignZones, prefersZones, processorsByZone, type ZoneProcessors, zoneOf } from './zones.ts';

const managedByLabel = 'endpointslice.kubernetes.io/managed-by';
const managerName = 'endpointslice-controller.k8s.io';

export interface SliceObserved {
  readonly service: Service;
  readonly pods: readonly Pod[];
  /** The EndpointSlices that this controller manages. */
  readonly slices: readonly EndpointSlice[];
  /** Zones by the name of the node, for nodes that have one. */
  readonly zones: ReadonlyMap<string, string>;
  /** The CPU of each zone, for topology-aware hints; null if the Service does not use them or if data are missing. */
  readonly processors: ZoneProcessors | null;
}

const headlessLabel = 'service.kubernetes.io/headless';

export function observeSlices(key: string, caches: Caches<SliceKinds>): SliceObserved | null {
  const service = caches.services.get(key);
  // When the Service is deleted, its EndpointSlices are garbage collected.
  if (service === undefined || isBeingDeleted(service) || !hasSelector(service)) return null;
  const pods = podsOf(service, caches.pods).filter(hasEndpoint);
  return {
    service,
    pods,
    zones: zonesOf(pods, caches),
    processors: prefersZones(service) ? processorsByZone(caches.nodes.values()) : null,
    slices: caches.slices
      .by('service', key)
      .filter((slice) => labelsOf(slice)[managedByLabel] === managerName && !isBeingDeleted(slice)),
  };
}

function zonesOf(pods: readonly Pod[], { nodes }: Caches<SliceKinds>): ReadonlyMap<string, string> {
  const names = new Set(pods.map(({ spec }) => spec.nodeName ?? ''));
  const zones = new Map<string, string>();
  for (const name of names) {
    const zone = zoneOf(nodes.get(name));
    if (zone !== undefined) zones.set(name, zone);
  }
  return zones;
}

export function reconcileSlices(observed: SliceObserved, { random }: ReconcileContext): Plan {
  const { service, slices } = observed;
  const events: EventRecord[] = [];
  const types = addressTypes(service);
  const strays = slices.filter(({ addressType }) => !types.includes(addressType as AddressType));
  const labels = sliceLabels(service);
  const writes = types.flatMap((type) => {
    const mine = slices.filter(({ addressType }) => addressType === type);
    const { groups, event } = zonedGroups(observed, type, groupsOf(observed, type, mine[0]));
    const { updated, created, deleted } = sliceChanges(groups, mine);
    if (event !== null && updated.length + created.length > 0) events.push(event);
    const relabelled = mine.filter(
      (slice) =>
        !equalSemantic(labelsOf(slice), labels) && ![...updated.map((each) => each.slice), ...deleted].includes(slice),
    );
    const kept = [...updated, ...relabelled.map((slice) => ({ slice, endpoints: slice.endpoints }))];
    return [
      ...kept.map(({ slice, endpoints }) => {
        const next = { ...slice, metadata: { ...slice.metadata, labels }, endpoints } as EndpointSlice;
        return update(endpointSliceResource, next);
      }),
      ...created.map((group) => {
        const generateName = `${nameOf(service)}-`;
        const slice: EndpointSlice = {
          apiVersion: 'discovery.k8s.io/v1',
          kind: 'EndpointSlice',
          metadata: {
            name: generatedName(generateName, random),
            generateName,
            namespace: namespaceOf(service),
            labels,
            ownerReferences: [controllerReference(service)],
          },
          addressType: type,
          endpoints: group.endpoints,
          ports: group.ports,
        };
        return create(endpointSliceResource, slice, [403, 404]);
      }),
      ...deleted.map((slice) => remove(endpointSliceResource, slice)),
    ];
  });
  return plan([[...writes, ...strays.map((slice) => remove(endpointSliceResource, slice))]], { events });
}

/**
 * Adds topology-aware hints if the Service asks for them. The event reports the result; null if the Service does not.
 */
function zonedGroups(
  { service, processors }: SliceObserved,
  type: AddressType,
  groups: readonly PortGroup[],
): { readonly groups: readonly PortGroup[]; readonly event: EventRecord | null } {
  if (!prefersZones(service)) return { groups, event: null };
  const zoned = assignZones(
    groups.flatMap(({ endpoints }) => endpoints),
    processors,
  );
  if (zoned.type === 'impossible') {
    const message = `${zoned.reason}, addressType: ${type}`;
    return { groups, event: { object: service, type: 'Warning', reason: 'TopologyAwareHintsDisabled', message } };
  }
  const left = [...zoned.endpoints];
  const zonedGroups = groups.map(({ ports, endpoints }) => ({ ports, endpoints: left.splice(0, endpoints.length) }));
  assert(left.length === 0, 'endpoints with zones stay in their groups', { left: left.length });
  const message = `Topology Aware Hints has been enabled, addressType: ${type}`;
  return {
    groups: zonedGroups,
    event: { object: service, type: 'Normal', reason: 'TopologyAwareHintsEnabled', message },
  };
}

/**
 * Groups endpoints by ports, because named ports can differ between pods. Without pods, there is one group without
 * endpoints.
 */
function groupsOf(
  { service, pods, zones }: SliceObserved,
  type: AddressType,
  known: EndpointSlice | undefined,
): readonly PortGroup[] {
  const portsOfPod = portFinder(service);
  const groups = new Map<string, { ports: PortGroup['ports']; endpoints: PortGroup['endpoints'][number][] }>();
  for (const pod of pods) {
    const address = addressOf(pod, type);
    if (address === undefined) continue;
    const { ports, key } = portsOfPod(pod);
    const group = groups.get(key) ?? { ports, endpoints: [] };
    groups.set(key, group);
    const endpoint = endpointOf(service, pod, address);
    group.endpoints.push(withHints(service, endpoint, zones.get(pod.spec.nodeName ?? '')));
  }
  return groups.size === 0 ? [{ ports: known?.ports ?? [], endpoints: [] }] : [...groups.values()];
}

function addressTypes({ spec }: Service): readonly AddressType[] {
  if (spec.ipFamilies !== undefined && spec.ipFamilies.length > 0) return spec.ipFamilies;
  return [spec.clusterIP?.includes(':') === true ? 'IPv6' : 'IPv4'];
}

function sliceLabels(service: Service): StringMap {
  const isHeadless = service.spec.clusterIP === 'None';
  return {
    ...labelsOf(service),
    [serviceNameLabel]: nameOf(service),
    [managedByLabel]: managerName,
    ...(isHeadless ? { [headlessLabel]: '' } : {}),
  };
}
