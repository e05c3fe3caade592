/**
 * The Dialer port is one listener for the connections to all fake pods of a machine. Fake pods run no real program, so
 * they have no sockets of their own. The threads of the cluster name a pod's address with CONNECT, and the proxy actor
 * relays the bytes to the container runtime of that pod. A port is an actor's interface to I/O: the actor sends it
 * commands and receives events from it.
 */
import type { SocketAddress } from './routes.ts';

export type DialerCommand =
  | { readonly type: 'listen' }
  | { readonly type: 'accept'; readonly connection: number }
  /** Asks for the next `received` event. */
  | { readonly type: 'read'; readonly connection: number }
  | { readonly type: 'write'; readonly connection: number; readonly bytes: Uint8Array }
  /** Ends the connection after the written bytes, or refuses it if it was not accepted. */
  | { readonly type: 'end'; readonly connection: number };

export type DialerEvent =
  /** A client waits for `accept` or `end`. */
  | { readonly type: 'requested'; readonly connection: number; readonly target: SocketAddress }
  | { readonly type: 'received'; readonly connection: number; readonly bytes: Uint8Array; readonly isEnd: boolean }
  | { readonly type: 'closed'; readonly connection: number };
