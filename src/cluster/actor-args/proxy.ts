import type { ShortcutSettings } from '../../base/shortcuts.ts';
import type { DialerEvent } from '../../kubernetes/ports/dialer-port.ts';
import type { ForwardEvent } from '../../kubernetes/ports/forward-port.ts';
import type { TunnelCommand, TunnelCredentials } from '../../kubernetes/ports/tunnel-port.ts';
import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { BalancerRef } from '../../kubernetes/protocol/balancer.ts';
import type { ProxyProtocol } from '../../kubernetes/protocol/proxy.ts';
import type { MachineAddress } from '../../node/network/distant-pods.ts';
import type { EtcdRoute } from '../../node/network/etcd-routes.ts';
import type { ProxyLocation, PublishedPort, RouteOptions } from '../../node/network/service-routes.ts';
import type { Input } from '../../runtime/actor/input.ts';

/** The events that the I/O ports of a proxy actor emit. */
export interface ProxyEvents {
  readonly forward: ForwardEvent;
  readonly dialer: DialerEvent;
}

export type ProxyInput = Input<ProxyProtocol, ProxyEvents>;

/**
 * The start arguments of a proxy, which routes connections to Services as kube-proxy does. Each node has one, and so
 * does the machine, for the user's own programs; `nodeName` is empty for that one.
 */
export interface ProxyArgs extends ShortcutSettings, ProxyLocation, RouteOptions {
  readonly apiServers: readonly ApiServerRef[];
  /**
   * The path of the balancer, for a proxy that starts its watches when an API server is available. Absent: the proxy
   * starts its watches when they are needed.
   */
  readonly balancer?: BalancerRef;
  /** This machine in a cluster of several. Absent if the cluster has only this one. */
  readonly machine?: MachineAddress;
  /** The credentials that this machine presents to the tunnels of other machines. */
  readonly tunnel?: TunnelCredentials;
  /** Real programs still reach a pod for a moment after it has left its Service. */
  readonly removesEndpointsLate?: true;
  /** Ports of the machine that lead to Services. */
  readonly published?: readonly PublishedPort[];
  /** Absent unless the cluster serves etcd's API. */
  readonly etcd?: EtcdRoute;
}

export interface IngressArgs extends Pick<RouteOptions, 'simulatesPods'> {
  readonly apiServers: readonly ApiServerRef[];
  /** The path of the balancer. */
  readonly balancer: BalancerRef;
  /** The address at which it listens. */
  readonly address: string;
  /** The certificate for hosts without their own certificate. */
  readonly certificate: string;
  readonly key: string;
}

export type TunnelArgs = Omit<TunnelCommand, 'type'>;
