/**
 * Hands an open TCP connection to a pod's program that runs on another thread. Threads cannot pass sockets, so this
 * opens a local end: a loopback port that accepts exactly one connection from the program, and pipes it to the waiting
 * socket. Idle local ends are reused, because opening a port costs as much as a connection.
 */
import { createServer, type Server, type Socket } from 'node:net';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import { peerOf } from '../../nodejs/sockets/private-ports.ts';
import { reset } from '../../nodejs/sockets/resets.ts';
import { listenAt } from '../sockets/listening.ts';
import { joinSockets } from './joined-sockets.ts';
import { dialerHost, idleLocalEndsMax } from './limits.ts';

interface Waiting {
  readonly remote: Socket;
  /** True if `remote` leads to a port, such as a database's, that only the OS user who runs the cluster may use. */
  readonly isPrivate: boolean;
  readonly joined: (client: Socket) => void;
}

interface LocalEnd {
  readonly server: Server;
  readonly address: SocketAddress;
  waiting: Waiting | null;
}

export class LocalEnds {
  readonly #all = new Set<LocalEnd>();
  readonly #idle: LocalEnd[] = [];
  #isClosed = false;

  /**
   * Calls `opened` with an address for exactly one connection, which leads to `remote`, or with null if no port is
   * free. Calls `joined` with that connection. Returns the function to call if the program will not connect.
   */
  open(waiting: Waiting, opened: (address: SocketAddress | null) => void): () => void {
    let used: LocalEnd | undefined;
    const use = (end: LocalEnd): void => {
      used = end;
      end.waiting = waiting;
      opened(end.address);
    };
    const failed = (): void => {
      reset(waiting.remote);
      opened(null);
    };
    const idle = this.#idle.pop();
    if (idle === undefined) this.#listen(use, failed);
    else use(idle);
    return () => {
      // The port is not used again, because a connection to it may be on its way.
      if (used?.waiting === waiting) this.#close(used);
    };
  }

  close(): void {
    this.#isClosed = true;
    for (const end of this.#all) this.#close(end);
  }

  #listen(listening: (end: LocalEnd) => void, failed: () => void): void {
    const server = createServer({ noDelay: true, allowHalfOpen: true });
    const opened = ({ host, port }: SocketAddress): void => {
      const end: LocalEnd = { server, address: { host, port }, waiting: null };
      server.on('connection', (client) => this.#accept(end, client));
      this.#all.add(end);
      listening(end);
      if (this.#isClosed) this.#close(end);
    };
    listenAt(server, { host: dialerHost, port: 0 }, opened, failed);
  }

  #accept(end: LocalEnd, client: Socket): void {
    const { waiting } = end;
    if (waiting === null) return reset(client);
    const peer = waiting.isPrivate ? peerOf(client) : 'own';
    // The closed connection may have been that of the program, which will not connect again.
    if (peer === 'closed') this.#close(end);
    if (peer !== 'own') return reset(client);
    end.waiting = null;
    if (this.#idle.length < idleLocalEndsMax) this.#idle.push(end);
    else this.#close(end);
    // The peer has reset the connection in the meantime.
    if (waiting.remote.destroyed) return reset(client);
    joinSockets(client, waiting.remote);
    // If the peer has already sent its FIN, no `end` event will follow, so it is passed on here.
    if (waiting.remote.readableEnded) client.end();
    return waiting.joined(client);
  }

  #close(end: LocalEnd): void {
    if (end.waiting !== null) reset(end.waiting.remote);
    end.waiting = null;
    end.server.close();
    this.#all.delete(end);
  }
}
