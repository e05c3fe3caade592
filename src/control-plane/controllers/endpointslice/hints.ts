/**
 * Adds topology hints to an endpoint of an EndpointSlice, according to the Service's `trafficDistribution`. The hints
 * tell proxies to prefer endpoints in their own zone or on their own node. zones.ts handles the older annotation
 * `service.kubernetes.io/topology-mode`. Models kubernetes staging/src/k8s.io/endpointslice/trafficdist.
 */
import type { Endpoint } from '../../../kubernetes/kinds/endpointslice/types.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import { prefersZones } from './zones.ts';

/** `zone` is that of the endpoint's node; undefined if it has none. */
export function withHints(service: Service, endpoint: Endpoint, zone: string | undefined): Endpoint {
  const placed = zone === undefined ? endpoint : { ...endpoint, zone };
  const { trafficDistribution = '' } = service.spec;
  if (prefersZones(service) || trafficDistribution === '' || endpoint.conditions?.ready === false) return placed;
  const forNodes =
    trafficDistribution === 'PreferSameNode' && endpoint.nodeName !== undefined ? [{ name: endpoint.nodeName }] : [];
  const forZones = zone === undefined ? [] : [{ name: zone }];
  if (forNodes.length + forZones.length === 0) return placed;
  const hints = {
    ...(forZones.length === 0 ? {} : { forZones }),
    ...(forNodes.length === 0 ? {} : { forNodes }),
  };
  return { ...placed, hints };
}
