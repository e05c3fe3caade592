/**
 * Messages to the proxies, which lead connections to Services. Each node has one, such as `node-0/proxy`, and
 * `machine/proxy` serves the machine's own programs. The proxy of a node starts its watches when they are needed: by a
 * real program on its node, a Service with node ports, or a request.
 */

import { type ActorPath, actorAt, type Protocol } from '../../runtime/actor/protocol.ts';
import type { RouteProtocol } from '../ports/routes.ts';

export interface ConnectionRequest {
  /** `namespace/name` of a Service, or one of its addresses. */
  readonly to: string;
  /** The number of the port, or its name if `to` is the name of the Service. */
  readonly port: number | string;
  readonly protocol: RouteProtocol;
  /** The client's address. With session affinity, a client keeps its endpoint. */
  readonly client: string;
}

/** The endpoint of one connection. */
export interface ChosenEndpoint {
  readonly host: string;
  readonly port: number;
  /** Empty: the endpoint is not on a node. */
  readonly nodeName: string;
  /** Null: the endpoint is not a pod. */
  readonly pod: { readonly namespace: string; readonly name: string; readonly uid: string } | null;
}

export type ConnectionChoice =
  /** The first endpoint was chosen. The others are alternatives if it refuses the connection. */
  | { readonly type: 'chosen'; readonly endpoints: readonly ChosenEndpoint[] }
  | { readonly type: 'refused'; readonly message: string };

export interface ProxyProtocol extends Protocol {
  readonly tells: {
    /**
     * The runtime of the node starts a program that can connect to Services. The runtime learns the routes by
     * `setRoutes`.
     */
    readonly programStarts: null;
    /** Sent by the machine's proxy. */
    readonly nodePorts: { readonly exist: boolean };
    /** Sent by a node's proxy to the machine's proxy, which says whether there are node ports. */
    readonly proxyStarts: { readonly path: ActorPath<ProxyProtocol> };
  };
  readonly asks: {
    /** Chooses the endpoint for a connection from the proxy's node, as if it were opened now. */
    readonly connect: { readonly request: ConnectionRequest; readonly reply: ConnectionChoice };
  };
}

export const machineProxyPath: ActorPath<ProxyProtocol> = actorAt('machine/proxy');

/** Returns the address of the proxy of a node. */
export function proxyOf(node: string): ActorPath<ProxyProtocol> {
  return actorAt(`${node}/proxy`);
}
