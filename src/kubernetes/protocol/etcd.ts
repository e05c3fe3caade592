/** The messages to the actor that serves etcd's API. They only ask for its address, because its clients use gRPC. */
import type { Protocol } from '../../runtime/actor/protocol.ts';
import type { GatewayAddress, ListenFailure } from './gateway.ts';

export interface EtcdProtocol extends Protocol {
  readonly tells: object;
  /** Is answered when the server listens, or when listening has failed. */
  readonly asks: { readonly address: { readonly request: null; readonly reply: GatewayAddress | ListenFailure } };
  readonly streams: object;
}
