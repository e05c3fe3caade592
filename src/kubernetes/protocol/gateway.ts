/**
 * The messages to a gateway. A gateway is the actor that runs the HTTPS server of one master, and passes the requests
 * on to the API server of that master.
 */
import type { Protocol } from '../../runtime/actor/protocol.ts';

export interface GatewayAddress {
  readonly host: string;
  readonly port: number;
}

/** The actor cannot listen. `failure` is the message of the operating system. */
export interface ListenFailure {
  readonly failure: string;
}

/** The cluster's address, at which the balancer has stopped listening. */
export interface PortOffer extends GatewayAddress {
  /** The path of the balancer. */
  readonly lender: string;
}

/** What all actors with a port understand. */
export interface ListenerProtocol extends Protocol {
  readonly tells: object;
  /** Is answered when the actor listens, or when it cannot listen. */
  readonly asks: { readonly address: { readonly request: null; readonly reply: GatewayAddress | ListenFailure } };
  readonly streams: object;
}

export interface GatewayProtocol extends ListenerProtocol {
  readonly asks: ListenerProtocol['asks'] & {
    /** Makes the gateway listen at the cluster's address, too. The reply says whether it does. */
    readonly borrow: { readonly request: PortOffer; readonly reply: boolean };
    /** Is answered when the gateway no longer listens there. */
    readonly giveBack: { readonly request: null; readonly reply: null };
  };
}
