/**
 * Relays the TCP connections that the `worker` pods of a node open into the cluster, so that faults can hold and delay
 * their bytes. A pod's own thread cannot do this, because TLS and HTTP/2 write to their sockets natively. The
 * connection to the peer is opened first, so that the program is refused if the peer refuses.
 */
import type { Socket } from 'node:net';
import type { Dial } from '../../../runtime/ports/container-thread.ts';
import { type Link, type PodFaults, PodLinks, type PodPlace } from '../../../runtime/ports/pod-faults.ts';
import type { SocketAddress } from '../../../runtime/ports/routes.ts';
import type { TunnelCredentials } from '../../../runtime/ports/tunnel-port.ts';
import { reset } from '../../nodejs/sockets/resets.ts';
import { connectEndpoint } from '../forwarding/endpoint-connection.ts';
import { disturbSockets } from '../forwarding/joined-sockets.ts';
import { LocalEnds } from '../forwarding/local-ends.ts';

interface Connection {
  readonly from: PodPlace;
  readonly dial: Dial;
  readonly remote: Socket;
}

export class WorkerConnections {
  readonly #credentials: TunnelCredentials | null;
  readonly #ends = new LocalEnds();
  /** The open connections, by the socket that leads to the program. */
  readonly #connections = new Map<Socket, Connection>();
  #faults: PodFaults;

  /** Without `credentials`, no other machine can be reached. */
  constructor(faults: PodFaults, credentials: TunnelCredentials | null) {
    this.#faults = faults;
    this.#credentials = credentials;
  }

  get faults(): PodFaults {
    return this.#faults;
  }

  setFaults(faults: PodFaults): void {
    this.#faults = faults;
    for (const [client, connection] of this.#connections) disturbSockets(client, this.#linkOf(connection));
  }

  /**
   * Replies with an address for one connection to the peer, or with null if it is refused. `settled` is called when
   * there is nothing left to cancel. Returns the function to call if the program will not connect.
   */
  open(from: PodPlace, dial: Dial, reply: (address: SocketAddress | null) => void, settled: () => void): () => void {
    let isCancelled = false;
    let cancelEnd = (): void => {};
    const opened = (address: SocketAddress | null): void => {
      if (isCancelled) return cancelEnd();
      if (address === null) settled();
      return reply(address);
    };
    const connected = (remote: Socket): void => {
      if (isCancelled) return reset(remote);
      cancelEnd = this.#ends.open(remote, opened, (client) => {
        settled();
        this.#add(client, { from, dial, remote });
      });
      return undefined;
    };
    connectEndpoint(dial.peer, this.#credentials, connected, () => opened(null), dial.source);
    return () => {
      isCancelled = true;
      cancelEnd();
    };
  }

  /** Closes all connections as the end of their programs would. */
  close(): void {
    this.#ends.close();
    for (const [client, { remote }] of this.#connections) for (const socket of [client, remote]) socket.destroy();
  }

  #add(client: Socket, connection: Connection): void {
    this.#connections.set(client, connection);
    // Behind a cut, one socket outlives the other.
    const forget = (): unknown => client.destroyed && connection.remote.destroyed && this.#connections.delete(client);
    client.on('close', forget);
    connection.remote.on('close', forget);
    if (this.#faults.rules.length > 0) disturbSockets(client, this.#linkOf(connection));
  }

  #linkOf({ from, dial }: Connection): Link {
    const links = new PodLinks(this.#faults, from);
    return dial.isApi ? links.toApi() : links.toAddress(dial.peer.host);
  }
}
