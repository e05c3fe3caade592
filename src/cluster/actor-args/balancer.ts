/** The arguments of the balancer. */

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
  /** Another address of this machine at which it listens, for other machines. */
  readonly also?: string;
  /** The only master gets the port when it is ready, and serves clients without a relay. */
  readonly lendsPort?: boolean;
  /** A gateway may still have the port from an earlier incarnation, so the balancer retries until it is free. */
  readonly waitsForPort?: boolean;
  readonly masters: readonly Master[];
  /** The interval of the readiness checks. */
  readonly probeMs: number;
  /** With these, the balancer works like HAProxy. */
  readonly checks?: Required<LoadBalancerOptions>;
}

/** A simulated balancer has no sockets, and its masters have no gateways. */
export interface SimulatedBalancerArgs {
  readonly masters: readonly Omit<Master, 'gateway'>[];
  readonly checks: Required<LoadBalancerOptions>;
}
