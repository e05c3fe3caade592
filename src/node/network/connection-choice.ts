/**
 * Resolves a connection to a Service into the endpoints to try. The node's proxy (its kube-proxy) calls this when a
 * client asks it where to connect, by ClusterIP or by `namespace/name`. NetworkPolicies can narrow the result.
 */

import { isPermitted } from '../../kubernetes/ports/connection-rules.ts';
import { type ConnectionLimits, type RouteProtocol, routeKey } from '../../kubernetes/ports/routes.ts';
import type { ConnectionChoice, ConnectionRequest } from '../../kubernetes/protocol/proxy.ts';
import { admits, type RouteTable } from './route-table.ts';
import type { ServiceEndpoint } from './service-endpoint.ts';
import type { ServiceState } from './service-table.ts';

/** `stateOf` returns a Service by `namespace/name`. */
export function chooseConnection(
  { to, port, protocol, client }: ConnectionRequest,
  table: RouteTable<ServiceEndpoint>,
  stateOf: (key: string) => ServiceState,
  nowMs: number,
): ConnectionChoice {
  const address = to.includes('/') ? addressOf(stateOf(to), port, protocol) : { host: to, port: Number(port) };
  if (typeof address === 'string') return refused(address);
  const key = routeKey({ protocol, ...address });
  const route = table.get(key);
  if (route === undefined) return refused(`no Service is reached at ${address.host}:${address.port}`);
  if (!admits(route, client)) return refused(`loadBalancerSourceRanges of the Service leave out ${client}`);
  const endpoints = table.choose(key, client, nowMs) ?? [];
  if (endpoints.length === 0) return refused(`no endpoint behind ${address.host}:${address.port} is ready`);
  return {
    type: 'chosen',
    endpoints: endpoints.map(({ host, port: number, nodeName, pod }) => ({ host, port: number, nodeName, pod })),
  };
}

/** Removes the endpoints that NetworkPolicies forbid the client. */
export function withinLimits(
  choice: ConnectionChoice,
  { client, protocol }: ConnectionRequest,
  limits: ConnectionLimits,
): ConnectionChoice {
  const rules = limits !== null && Object.hasOwn(limits, client) ? limits[client] : undefined;
  if (choice.type === 'refused' || rules === undefined) return choice;
  const endpoints = choice.endpoints.filter(({ host, port }) => isPermitted(rules, protocol.toUpperCase(), host, port));
  return endpoints.length > 0 ? { ...choice, endpoints } : refused('a NetworkPolicy forbids the connection');
}

/** Returns the address of a Service's port, or why it has none. */
function addressOf({ key, service }: ServiceState, asked: number | string, protocol: RouteProtocol) {
  if (service === null) return `there is no Service ${key}`;
  const { clusterIP = '', ports = [] } = service.spec;
  if (clusterIP === '' || clusterIP === 'None') return `Service ${key} has no address: its names lead to its pods`;
  const port = ports.find(
    (each) =>
      (each.port === asked || each.name === asked || String(each.port) === asked) &&
      (each.protocol ?? 'TCP').toLowerCase() === protocol,
  );
  return port === undefined
    ? `Service ${key} has no port ${asked} of ${protocol}`
    : { host: clusterIP, port: port.port };
}

function refused(message: string): ConnectionChoice {
  return { type: 'refused', message };
}
