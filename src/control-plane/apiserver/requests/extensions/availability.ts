/**
 * Decides whether an extension API server is available: first by its Service and the Service's endpoints, then by its
 * response to a request. Models kube-aggregator pkg/controllers/status/remote/remote_available_controller.go.
 */

import type { ApiService } from '../../../../kubernetes/kinds/apiservice/strategy.ts';
import { type Condition, findCondition } from '../../../../kubernetes/kinds/condition.ts';
import type { EndpointSlice } from '../../../../kubernetes/kinds/endpointslice/types.ts';
import type { Service } from '../../../../kubernetes/kinds/service/types.ts';
import type { ExtensionFailure, ExtensionResponse } from '../../../../kubernetes/ports/extensions-port.ts';
import type { Extension } from './registered-extensions.ts';

export type Availability = Required<Pick<Condition, 'status' | 'reason' | 'message'>>;

export const localAvailability: Availability = {
  status: 'True',
  reason: 'Local',
  message: 'Local APIServices are always available',
};

const passed: Availability = { status: 'True', reason: 'Passed', message: 'all checks passed' };

/** Returns the reason why the Service leads to no server; null if a request can be sent. */
export function problemOfService(
  { service: { namespace, name, port } }: Extension,
  service: Service | undefined,
  slices: readonly EndpointSlice[],
): Availability | null {
  const label = `service/${name} in ${JSON.stringify(namespace)}`;
  if (service === undefined) return unavailable('ServiceNotFound', `${label} is not present`);
  const { type = 'ClusterIP', ports = [] } = service.spec;
  if (type !== 'ClusterIP') return null;
  const found = ports.find((each) => each.port === port);
  if (found === undefined) return unavailable('ServicePortError', `${label} is not listening on port ${port}`);
  if (slices.length === 0) return unavailable('EndpointsNotFound', `cannot find endpointslices for ${label}`);
  const { name: portName = '' } = found;
  if (slices.some((slice) => hasEndpoint(slice, portName))) return null;
  const message = `endpointslices for ${label} have no addresses with port name ${JSON.stringify(portName)}`;
  return unavailable('MissingEndpoints', message);
}

function hasEndpoint({ endpoints, ports }: EndpointSlice, portName: string): boolean {
  const isReady = (endpoints ?? []).some(({ conditions }) => conditions?.ready !== false);
  return isReady && (ports ?? []).some(({ name = '', port }) => name === portName && port !== undefined);
}

/** Decides by the response to a request for the discovery document at `url`. */
export function availabilityOf(url: string, event: ExtensionResponse | ExtensionFailure): Availability {
  const hasResponded = event.type === 'replied';
  if (hasResponded && event.status >= 200 && event.status < 300) return passed;
  const cause = hasResponded
    ? `bad status from ${url}: ${event.status}`
    : `Get ${JSON.stringify(url)}: ${event.message}`;
  return unavailable('FailedDiscoveryCheck', `failing or missing response from ${url}: ${cause}`);
}

/** Returns whether the status of the APIService differs and has to be written. */
export function isNew(registration: ApiService, { status, reason, message }: Availability): boolean {
  const known = findCondition(registration.status?.conditions, 'Available');
  return known?.status !== status || known.reason !== reason || known.message !== message;
}

function unavailable(reason: string, message: string): Availability {
  return { status: 'False', reason, message };
}
