/**
 * Computes the routes of a Service for a node's proxy (its kube-proxy). A *route* maps one address and port, such as a
 * ClusterIP or a NodePort, to the endpoints behind it. The routes depend on where a connection comes from:
 *
 *   podRoutes       programs in pods: the Service's addresses. Within the cluster, external policies do not apply
 *   nodeRoutes      a node: its own address, at node ports
 *   machineRoutes   programs of the machine, which are on no node: the same as pods, with the endpoints of all nodes
 *
 * Models kubernetes pkg/proxy/iptables/proxier.go syncProxyRules.
 */

import type { Service, ServicePort, ServiceSpec } from '../../kubernetes/kinds/service/types.ts';
import type { Route, RouteProtocol } from '../../kubernetes/ports/routes.ts';
import {
  anywhere,
  clusterEndpoints,
  endpointsOf,
  localEndpoints,
  type Origin,
  protocolOf,
  type ServiceEndpoint,
} from './service-endpoint.ts';
import type { ServiceState } from './service-table.ts';

const labelsOfOthers = ['service.kubernetes.io/service-proxy-name', 'service.kubernetes.io/headless'];

export type ServiceRoute = Route<ServiceEndpoint>;

/** The node on which a proxy runs. */
export interface ProxyLocation extends Origin {
  /** The address of the node ports. */
  readonly nodeAddress: string;
  /** The machine has the addresses of Services and nodes, so programs can listen there. */
  readonly hasAddresses: boolean;
}

/** A port of this machine that leads to a Service. */
export interface PublishedPort {
  readonly host: string;
  readonly port: number;
  /** `namespace/name`. */
  readonly service: string;
  /** The port's number or name; empty for the first. */
  readonly servicePort: string;
}

/** What the settings of the cluster add to each route. */
export interface RouteOptions {
  /** See `Route`. */
  readonly triesOneEndpoint?: boolean;
  /** Pods are fake, unless their node or RuntimeClass says otherwise. */
  readonly simulatesPods?: boolean;
}

const defaultAffinitySeconds = 10_800;

export function podRoutes(state: ServiceState, origin: Origin): readonly ServiceRoute[] {
  const { slices } = state;
  return eachPort(servedHere(state.service), ({ service, spec, port, protocol }) => {
    const endpoints = endpointsOf(slices, port.name ?? '', protocol);
    const near = clusterEndpoints(endpoints, origin);
    const internal = spec.internalTrafficPolicy === 'Local' ? localEndpoints(endpoints, origin) : near;
    return [
      ...clusterAddresses(spec).map((host) => routeOf(spec, protocol, host, port.port, internal)),
      ...balancedAddresses(service).map((host) => ({
        ...routeOf(spec, protocol, host, port.port, near),
        ...sourcesOf(spec),
      })),
      ...externalAddresses(spec).map((host) => routeOf(spec, protocol, host, port.port, near)),
    ];
  });
}

export function nodeRoutes({ service, slices }: ServiceState, proxy: ProxyLocation): readonly ServiceRoute[] {
  return eachPort(servedHere(service), ({ spec, port, protocol }) => {
    const { nodePort = 0 } = port;
    if (nodePort === 0) return [];
    const endpoints = endpointsOf(slices, port.name ?? '', protocol);
    const chosen =
      spec.externalTrafficPolicy === 'Local' ? localEndpoints(endpoints, proxy) : clusterEndpoints(endpoints, proxy);
    return [routeOf(spec, protocol, proxy.nodeAddress, nodePort, chosen)];
  });
}

/**
 * Returns the routes for programs of the machine. If it does not have the addresses of Services, these are node ports
 * at its own address.
 */
export function machineRoutes(
  state: ServiceState,
  proxy: ProxyLocation,
  published: readonly PublishedPort[],
): readonly ServiceRoute[] {
  const own = proxy.hasAddresses ? podRoutes(state, proxy) : nodeRoutes(state, proxy);
  // If a program listens at the Service's own address, as the name server does, no proxy is needed there.
  const others = own.filter(({ host, port, endpoints }) => !endpoints.some((each) => isAt(each, host, port)));
  return [
    ...others,
    ...published.filter(({ service }) => service === state.key).flatMap((each) => publishedRoutes(state, each)),
  ];
}

