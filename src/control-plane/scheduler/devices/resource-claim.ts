/**
 * Makes the ResourceClaim for extended resources of a pod, if devices of a class provide them and the node has none
 * itself.
 * Models plugins/dynamicresources/extendeddynamicresources.go.
 */
import { controllerReference, nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { DeviceClass } from '../../../kubernetes/kinds/deviceclass/types.ts';
import { isForDevices } from '../../../kubernetes/kinds/devices/resource-name.ts';
import type { Container, Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { DeviceRequest, ResourceClaim } from '../../../kubernetes/kinds/resourceclaim/types.ts';
import type { Devices } from '../listers.ts';
import type { NodeInfo } from '../node-info.ts';
import type { PodInfo } from '../pod-info.ts';
import { amountsOf } from '../resources.ts';

export const resourceClaimAnnotation = 'resource.kubernetes.io/extended-resource-claim';

/** The limits for generated names. */
const baseLengthMax = 58;
const suffixLength = 5;

export interface ServedResource {
  readonly name: string;
  readonly deviceClass: DeviceClass;
}

/** Assigns a request of the claim to a container and a resource. */
interface RequestMapping {
  readonly containerName: string;
  readonly resourceName: string;
  readonly requestName: string;
}

export interface ResourceDemand {
  /** The claim, which is not in the API yet. Until then it has the uid of its pod. */
  readonly claim: ResourceClaim;
  readonly mappings: readonly RequestMapping[];
}

/** Returns the extended resources of the pod that devices can provide, sorted by name. */
export function servedResourcesOf({ requests }: PodInfo, devices: Devices): readonly ServedResource[] {
  const served: ServedResource[] = [];
  for (const [name, amount] of requests) {
    if (amount === 0 || !isForDevices(name)) continue;
    const deviceClass = devices.classServing(name);
    if (deviceClass !== undefined) served.push({ name, deviceClass });
  }
  return served.sort((left, right) => (left.name < right.name ? -1 : 1));
}

/** Returns the resources that the node does not have itself. */
export function missingOn(node: NodeInfo, resources: readonly ServedResource[]): readonly ServedResource[] {
  return resources.filter(({ name }) => (node.allocatable.get(name) ?? 0) === 0);
}

export function demandFor(pod: Pod, resources: readonly ServedResource[]): ResourceDemand {
  const found = resources.map((resource) => requestsFor(pod, resource));
  const requests = found.flatMap((each) => each.requests).sort((left, right) => (left.name < right.name ? -1 : 1));
  const generateName = `${nameOf(pod)}-extended-resources-`;
  const metadata = {
    // The name is different for each pod, and the same for each attempt to create the claim.
    name: `${generateName.slice(0, baseLengthMax)}${uidOf(pod).slice(0, suffixLength)}`,
    generateName,
    namespace: namespaceOf(pod),
    uid: uidOf(pod),
    annotations: { [resourceClaimAnnotation]: 'true' },
    ownerReferences: [controllerReference({ ...pod, apiVersion: 'v1', kind: 'Pod' })],
  };
  const claim = { apiVersion: 'resource.k8s.io/v1', kind: 'ResourceClaim', metadata, spec: { devices: { requests } } };
  return { claim, mappings: found.flatMap((each) => each.mappings) };
}

interface Found {
  readonly requests: readonly DeviceRequest[];
  readonly mappings: readonly RequestMapping[];
}

interface Want {
  readonly container: Container;
  readonly index: number;
  readonly count: number;
  readonly requestName: string;
}

/**
 * Computes the requests for one resource. Init containers finish before the main containers start, so they can use the
 * same devices. If they need more, the additional devices are requested once, for the init container that needs the
 * most.
 */
function requestsFor({ spec }: Pod, { name, deviceClass }: ServedResource): Found {
  const wants = [...(spec.initContainers ?? []), ...spec.containers].flatMap((container, index): readonly Want[] => {
    const count = amountsOf(container.resources?.requests).get(name) ?? 0;
    const position = Object.keys(container.resources?.requests ?? {})
      .sort()
      .indexOf(name);
    return count === 0 ? [] : [{ container, index, count, requestName: `container-${index}-request-${position}` }];
  });
  const initCount = spec.initContainers?.length ?? 0;
  const isPlainInit = ({ container, index }: Want): boolean =>
    index < initCount && container.restartPolicy !== 'Always';
  const lasting = wants.filter((want) => !isPlainInit(want));
  const extras = wants.filter(isPlainInit).map((want) => {
    const later: Want[] = [];
    let left = want.count;
    for (const each of lasting) {
      if (left <= 0 || each.index < want.index) continue;
      later.push(each);
      left -= each.count;
    }
    return { want, later, count: Math.max(0, left) };
  });
  const most = extras.reduce((best, each) => (each.count > best.count ? each : best), { want: wants[0], count: 0 });
  const mapping = ({ container }: Want, requestName: string): RequestMapping => ({
    containerName: container.name,
    resourceName: name,
    requestName,
  });
  const request = (requestName: string, count: number): DeviceRequest => ({
    name: requestName,
    exactly: { deviceClassName: nameOf(deviceClass), allocationMode: 'ExactCount', count },
  });
  const extraName = most.want?.requestName ?? '';
  return {
    requests: [
      ...(most.count === 0 ? [] : [request(extraName, most.count)]),
      ...lasting.map(({ requestName, count }) => request(requestName, count)),
    ],
    mappings: [
      ...lasting.map((want) => mapping(want, want.requestName)),
      ...extras.flatMap(({ want, later, count }) => [
        ...later.map(({ requestName }) => mapping(want, requestName)),
        ...(count === 0 ? [] : [mapping(want, extraName)]),
      ]),
    ],
  };
}
