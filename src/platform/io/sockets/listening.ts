/** Helpers for starting and closing TCP servers, which the HTTP, gRPC and forwarding servers share. */
import type { Server, Socket } from 'node:net';
import { setImmediate } from '../../system/real-immediates.ts';

export interface Listening {
  readonly type: 'listening';
  readonly host: string;
  readonly port: number;
}

/**
 * Starts to listen. Port 0 means any free port. `failed` is called with the reason if that fails, and with later errors
 * of the server.
 */
export function listenAt(
  server: Server,
  { host, port }: { readonly host: string; readonly port: number },
  listening: (event: Listening) => void,
  failed: (message: string) => void,
): void {
  server.on('error', (error) => failed(error.message));
  server.listen(port, host, () => {
    const address = server.address();
    if (address !== null && typeof address === 'object') listening({ type: 'listening', host, port: address.port });
  });
}

/**
 * The open connections of a server. `server.close` does not end them, and a shutdown must not wait for clients that
 * stay connected.
 */
export class OpenSockets {
  readonly #sockets = new Set<Socket>();

  /** `closed` is called each time a connection has closed. */
  constructor(server: Server, closed: () => void = () => {}) {
    server.on('connection', (socket: Socket) => {
      // With Nagle's algorithm and delayed acknowledgements, a small write takes 40 ms.
      socket.setNoDelay(true);
      this.#sockets.add(socket);
      socket.on('close', () => {
        this.#sockets.delete(socket);
        closed();
      });
      socket.on('error', () => {});
    });
  }

  get size(): number {
    return this.#sockets.size;
  }

  destroy(): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}

/** Turns of the event loop in which a closing server waits for a moment without new connections. */
const closingTurnsMax = 100;

/**
 * Closes a server after it has accepted the connections that have already been established. Otherwise the system would
 * reset them. `closed` is called when the server accepts no more. `shut` replaces the server's `close`.
 */
export function closeAfterAccepting(
  server: Server | undefined,
  closed: () => void,
  shut: () => unknown = () => server?.close(),
): void {
  let accepted = 1;
  server?.on('connection', () => {
    accepted += 1;
  });
  // The event loop accepts connections between two of its turns.
  const close = (turn: number): void => {
    if (accepted > 0 && turn < closingTurnsMax) {
      accepted = 0;
      setImmediate(close, turn + 1);
      return;
    }
    shut();
    closed();
  };
  setImmediate(close, 0);
}
