/**
 * Computes the subsets of one Service's Endpoints: ports with the same pods are together, ready and not ready pods
 * separate. Terminating pods are left out.
 */
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import {
  annotationsOf,
  isBeingDeleted,
  labelsOf,
  nameOf,
  namespaceOf,
  type StringMap,
} from '../../../kubernetes/api/object-meta.ts';
import type { EndpointAddress, EndpointSubset, Endpoints } from '../../../kubernetes/kinds/endpoints/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import type { Caches } from '../controller.ts';
import { addressOf, endpointOf, hasEndpoint, hasSelector, podsOf, portFinder } from '../endpointslice/endpoints.ts';
import { endpointsAddressesMax } from '../limits.ts';
import { create, type Plan, plan, remove, update } from '../plan.ts';
import { endpointsResource } from '../resources.ts';

export interface EndpointsKinds {
  readonly services: Service;
  readonly pods: Pod;
  readonly endpoints: Endpoints;
}

export interface EndpointsObserved {
  readonly service: Service | null;
  readonly pods: readonly Pod[];
  readonly endpoints: Endpoints | null;
}

const managedByLabel = 'endpoints.kubernetes.io/managed-by';

const managerName = 'endpoint-controller';

const capacityAnnotation = 'endpoints.kubernetes.io/over-capacity';

export function observeEndpoints(key: string, caches: Caches<EndpointsKinds>): EndpointsObserved | null {
  const service = caches.services.get(key);
  const endpoints = caches.endpoints.get(key) ?? null;
  if (service === undefined) {
    const isOurs = endpoints !== null && labelsOf(endpoints)[managedByLabel] === managerName;
    return isOurs ? { service: null, pods: [], endpoints } : null;
  }
  if (isBeingDeleted(service) || !hasSelector(service)) return null;
  const publishesAll = service.spec.publishNotReadyAddresses === true;
  const pods = podsOf(service, caches.pods).filter((pod) => hasEndpoint(pod) && (publishesAll || !isBeingDeleted(pod)));
  return { service, pods, endpoints };
}

export function reconcileEndpoints({ service, pods, endpoints }: EndpointsObserved): Plan {
  if (service === null) return plan(endpoints === null ? [] : [[remove(endpointsResource, endpoints)]]);
  const subsets = subsetsOf(service, pods.slice(0, endpointsAddressesMax));
  const isTruncated = pods.length > endpointsAddressesMax;
  const labels: StringMap = {
    ...labelsOf(service),
    [managedByLabel]: managerName,
    ...(service.spec.clusterIP === 'None' ? { 'service.kubernetes.io/headless': '' } : {}),
  };
  if (endpoints === null) {
    const annotations = isTruncated ? { annotations: { [capacityAnnotation]: 'truncated' } } : {};
    const metadata = { name: nameOf(service), namespace: namespaceOf(service), labels, ...annotations };
    const made: Endpoints = { apiVersion: 'v1', kind: 'Endpoints', metadata, subsets };
    return plan([[create(endpointsResource, made, [403, 404])]]);
  }
  const isMarked = annotationsOf(endpoints)[capacityAnnotation] === 'truncated';
  const isSame = equalSemantic(endpoints.subsets, subsets) && equalSemantic(labelsOf(endpoints), labels);
  if (isSame && isMarked === isTruncated) return plan([]);
  const annotations: Record<string, string> = { ...annotationsOf(endpoints), [capacityAnnotation]: 'truncated' };
  if (!isTruncated) delete annotations[capacityAnnotation];
  const metadata = { ...endpoints.metadata, labels, annotations };
  return plan([[update(endpointsResource, { ...endpoints, metadata, subsets } as Endpoints)]]);
}

/** Pods with the same ports. */
interface PodGroup {
  readonly ready: EndpointAddress[];
  readonly notReady: EndpointAddress[];
  readonly ports: NonNullable<EndpointSubset['ports']>;
}

/** Ports that the same pods have are one subset. Models kubernetes pkg/api/v1/endpoints RepackSubsets. */
function subsetsOf(service: Service, pods: readonly Pod[]): readonly EndpointSubset[] {
  const groups = podGroups(service, pods);
  if ((service.spec.ports ?? []).length === 0) return groups.map((group) => subsetOf([group], []));
  const subsets = new Map<
    string,
    { readonly members: readonly PodGroup[]; readonly ports: PodGroup['ports'][number][] }
  >();
  for (const [text, port] of new Map(
    groups.flatMap(({ ports }) => ports.map((each) => [JSON.stringify(each), each])),
  )) {
    const hasPort = groups.map(({ ports }) => ports.some((each) => JSON.stringify(each) === text));
    const subset = subsets.get(hasPort.join()) ?? { members: groups.filter((_, index) => hasPort[index]), ports: [] };
    // Unlike EndpointSlices, Endpoints are stored without an empty name.
    const { name, ...unnamed } = port;
    subset.ports.push(name ? port : unnamed);
    subsets.set(hasPort.join(), subset);
  }
  return [...subsets.values()].map(({ members, ports }) => subsetOf(members, ports));
}

function subsetOf(groups: readonly PodGroup[], ports: PodGroup['ports']): EndpointSubset {
  const addresses = groups.flatMap(({ ready }) => ready).sort(byAddress);
  const notReadyAddresses = groups.flatMap(({ notReady }) => notReady).sort(byAddress);
  return {
    ...(addresses.length === 0 ? {} : { addresses }),
    ...(notReadyAddresses.length === 0 ? {} : { notReadyAddresses }),
    ...(ports.length === 0 ? {} : { ports }),
  };
}

function podGroups(service: Service, pods: readonly Pod[]): readonly PodGroup[] {
  const groups = new Map<string, PodGroup>();
  const portsOfPod = portFinder(service);
  const type = service.spec.ipFamilies?.[0] ?? 'IPv4';
  for (const pod of pods) {
    const ip = addressOf(pod, type);
    if (ip === undefined) continue;
    const { ports, key } = portsOfPod(pod);
    const group = groups.get(key) ?? { ready: [], notReady: [], ports };
    groups.set(key, group);
    const { conditions, hostname, nodeName, targetRef } = endpointOf(service, pod, ip);
    const address: EndpointAddress = {
      ip,
      ...(hostname === undefined ? {} : { hostname }),
      ...(nodeName === undefined ? {} : { nodeName }),
      ...(targetRef === undefined ? {} : { targetRef }),
    };
    (conditions?.ready === true ? group.ready : group.notReady).push(address);
  }
  return [...groups].sort(([left], [right]) => (left < right ? -1 : 1)).map(([, group]) => group);
}

function byAddress(left: EndpointAddress, right: EndpointAddress): number {
  return left.ip < right.ip ? -1 : Number(left.ip > right.ip);
}
