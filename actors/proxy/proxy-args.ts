import type { ApiServerRef } from '../../src/kubernetes/protocol/apiserver.ts';
import type { BalancerRef } from '../../src/kubernetes/protocol/balancer.ts';
import type { ProxyProtocol } from '../../src/kubernetes/protocol/proxy.ts';
import type { MachinePlace } from '../../src/node/network/distant-pods.ts';
import type { ProxyPlace, PublishedPort } from '../../src/node/network/service-routes.ts';
import type { Input } from '../../src/runtime/actor/input.ts';
import type { ForwardEvent } from '../../src/runtime/ports/forward-port.ts';
import type { TunnelCredentials } from '../../src/runtime/ports/tunnel-port.ts';

/** The events of the ports of a proxy. */
export interface ProxyEvents {
  readonly forward: ForwardEvent;
}

export type ProxyInput = Input<ProxyProtocol, ProxyEvents>;

/** `nodeName` is empty for the proxy of the machine's own programs. */
export interface ProxyArgs extends ProxyPlace {
  readonly apiServers: readonly ApiServerRef[];
  /**
   * The path of the balancer, for a proxy that starts its watches when an API server is available. Absent: the proxy
   * starts its watches when they are needed.
   */
  readonly balancer?: BalancerRef;
  /** This machine in a cluster of several. Absent if the cluster has only this one. */
  readonly machine?: MachinePlace;
  /** What this machine shows to the others. */
  readonly tunnel?: TunnelCredentials;
  /** Ports of the machine that lead to Services. */
  readonly published?: readonly PublishedPort[];
}
