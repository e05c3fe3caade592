/**
 * Helpers for the sockets that a node's proxy (its kube-proxy) opens for Services: the `healthCheckNodePort` response,
 * and the Warning events that explain why an address cannot be bound.
 */

import type { Occurrence } from '../../kubernetes/kinds/event/event-correlator.ts';
import { needsHealthPort } from '../../kubernetes/kinds/service/needs.ts';
import type { Service } from '../../kubernetes/kinds/service/types.ts';
import { type HealthCheck, healthAddress } from '../../kubernetes/ports/forward-port.ts';
import { routeKey } from '../../kubernetes/ports/routes.ts';
import { endpointsOf, protocolOf } from './service-endpoint.ts';
import type { ProxyLocation, ServiceRoute } from './service-routes.ts';
import type { ServiceState } from './service-table.ts';
import { substitutePort } from './unprivileged-ports.ts';

/**
 * Returns the health check that tells load balancers whether the node has endpoints; null if the Service has none.
 * Models pkg/proxy/healthcheck.
 */
export function healthCheckOf({ service, slices }: ServiceState, proxy: ProxyLocation): HealthCheck | null {
  const { spec, metadata } = service ?? {};
  const port = spec?.healthCheckNodePort ?? 0;
  if (spec === undefined || port === 0 || !needsHealthPort(spec)) return null;
  // Ports of a Service can have different endpoints. Each pod counts once.
  const local = (spec.ports ?? []).flatMap((each) => {
    const endpoints = endpointsOf(slices, each.name ?? '', protocolOf(each));
    return endpoints.filter(({ isReady, nodeName }) => isReady && nodeName === proxy.nodeName);
  });
  const localEndpoints = new Set(local.map(({ host }) => host)).size;
  return {
    host: proxy.nodeAddress,
    port,
    namespace: metadata?.namespace ?? '',
    name: metadata?.name ?? '',
    localEndpoints,
  };
}

/** Returns the addresses of a Service that cannot be served, as `sctp HOST:PORT`: Node.js does not support SCTP. */
export function silentAddresses({ service }: ServiceState): readonly string[] {
  const { clusterIP = '', ports = [] } = service?.spec ?? {};
  if (clusterIP === '' || clusterIP === 'None') return [];
  return ports.flatMap((port) => (protocolOf(port) === 'sctp' ? `sctp ${clusterIP}:${port.port}` : []));
}

/** Tells whether an address belongs to this Service. `routes` are those of the Service on this proxy. */
export function hasAddress(
  state: ServiceState,
  routes: readonly ServiceRoute[],
  proxy: ProxyLocation,
  address: string,
): boolean {
  if (routes.some((route) => routeKey(route) === address)) return true;
  const check = healthCheckOf(state, proxy);
  return (check !== null && healthAddress(check) === address) || silentAddresses(state).includes(address);
}

/** Returns the event that says why the node cannot listen at an address of a Service, and how to solve that. */
export function refusalToListen(service: Service, address: string, code: string): Occurrence {
  const [protocol = '', location = ''] = address.split(' ');
  const substitute = code === 'EACCES' ? substituteFor(service, location) : null;
  return {
    object: { ...service, apiVersion: 'v1', kind: 'Service' },
    fieldPath: '',
    type: 'Warning',
    reason: 'CannotListen',
    message: substitute === null ? messageFor(protocol, location, adviceFor(code)) : detourFor(location, substitute),
  };
}

/** Returns the address that stands in for one with a privileged port, or null. Both have the form `HOST:PORT`. */
function substituteFor({ spec }: Service, address: string): string | null {
  const [host = '', privileged = ''] = address.split(':');
  const port = substitutePort(host, Number(privileged));
  return port === null || spec.ports?.some((each) => each.port === port) ? null : `${host}:${port}`;
}

function detourFor(address: string, substitute: string): string {
  return (
    `From this machine, connect to ${substitute} instead of ${address}, because this user may not listen at ports below 1024. ` +
    `Pods reach ${address} as usual. To allow the port: sysctl -w net.ipv4.ip_unprivileged_port_start=0`
  );
}

function messageFor(protocol: string, address: string, advice: string): string {
  switch (protocol) {
    case 'sctp':
      return `${address} (SCTP) carries nothing: Node.js does not speak SCTP. Other ports of the Service are not concerned.`;
    case 'http':
      return `${address}, the healthCheckNodePort, cannot report to load balancers whether this node has pods of the Service: ${advice}.`;
    default:
      return `${address} (${protocol}) leads nowhere for programs of this machine: ${advice}. Pods of the runtime "worker" reach the Service all the same.`;
  }
}

/** Returns why this machine cannot listen at an address, and what to do about it. `code` is that of the error. */
export function adviceFor(code: string): string {
  switch (code) {
    case 'EACCES':
      return (
        'listening at ports below 1024 needs a right that this process lacks. Choose a higher port, or allow it: ' +
        'sysctl -w net.ipv4.ip_unprivileged_port_start=0'
      );
    case 'EADDRINUSE':
      return (
        "another program has that port, maybe at all addresses (0.0.0.0). Let it listen at its own address (a pod's is its status.podIP), " +
        'or choose another port; it is tried again'
      );
    case 'EADDRNOTAVAIL':
      return 'this machine does not have that address';
    case 'LIMIT':
      return 'there are more Services than it listens for. Publish it, or use kubectl port-forward';
    case 'EMFILE':
      return 'this process has too many files open. Raise the limit (ulimit -n)';
    default:
      return `the system says ${code}`;
  }
}
