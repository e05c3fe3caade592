/**
 * The start arguments of the balancer, the actor that listens at the cluster's address and forwards each connection to
 * the gateway (the HTTPS server) of a master. ../topology/machine.ts builds them.
 */

import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { GatewayProtocol } from '../../kubernetes/protocol/gateway.ts';
import type { LoadBalancerOptions } from '../../node/network/round-robin.ts';
import type { ActorPath } from '../../runtime/actor/protocol.ts';

export interface Master {
  readonly name: string;
  readonly gateway: ActorPath<GatewayProtocol>;
  readonly apiServer: ApiServerRef;
  /** An address at which the balancer's port leads to this master alone. All masters have one, or none. */
  readonly address?: string;
}

export interface BalancerArgs {
  readonly host: string;
  readonly port: number;
  /** A second address of this machine at which the balancer listens, so that other machines can connect. */
  readonly also?: string;
  /**
   * If true, the balancer hands its port to the gateway of the only master once that is ready, so that connections need
   * no proxying.
   */
  readonly lendsPort?: boolean;
  /** A gateway may still have the port from an earlier incarnation, so the balancer retries until it is free. */
  readonly waitsForPort?: boolean;
  readonly masters: readonly Master[];
  /** The interval of the readiness checks. */
  readonly probeMs: number;
  /** Health checks. If they are set, the balancer works like HAProxy. */
  readonly checks?: Required<LoadBalancerOptions>;
}

/** A simulated balancer has no sockets, and its masters have no gateways. */
export interface SimulatedBalancerArgs {
  readonly masters: readonly Omit<Master, 'gateway'>[];
  readonly checks: Required<LoadBalancerOptions>;
}
