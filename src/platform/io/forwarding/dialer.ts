/**
 * Implements the Dialer port, through which real programs connect to fake pods, which run no process and have no
 * socket. The dialer is an HTTP server that accepts CONNECT requests and passes their bytes to its actor. Other threads
 * find its port number in the cluster's `PortTable`.
 */
import { createServer } from 'node:http';
import type { Socket } from 'node:net';
import { threadId } from 'node:worker_threads';
import { emptyBytes, ownBytes } from '../../../base/bytes.ts';
import type { DialerCommand, DialerEvent } from '../../../kubernetes/ports/dialer-port.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import { portTable } from '../../nodejs/sockets/port-mapping.ts';
import { listenAt, OpenSockets } from '../sockets/listening.ts';
import { connectionsMax, dialerHost } from './limits.ts';

type Emit = (event: DialerEvent) => void;

export function openDialer(emit: Emit): Port<DialerCommand> {
  const connections = new Map<number, DialedConnection>();
  let lastConnection = 0;
  let stop = (): void => {};
  const begin = (socket: Socket, authority: string): void => {
    lastConnection += 1;
    const connection = lastConnection;
    connections.set(connection, new DialedConnection(connection, socket, emit));
    socket.on('close', () => {
      connections.delete(connection);
      emit({ type: 'closed', connection });
    });
    const [host = '', port = ''] = authority.split(':');
    emit({ type: 'requested', connection, target: { host, port: Number(port) } });
  };
  return {
    handle: (command) => {
      if (command.type === 'listen') stop = listen(begin);
      else connections.get(command.connection)?.handle(command);
    },
    close: () => stop(),
  };
}

/** Returns the function that stops the server and ends its connections. */
function listen(begin: (socket: Socket, authority: string) => void): () => void {
  const server = createServer((_request, response) => response.writeHead(405, { allow: 'CONNECT' }).end());
  server.maxConnections = connectionsMax;
  server.on('connect', ({ url = '' }, socket) => begin(socket as Socket, url));
  const sockets = new OpenSockets(server);
  let withdraw: (() => void) | undefined;
  listenAt(
    server,
    { host: dialerHost, port: 0 },
    ({ port }) => (withdraw = portTable()?.setDialer(port, { thread: threadId, parent: threadId })),
    // Without a dialer, connections to fake pods are refused.
    () => {},
  );
  return () => {
    withdraw?.();
    server.close();
    sockets.destroy();
  };
}

class DialedConnection {
  readonly #socket: Socket;
  #state: 'requested' | 'open' | 'ended' = 'requested';

  constructor(connection: number, socket: Socket, emit: Emit) {
    this.#socket = socket.pause();
    socket.on('data', (bytes: Buffer) => {
      if (this.#state === 'ended') return;
      socket.pause();
      emit({ type: 'received', connection, bytes: ownBytes(bytes), isEnd: false });
    });
    socket.on('end', () => emit({ type: 'received', connection, bytes: emptyBytes, isEnd: true }));
  }

  handle(command: Exclude<DialerCommand, { type: 'listen' }>): void {
    switch (command.type) {
      case 'accept':
        this.#state = 'open';
        this.#socket.write('HTTP/1.1 200 Connection Established\r\n\r\n');
        return this.#read();
      case 'read':
        return this.#read();
      case 'write':
        this.#socket.write(ownBytes(command.bytes));
        return undefined;
      case 'end':
        return this.#end();
    }
  }

  /** A client that does not read its responses cannot send more requests, so no output accumulates. */
  #read(): void {
    const socket = this.#socket;
    if (socket.writableNeedDrain) socket.once('drain', () => socket.resume());
    else socket.resume();
  }

  #end(): void {
    if (this.#state === 'requested') this.#socket.write('HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n');
    this.#state = 'ended';
    // The rest of the input is discarded, because closing with unread input resets the connection.
    this.#socket.end().resume();
  }
}
