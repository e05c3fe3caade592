/** The arguments of the balancer. */

import type { ActorRef } from '../../../runtime/actor/protocol.ts';
import type { ApiServerRef } from '../apiserver.ts';
import type { GatewayProtocol } from '../gateway.ts';

export interface Master {
  readonly name: string;
  readonly gateway: ActorRef<GatewayProtocol>;
  readonly apiServer: ApiServerRef;
}

export interface BalancerArgs {
  readonly host: string;
  readonly port: number;
  /** Another address of this machine at which it listens, for other machines. */
  readonly also?: string;
  readonly masters: readonly Master[];
  /** The interval of the readiness checks. */
  readonly probeMs: number;
}
