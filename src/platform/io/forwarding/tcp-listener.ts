/** Listens at one address of a Service and connects each client to an endpoint. */
import { createServer, type Server, type Socket } from 'node:net';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import { isOwnConnection } from '../../nodejs/sockets/private-ports.ts';
import { reset } from '../../nodejs/sockets/resets.ts';
import { connectEndpoint } from './endpoint-connection.ts';
import { joinSockets } from './joined-sockets.ts';
import { connectionsMax } from './limits.ts';
import type { Listener, ListenerOptions } from './listener.ts';

export class TcpListener implements Listener {
  readonly #options: ListenerOptions;
  readonly #server: Server;

  constructor(options: ListenerOptions) {
    this.#options = options;
    const { host, port, listening, failed, troubled } = options;
    this.#server = createServer({ noDelay: true, allowHalfOpen: true, pauseOnConnect: true }, (client) =>
      this.#accept(client),
    );
    this.#server.maxConnections = connectionsMax;
    this.#server.on('error', ({ code, message }: NodeJS.ErrnoException) =>
      (this.#server.listening ? troubled : failed)(code ?? message),
    );
    this.#server.listen({ host, port, backlog: 4_096 }, listening);
  }

  /** Open connections continue. */
  close(): void {
    this.#server.close();
  }

  changed(): void {
    // There is nothing to do, because a connection keeps its endpoint until it ends.
  }

  #accept(client: Socket): void {
    this.#hold(client);
    // Until the sockets are joined, there is no other error handler.
    client.on('error', ignore);
    this.#tryNext(
      client,
      this.#options.choose(() => client.remoteAddress ?? ''),
      0,
    );
  }

  #tryNext(client: Socket, endpoints: readonly SocketAddress[], index: number): void {
    const endpoint = endpoints[index];
    if (endpoint === undefined || client.destroyed) return reset(client);
    const join = (server: Socket): void => {
      if (client.destroyed) return reset(server);
      this.#hold(server);
      return joinSockets(client, server);
    };
    const failed = (): void => this.#tryNext(client, endpoints, index + 1);
    return connectEndpoint(endpoint, this.#options.tunnel, join, failed, {
      isOwnClient: () => isOwnConnection(client),
    });
  }

  #hold(socket: Socket): void {
    const { sockets } = this.#options;
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
  }
}

function ignore(): void {}
