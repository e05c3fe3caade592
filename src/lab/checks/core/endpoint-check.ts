/**
 * Checks that each ready endpoint of a Service is a pod that the Service has selected, that has been ready, and that
 * has had this address. This is one of the checks in `universal-checks.ts`, which see every committed change.
 */

import {
  type KubeObject,
  labelsOf,
  nameOf,
  namespaceOf,
  objectKey,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import type { Endpoints } from '../../../kubernetes/kinds/endpoints/types.ts';
import type { EndpointSlice } from '../../../kubernetes/kinds/endpointslice/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import { addTo } from '../../common/core/collections.ts';
import { isReady } from './cluster-state.ts';
import { firstProblem, type HistoryCheck } from './history.ts';

interface ReadyEndpoint {
  readonly uid: string | undefined;
  readonly address: string | undefined;
}

export function checkEndpoints(): HistoryCheck<string> {
  /** All versions so far, because the cache of a controller can have any of them. */
  const pods = new Map<string | undefined, Pod[]>();
  const services = new Map<string, Service[]>();
  return ({ resource, object }) => {
    if (object === null) return null;
    if (resource === 'pods') addTo(pods, uidOf(object), object as Pod);
    if (resource === 'services') addTo(services, objectKey(object), object as Service);
    const endpoints = readyEndpoints(resource, object);
    if (endpoints.length === 0) return null;
    const name = labelsOf(object)['kubernetes.io/service-name'] ?? nameOf(object);
    const versions = services.get(`${namespaceOf(object)}/${name}`) ?? [];
    const problems = endpoints.map(({ uid, address }) => endpointProblem(pods.get(uid) ?? [], address, versions));
    return problems.find((problem) => problem !== null) ?? null;
  };
}

/** Endpoints that users write, and their mirrored slices, may list anything. */
function readyEndpoints(resource: string, object: KubeObject): readonly ReadyEndpoint[] {
  if (resource === 'endpoints' && labelsOf(object)['endpoints.kubernetes.io/managed-by'] === 'endpoint-controller') {
    const addresses = ((object as Endpoints).subsets ?? []).flatMap((subset) => subset.addresses ?? []);
    return addresses.map(({ targetRef, ip }) => ({ uid: targetRef?.uid, address: ip }));
  }
  const manager = resource === 'endpointslices' && labelsOf(object)['endpointslice.kubernetes.io/managed-by'];
  const endpoints = (manager === 'endpointslice-controller.k8s.io' && (object as EndpointSlice).endpoints) || [];
  return endpoints
    .filter(({ conditions }) => conditions?.ready)
    .map(({ targetRef, addresses }) => ({ uid: targetRef?.uid, address: addresses[0] }));
}

function endpointProblem(pod: readonly Pod[], address: string | undefined, service: readonly Service[]): string | null {
  const [first] = pod;
  if (first === undefined || service.length === 0) return null;
  const selects = ({ spec }: Service): boolean =>
    pod.some((version) =>
      Object.entries(spec?.selector ?? {}).every(([key, value]) => labelsOf(version)[key] === value),
    );
  const hasAddress = ({ status }: Pod): boolean =>
    status?.podIP === address || status?.podIPs?.some(({ ip }) => ip === address) === true;
  return firstProblem(first, {
    'is a ready endpoint, but has never been Ready':
      !pod.some(isReady) && !service.some(({ spec }) => spec?.publishNotReadyAddresses),
    'is an endpoint of a Service that never selected it': !service.some(selects),
    [`is an endpoint at ${address}, which was never its address`]: !pod.some(hasAddress),
  });
}
