/**
 * The shape of a decoded etcd RPC: a request to Threemaster's store, and a function that turns the store's reply into
 * the gRPC response. The service tables, such as key-calls.ts, return it.
 */
import type { StoreReply, StoreRequest } from '../replica/store-request.ts';
import type { Draft, MessageType } from './codec.ts';
import type { EtcdFailure } from './failure.ts';
import type { Identity } from './header.ts';
import type { ResponseHeader } from './messages.ts';

export interface StoreCall {
  readonly request: StoreRequest;
  /** Returns the bytes of the reply, or the next request to the store. `reply` is not `failed`. */
  readonly toResponse: (reply: StoreReply, identity: Identity) => Uint8Array | EtcdFailure | StoreCall;
  /**
   * Turns a store failure into a response or a follow-up call where etcd would not fail, such as a keep-alive for an
   * unknown lease. Returns null to keep the failure. `header` has the last known revision.
   */
  readonly rescue?: (failure: EtcdFailure, header: ResponseHeader) => Uint8Array | StoreCall | null;
}

/** Translates the request of a call. Throws if the bytes are not such a message. */
export type CallReader = (bytes: Uint8Array) => StoreCall | EtcdFailure;

export type ReplyOf<Type extends StoreReply['type']> = Extract<StoreReply, { readonly type: Type }>;

/** Creates a call that expects this type of reply. */
export function storeCall<Type extends StoreReply['type'], Reply>(
  request: StoreRequest,
  _expected: Type,
  type: MessageType<Reply>,
  respond: (reply: ReplyOf<Type>, identity: Identity) => Draft<Reply>,
): StoreCall {
  return { request, toResponse: (reply, identity) => type.encode(respond(reply as ReplyOf<Type>, identity)) };
}
