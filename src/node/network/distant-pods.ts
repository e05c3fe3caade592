/**
 * Computes the routes to pods on other machines, in a cluster that spans several. Each machine accepts tunneled
 * connections at one port and passes them on to its own pods. What a program can reach depends on its runtime (`worker`
 * programs run in worker threads of the cluster's process):
 *
 *   worker programs   any port, because they ask their node for a connection, and send datagrams to its relay
 *   other programs    Services (`withTunnels`), and ports of pods at which this machine listens: those that Services
 *                     name (`endpointRoutes`), and those that pods declare (`declaredRoutes`)
 *
 * Pods with `hostNetwork` have the address of their node. This machine does not listen there, because such pods often
 * run on all machines and use the same port at 0.0.0.0.
 */
import { objectKey } from '../../kubernetes/api/object-meta.ts';
import { machineLabel } from '../../kubernetes/kinds/node/machine-label.ts';
import type { Node } from '../../kubernetes/kinds/node/strategy.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import { type RouteProtocol, type Tunnels, tunnelTo, tunnelToPod } from '../../kubernetes/ports/routes.ts';
import { ownsAddress } from './policy/policies.ts';
import { endpointsOf, protocolOf, type ServiceEndpoint } from './service-endpoint.ts';
import { eachPort, type ServiceRoute } from './service-routes.ts';
import type { ServiceState } from './service-table.ts';

/** A machine of a cluster that has several. */
export interface MachineAddress {
  /** The address at which the other machines reach this one. */
  readonly address: string;
  /** The port of the tunnels, which is the same on all machines. */
  readonly passagePort: number;
}

/** The current state of one pod. */
export interface PodState {
  /** Differs from the keys of all Services. */
  readonly key: string;
  /** Null if the pod is gone. */
  readonly pod: Pod | null;
}

export function podKey(pod: Pod): string {
  return `pod ${objectKey(pod)}`;
}

/** Returns the tunnels of the other machines. */
export function tunnelsOf(nodes: Iterable<Node>, { address, passagePort }: MachineAddress): Tunnels {
  const distant = Array.from(nodes, (node) => ({ node, host: node.metadata.labels?.[machineLabel] ?? address }))
    .filter(({ host }) => host !== address)
    .map(({ node, host }) => ({ node, via: { host, port: passagePort } }));
  return {
    pods: Object.fromEntries(
      distant.flatMap(({ node, via }) => (node.spec.podCIDR === undefined ? [] : [[node.spec.podCIDR, via]])),
    ),
    nodes: Object.fromEntries(
      distant.flatMap(({ node, via }) => {
        const addresses = (node.status?.addresses ?? []).filter(({ type }) => type === 'InternalIP');
        return addresses.map((each) => [each.address, via]);
      }),
    ),
  };
}

/** Returns the same routes, with the tunnels to those endpoints that are on other machines. */
export function withTunnels(routes: readonly ServiceRoute[], tunnels: Tunnels): readonly ServiceRoute[] {
  const through = (endpoint: ServiceEndpoint): ServiceEndpoint => {
    const via = tunnelTo(endpoint.host, tunnels);
    return via === undefined ? endpoint : { ...endpoint, via };
  };
  return routes.map((route) => ({ ...route, endpoints: route.endpoints.map(through) }));
}

/** Returns routes from the addresses of those endpoints of a Service that are on other machines. */
export function endpointRoutes({ service, slices }: ServiceState, tunnels: Tunnels): readonly ServiceRoute[] {
  return eachPort(service, ({ port, protocol }) =>
    endpointsOf(slices, port.name ?? '', protocol).flatMap((endpoint) => routeAt(endpoint, protocol, tunnels)),
  );
}

/** Returns the routes to the `containerPorts` of a pod on another machine. */
export function declaredRoutes({ pod }: PodState, tunnels: Tunnels): readonly ServiceRoute[] {
  if (pod === null || !ownsAddress(pod)) return [];
  const { metadata, spec, status } = pod;
  const { namespace = '', name = '', uid = '' } = metadata;
  const common = { isReady: true, isDraining: false, forNodes: [], forZones: [], pod: { namespace, name, uid } };
  const ports = [...(spec.initContainers ?? []), ...spec.containers].flatMap((container) => container.ports ?? []);
  return ports.flatMap((port) => {
    const protocol = protocolOf(port);
    const endpoint = { ...common, host: status?.podIP ?? '', port: port.containerPort, nodeName: spec.nodeName ?? '' };
    return protocol === 'sctp' ? [] : routeAt(endpoint, protocol, tunnels);
  });
}

/**
 * Returns the route from the address of an endpoint to the endpoint itself; none if it is on this machine, or has the
 * address of its node. This machine listens at that address, so that its programs reach the endpoint like a pod of
 * their own machine.
 */
function routeAt(endpoint: ServiceEndpoint, protocol: RouteProtocol, tunnels: Tunnels): readonly ServiceRoute[] {
  const via = tunnelToPod(endpoint.host, tunnels);
  if (via === undefined) return [];
  const { host, port } = endpoint;
  return [{ protocol, host, port, endpoints: [{ ...endpoint, via }], affinityMs: 0 }];
}