function publishedRoutes({ service, slices }: ServiceState, published: PublishedPort): readonly ServiceRoute[] {
  const { host, port: publishedPort, servicePort } = published;
  const spec = service?.spec;
  const port = spec?.ports?.find(
    ({ port: number, name }) => servicePort === '' || servicePort === String(number) || servicePort === name,
  );
  if (spec === undefined || port === undefined) return [];
  const protocol = protocolOf(port);
  if (protocol === 'sctp') return [];
  const endpoints = clusterEndpoints(endpointsOf(slices, port.name ?? '', protocol), anywhere);
  return [routeOf(spec, protocol, host, publishedPort, endpoints)];
}

export function withOptions(route: ServiceRoute, { triesOneEndpoint, simulatesPods }: RouteOptions): ServiceRoute {
  const fake = (each: ServiceEndpoint): ServiceEndpoint => (each.pod === null ? each : { isSimulated: true, ...each });
  const endpoints = simulatesPods ? route.endpoints.map(fake) : route.endpoints;
  return { ...route, endpoints, ...(triesOneEndpoint ? { triesOneEndpoint } : {}) };
}

export function hasNodePorts({ service }: ServiceState): boolean {
  return (service?.spec.ports ?? []).some(({ nodePort = 0 }) => nodePort > 0);
}

/**
 * Returns the Service, or null if its labels say that another proxy serves it, or none.
 * Models kubernetes cmd/kube-proxy/app/server.go, the selector of its informers.
 */
function servedHere(service: Service | null): Service | null {
  const labels = service?.metadata.labels ?? {};
  return labelsOfOthers.some((name) => name in labels) ? null : service;
}

interface PortOfService {
  readonly service: Service;
  readonly spec: ServiceSpec;
  readonly port: ServicePort;
  readonly protocol: RouteProtocol;
}

/** Returns the routes for all ports of a Service that can be served; none if it only has a name for another host. */
export function eachPort(
  service: Service | null,
  routes: (port: PortOfService) => readonly ServiceRoute[],
): readonly ServiceRoute[] {
  if (service === null || service.spec.type === 'ExternalName') return [];
  const { spec } = service;
  return (spec.ports ?? []).flatMap((port) => {
    const protocol = protocolOf(port);
    return protocol === 'sctp' ? [] : routes({ service, spec, port, protocol });
  });
}

function routeOf(
  { sessionAffinity, sessionAffinityConfig }: ServiceSpec,
  protocol: RouteProtocol,
  host: string,
  port: number,
  endpoints: readonly ServiceEndpoint[],
): ServiceRoute {
  const seconds = sessionAffinityConfig?.clientIP?.timeoutSeconds ?? defaultAffinitySeconds;
  return { protocol, host, port, endpoints, affinityMs: sessionAffinity === 'ClientIP' ? seconds * 1_000 : 0 };
}

/** Returns the cluster IP; none for a headless Service, whose names lead to its pods. */
function clusterAddresses({ clusterIP = '' }: ServiceSpec): readonly string[] {
  return clusterIP === '' || clusterIP === 'None' ? [] : [clusterIP];
}

function externalAddresses({ externalIPs = [] }: ServiceSpec): readonly string[] {
  return [...new Set(externalIPs)];
}

/** Returns the addresses of the load balancer, without those that are also external IPs. */
function balancedAddresses({ spec, status }: Service): readonly string[] {
  if (spec.type !== 'LoadBalancer') return [];
  const addresses = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? []);
  return [...new Set(addresses)].filter((address) => spec.externalIPs?.includes(address) !== true);
}

/**
 * Returns the clients that can connect to the load balancer. Ranges of the other address family are ignored, as in
 * pkg/proxy/util MapCIDRsByIPFamily.
 */
function sourcesOf({ loadBalancerSourceRanges = [] }: ServiceSpec): Pick<ServiceRoute, 'sources'> {
  const sources = loadBalancerSourceRanges.map((range) => range.trim()).filter((range) => !range.includes(':'));
  return sources.length === 0 ? {} : { sources };
}

function isAt(endpoint: ServiceEndpoint, host: string, port: number): boolean {
  return endpoint.host === host && endpoint.port === port;
}
