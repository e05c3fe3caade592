/**
 * The start arguments of a gateway, the actor that serves HTTPS for the API server of a master. ../topology/masters.ts
 * builds them.
 */

import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';

export interface GatewayArgs {
  readonly apiServer: ApiServerRef;
  readonly host: string;
  /** 0 selects a free port. */
  readonly port: number;
  /** The probability that a request is the last one of its HTTP/2 connection. Default: 0. */
  readonly goawayChance?: number;
  /** In PEM. */
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
}
