/**
 * The lookups that the cluster's DNS server needs, such as a Service by name or by ClusterIP, on top of its informer
 * caches of Services, EndpointSlices and namespaces.
 */
import type { IndexFunction } from '../../../kubernetes/api/object-index.ts';
import { type KubeObject, labelsOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import { serviceNameLabel } from '../../../kubernetes/kinds/endpointslice/labels.ts';
import type { Endpoint, EndpointSlice } from '../../../kubernetes/kinds/endpointslice/types.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';

/** A cache that the directory reads. */
interface Cache<T extends KubeObject> {
  /** `key` is `namespace/name`, or the name at cluster scope. */
  get(key: string): T | undefined;
  by(index: string, value: string): readonly T[];
}

export interface DirectoryCaches {
  readonly namespaces: Cache<KubeObject>;
  readonly services: Cache<Service>;
  readonly slices: Cache<EndpointSlice>;
}

/** The indexes that the caches must have. */
export const directoryIndexes: {
  readonly services: Readonly<Record<string, IndexFunction<Service>>>;
  readonly slices: Readonly<Record<string, IndexFunction<EndpointSlice>>>;
} = {
  services: { address: clusterAddressesOf },
  slices: {
    service: (slice) => [`${namespaceOf(slice)}/${serviceOf(slice)}`],
    address: (slice) => (serviceOf(slice) === '' ? [] : endpointsOf(slice).flatMap(({ addresses }) => addresses)),
  },
};

export class Directory {
  readonly #caches: DirectoryCaches;

  constructor(caches: DirectoryCaches) {
    this.#caches = caches;
  }

  hasNamespace(name: string): boolean {
    return this.#caches.namespaces.get(name) !== undefined;
  }

  service(namespace: string, name: string): Service | undefined {
    return this.#caches.services.get(`${namespace}/${name}`);
  }

  slicesOf(namespace: string, service: string): readonly EndpointSlice[] {
    return this.#caches.slices.by('service', `${namespace}/${service}`);
  }

  /** Returns the Service with this cluster IP. */
  serviceAt(address: string): Service | undefined {
    return this.#caches.services.by('address', address)[0];
  }

  slicesWith(address: string): readonly EndpointSlice[] {
    return this.#caches.slices.by('address', address);
  }
}

/** Returns the cluster IPs of a Service; none if it is headless or an ExternalName. */
export function clusterAddressesOf({ spec }: Service): readonly string[] {
  const { clusterIP = '', clusterIPs = [clusterIP] } = spec;
  return clusterIPs.filter((address) => address !== '' && address !== 'None');
}

export function serviceOf(slice: EndpointSlice): string {
  return labelsOf(slice)[serviceNameLabel] ?? '';
}

/** Returns the endpoints of a slice. The field may be null. */
export function endpointsOf({ endpoints }: EndpointSlice): readonly Endpoint[] {
  return endpoints ?? [];
}

/**
 * Tells whether an endpoint is ready; it is if the condition is missing, as in the API. If a Service publishes
 * addresses that are not ready, its slices mark them as ready.
 */
export function isReady({ conditions }: Endpoint): boolean {
  return conditions?.ready !== false;
}
