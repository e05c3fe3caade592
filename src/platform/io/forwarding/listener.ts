import type { Socket } from 'node:net';
import type { Route, SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { TunnelCredentials } from '../../../kubernetes/ports/tunnel-port.ts';

export interface ListenerOptions extends SocketAddress {
  /**
   * Returns the endpoints to try for the next connection of a client, in order. `client` is called only if the address
   * is needed, because this is a system call.
   */
  readonly choose: (client: () => string) => readonly SocketAddress[];
  /** The open connections of all listeners. They continue when a listener stops, and end when the port is closed. */
  readonly sockets: Set<Socket>;
  /** Null if the cluster has only this machine. */
  readonly tunnel: TunnelCredentials | null;
  readonly listening: () => void;
  /** Called with the error code if it cannot listen. */
  readonly failed: (code: string) => void;
  /** Called with the code of an error after it has started to listen. It continues to listen. */
  readonly troubled: (code: string) => void;
}

/** Listens at one address of a Service. */
export interface Listener {
  /** Stops accepting connections. Open connections continue. */
  close(): void;
  /** Called when the endpoints of the Service have changed. */
  changed(route: Route): void;
}
