/**
 * The reconcile of the EndpointSlice mirroring controller. It copies the hand-written Endpoints of a Service without a
 * selector into EndpointSlices, one for each set of ports and address family.
 */

import type { Random } from '../../../base/random.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import {
  annotationsOf,
  controllerReference,
  labelsOf,
  nameOf,
  namespaceOf,
  type StringMap,
} from '../../../kubernetes/api/object-meta.ts';
import type { EndpointAddress, Endpoints } from '../../../kubernetes/kinds/endpoints/types.ts';
import { serviceNameLabel } from '../../../kubernetes/kinds/endpointslice/labels.ts';
import type { Endpoint, EndpointPort, EndpointSlice } from '../../../kubernetes/kinds/endpointslice/types.ts';
import type { ReconcileContext } from '../controller.ts';
import { portKey } from '../endpointslice/endpoints.ts';
import { generatedName } from '../generated-name.ts';
import { mirroredAddressesMax } from '../limits.ts';
import { create, type EventRecord, type Plan, plan, remove, update } from '../plan.ts';
import { endpointSliceResource } from '../resources.ts';

export interface MirrorObserved {
  /** Null if there are no Endpoints to copy. */
  readonly endpoints: Endpoints | null;
  /** The slices that this controller has created from them. */
  readonly slices: readonly EndpointSlice[];
}

interface Group {
  readonly addressType: 'IPv4' | 'IPv6';
  readonly ports: readonly EndpointPort[];
  readonly endpoints: Endpoint[];
}

const managedByLabel = 'endpointslice.kubernetes.io/managed-by';
const managerName = 'endpointslicemirroring-controller.k8s.io';
const unmirroredAnnotations = new Set([
  'endpoints.kubernetes.io/last-change-trigger-time',
  'kubectl.kubernetes.io/last-applied-configuration',
]);

export function isMirror(slice: EndpointSlice): boolean {
  return labelsOf(slice)[managedByLabel] === managerName;
}

export function reconcileMirror({ endpoints, slices }: MirrorObserved, { random }: ReconcileContext): Plan {
  if (endpoints === null) return plan([slices.map((slice) => remove(endpointSliceResource, slice))]);
  const { groups, skipped } = groupsOf(endpoints);
  const used: EndpointSlice[] = [];
  const writes = [...groups].flatMap(([key, group]) => {
    const known = slices.find((slice) => groupKey(slice.addressType, slice.ports ?? []) === key);
    if (known === undefined) return [create(endpointSliceResource, newSlice(endpoints, group, random), [403, 404])];
    used.push(known);
    const next = { ...known, metadata: { ...known.metadata, ...metadataOf(endpoints) }, endpoints: group.endpoints };
    return isSame(known, next) ? [] : [update(endpointSliceResource, next)];
  });
  const strays = slices.filter((slice) => !used.includes(slice)).map((slice) => remove(endpointSliceResource, slice));
  return plan([[...writes, ...strays]], { events: skipped === 0 ? [] : [tooMany(endpoints, skipped)] });
}

function newSlice(endpoints: Endpoints, group: Group, random: Random): EndpointSlice {
  const generateName = `${nameOf(endpoints)}-`;
  const name = generatedName(generateName, random);
  const ownerReferences = [controllerReference(endpoints)];
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { ...metadataOf(endpoints), name, generateName, ownerReferences },
    ...group,
  };
}

function isSame(known: EndpointSlice, next: EndpointSlice): boolean {
  return (
    equalSemantic(known.endpoints, next.endpoints) &&
    equalSemantic(labelsOf(known), labelsOf(next)) &&
    equalSemantic(annotationsOf(known), annotationsOf(next))
  );
}

function groupsOf({ subsets = [] }: Endpoints): {
  readonly groups: ReadonlyMap<string, Group>;
  readonly skipped: number;
} {
  const groups = new Map<string, Group>();
  let skipped = 0;
  for (const { addresses = [], notReadyAddresses = [], ports = [] } of subsets) {
    const all = [
      ...addresses.map((each) => endpointOf(each, true)),
      ...notReadyAddresses.map((each) => endpointOf(each, false)),
    ];
    const named = ports.map(({ name = '', ...rest }) => ({ name, ...rest }));
    for (const [index, endpoint] of all.entries()) {
      const addressType = endpoint.addresses[0]?.includes(':') === true ? 'IPv6' : 'IPv4';
      const key = groupKey(addressType, named);
      const group = groups.get(key) ?? { addressType, ports: named, endpoints: [] };
      groups.set(key, group);
      if (index < mirroredAddressesMax && group.endpoints.length < mirroredAddressesMax) group.endpoints.push(endpoint);
      else skipped += 1;
    }
  }
  return { groups, skipped };
}

function groupKey(addressType: string, ports: readonly EndpointPort[]): string {
  return `${addressType} ${portKey(ports)}`;
}

function endpointOf({ ip, hostname = '', nodeName, targetRef }: EndpointAddress, ready: boolean): Endpoint {
  return {
    addresses: [ip],
    conditions: { ready },
    ...(hostname === '' ? {} : { hostname }),
    ...(nodeName === undefined ? {} : { nodeName }),
    ...(targetRef === undefined ? {} : { targetRef }),
  };
}

function metadataOf(endpoints: Endpoints): {
  readonly namespace: string;
  readonly labels: StringMap;
  readonly annotations: StringMap;
} {
  const annotations = Object.entries(annotationsOf(endpoints)).filter(([name]) => !unmirroredAnnotations.has(name));
  return {
    namespace: namespaceOf(endpoints),
    labels: { ...labelsOf(endpoints), [serviceNameLabel]: nameOf(endpoints), [managedByLabel]: managerName },
    annotations: Object.fromEntries(annotations),
  };
}

function tooMany(object: Endpoints, skipped: number): EventRecord {
  const message =
    `A max of ${mirroredAddressesMax} addresses can be mirrored to EndpointSlices per Endpoints subset. ` +
    `${skipped} addresses were skipped`;
  return { object, type: 'Warning', reason: 'TooManyAddressesToMirror', message };
}
