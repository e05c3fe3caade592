/**
 * Computes the addresses at which a node listens for a pod's `hostPort`s, and the error message if it cannot bind one.
 */
import type { PortMapping } from '../../kubernetes/ports/programs-port.ts';
import { type RouteProtocol, routeKey, type SocketAddress } from '../../kubernetes/ports/routes.ts';
import { adviceFor } from './listening.ts';

export interface HostPortBinding extends SocketAddress {
  readonly protocol: RouteProtocol;
  /** The port of the pod. */
  readonly endpoint: SocketAddress;
  /** False if the pod can start without it. */
  readonly isRequired: boolean;
}

const loopback = '127.0.0.1';
const allAddresses: ReadonlySet<string> = new Set(['', '0.0.0.0', '::']);

/**
 * Returns the distinct bindings for a pod's port mappings. A wildcard `hostIP` binds the node's address, and also
 * 127.0.0.1 if the port is free there. That second binding is optional, because all nodes of a machine share 127.0.0.1.
 */
export function hostPortBindings(
  mappings: readonly PortMapping[],
  podAddress: string,
  nodeAddress: string,
): readonly HostPortBinding[] {
  const bindings = new Map<string, HostPortBinding>();
  const add = ({ protocol, hostPort, containerPort }: PortMapping, host: string, isRequired: boolean): void => {
    const endpoint = { host: podAddress, port: containerPort };
    const binding = { protocol, host, port: hostPort, endpoint, isRequired };
    bindings.set(routeKey(binding), binding);
  };
  const isForAll = ({ hostIp }: PortMapping): boolean => allAddresses.has(hostIp);
  for (const mapping of mappings.filter(isForAll)) add(mapping, loopback, false);
  // These replace equal ones that are not required.
  for (const mapping of mappings) add(mapping, isForAll(mapping) ? nodeAddress : mapping.hostIp, true);
  return [...bindings.values()];
}

/** Returns the message for users if the node cannot listen. `code` is that of the error. */
export function hostPortRefusal({ protocol, host, port }: HostPortBinding, code: string): string {
  return `the hostPort ${port} (${protocol}) is not available at ${host}: ${adviceFor(code)}`;
}
