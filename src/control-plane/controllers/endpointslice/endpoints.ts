/**
 * Computes the endpoints of a Service from its pods, for EndpointSlices and for the legacy Endpoints.
 * Models kubernetes staging/src/k8s.io/endpointslice/utils.go and pkg/controller/endpoint.
 */

import { isBeingDeleted, labelsOf, nameOf, namespaceOf, type StringMap } from '../../../kubernetes/api/object-meta.ts';
import { labelSelectorOfMap } from '../../../kubernetes/api/selectors/label-selector.ts';
import type { Endpoint, EndpointPort } from '../../../kubernetes/kinds/endpointslice/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { Service, ServicePort } from '../../../kubernetes/kinds/service/types.ts';
import type { Cache } from '../controller.ts';
import { selectedBy } from '../label-index.ts';
import { isFinished, isReady } from '../pod-state.ts';

export type AddressType = 'IPv4' | 'IPv6';

/** Tells whether the Service selects its pods by labels. Otherwise its user writes the endpoints. */
export function hasSelector({ spec }: Service): boolean {
  return spec.type !== 'ExternalName' && Object.keys(spec.selector ?? {}).length > 0;
}

function selects({ spec }: Service, labels: StringMap): boolean {
  return Object.entries(spec.selector ?? {}).every(([key, value]) => labels[key] === value);
}

/** Returns the pods that a Service with a selector selects. */
export function podsOf(service: Service, pods: Cache<Pod>): readonly Pod[] {
  return selectedBy(pods, namespaceOf(service), labelSelectorOfMap(service.spec.selector ?? {}));
}

export function matchesPod(service: Service, pod: Pod): boolean {
  return hasSelector(service) && selects(service, labelsOf(pod));
}

/**
 * Tells whether the pod is an endpoint. A pod that is being deleted still is one, marked as terminating, so that
 * connections can drain.
 */
export function hasEndpoint(pod: Pod): boolean {
  return !isFinished(pod) && addressesOf(pod).length > 0;
}

export function addressOf(pod: Pod, type: AddressType): string | undefined {
  return addressesOf(pod).find((ip) => ip.includes(':') === (type === 'IPv6'));
}

export function endpointOf(service: Service, pod: Pod, address: string): Endpoint {
  const serving = isReady(pod);
  const terminating = isBeingDeleted(pod);
  const ready = service.spec.publishNotReadyAddresses === true || (serving && !terminating);
  const { nodeName, hostname, subdomain } = pod.spec;
  const hasName = hostname !== undefined && subdomain === nameOf(service) && namespaceOf(pod) === namespaceOf(service);
  return {
    addresses: [address],
    conditions: { ready, serving, terminating },
    ...(hasName ? { hostname } : {}),
    ...(nodeName === undefined ? {} : { nodeName }),
    targetRef: { kind: 'Pod', namespace: namespaceOf(pod), name: nameOf(pod), uid: pod.metadata.uid ?? '' },
  };
}

/** Returns the ports of the Service for this pod. A named target port that the pod does not have is left out. */
export function portsOf(service: Service, pod: Pod): readonly EndpointPort[] {
  return (service.spec.ports ?? []).flatMap((port): EndpointPort[] => {
    const number = targetPort(port, pod);
    if (number === undefined) return [];
    const { appProtocol } = port;
    const found = { name: port.name ?? '', protocol: port.protocol ?? 'TCP', port: number };
    return [appProtocol === undefined ? found : { ...found, appProtocol }];
  });
}

/** The ports of one pod. Equal keys mean equal ports. */
export interface PodPorts {
  readonly ports: readonly EndpointPort[];
  readonly key: string;
}

/**
 * Returns a function that finds the ports of a pod. Without named target ports all pods have the same ports, which are
 * computed once.
 */
export function portFinder(service: Service): (pod: Pod) => PodPorts {
  const find = (pod: Pod): PodPorts => {
    const ports = portsOf(service, pod);
    return { ports, key: portKey(ports) };
  };
  const hasNames = (service.spec.ports ?? []).some(({ targetPort: target }) => typeof target === 'string');
  if (hasNames) return find;
  let same: PodPorts | undefined;
  return (pod) => {
    same ??= find(pod);
    return same;
  };
}

/** Returns a key for a set of ports, the same for equal ports in any order. */
export function portKey(ports: readonly EndpointPort[]): string {
  return ports
    .map(({ name = '', protocol = 'TCP', port = 0, appProtocol = '' }) => `${name}/${protocol}/${port}/${appProtocol}`)
    .sort()
    .join();
}

function targetPort({ targetPort: target, port, protocol = 'TCP' }: ServicePort, pod: Pod): number | undefined {
  if (target === undefined || target === 0) return port;
  if (typeof target === 'number') return target;
  for (const { ports = [] } of [...pod.spec.containers, ...(pod.spec.initContainers ?? [])]) {
    const found = ports.find((candidate) => candidate.name === target && (candidate.protocol ?? 'TCP') === protocol);
    if (found !== undefined) return found.containerPort;
  }
  return undefined;
}

function addressesOf({ status }: Pod): readonly string[] {
  const listed = (status?.podIPs ?? []).map(({ ip }) => ip);
  if (listed.length > 0) return listed;
  return status?.podIP === undefined || status.podIP === '' ? [] : [status.podIP];
}
