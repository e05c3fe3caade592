/**
 * Relays the TCP connections that the `worker` pods of a node open into the cluster, so that injected faults can hold
 * and delay their bytes. A pod's own thread cannot do this, because TLS and HTTP/2 write to their sockets natively. The
 * connection to the peer is opened first, so that the program is refused if the peer refuses. A "cut" is a fault that
 * drops all packets in one direction.
 */
import type { Socket } from 'node:net';
import { BroadcastChannel } from 'node:worker_threads';
import {
  connectionKey,
  type Dial,
  type NetworkNotice,
  type ProbeReply,
} from '../../../kubernetes/ports/container-thread.ts';
import {
  isBroken,
  type Link,
  type PodFaults,
  PodLinks,
  type PodLocation,
} from '../../../kubernetes/ports/pod-faults.ts';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { TunnelCredentials } from '../../../kubernetes/ports/tunnel-port.ts';
import { connectEndpoint } from '../../../platform/io/forwarding/endpoint-connection.ts';
import { abandonSocket, disturbSockets } from '../../../platform/io/forwarding/joined-sockets.ts';
import { LocalEnds } from '../../../platform/io/forwarding/local-ends.ts';
import { reset } from '../../../platform/nodejs/sockets/resets.ts';
import { followPodFaults } from '../../../platform/pod-fault-board.ts';

interface Connection {
  readonly from: PodLocation;
  readonly dial: Dial;
  readonly remote: Socket;
  /** True once the pod at one end has been removed while a cut hid this from the other end. */
  isAbandoned?: true;
  /** Absent until it has its first fault. */
  announced?: Extract<NetworkNotice, { type: 'connection' }>;
}

export class WorkerConnections {
  readonly channelName: string;
  readonly #channel: BroadcastChannel;
  readonly #credentials: TunnelCredentials | null;
  readonly #ends = new LocalEnds();
  /** The open connections, by the socket that leads to the program. */
  readonly #connections = new Map<Socket, Connection>();
  #faults: PodFaults;
  /** Set while connections outlive their node. */
  #stopFollowing: (() => void) | undefined;

  /** Without `credentials`, no other machine can be reached. */
  constructor(faults: PodFaults, credentials: TunnelCredentials | null, channelName: string) {
    this.channelName = channelName;
    this.#channel = new BroadcastChannel(channelName).unref();
    this.#channel.onmessage = (event): void => {
      const { data } = event as { readonly data: NetworkNotice };
      if (data.type === 'podGone') this.#abandon(data.address);
    };
    this.#faults = faults;
    this.#credentials = credentials;
  }

  get faults(): PodFaults {
    return this.#faults;
  }

  setFaults(faults: PodFaults): void {
    this.#faults = faults;
    for (const [client, connection] of this.#connections) this.#disturb(client, connection);
  }

  /** Discards what a removed pod of this node has sent into a cut, also on the connections that other nodes relay. */
  removePod(address: string): void {
    this.#abandon(address);
    this.#channel.postMessage({ type: 'podGone', address } satisfies NetworkNotice);
  }

  /**
   * Replies with an address for one connection to the peer, or with null if it is refused. `settled` is called when
   * there is nothing left to cancel. Returns the function to call if the program will not connect.
   */
  open(from: PodLocation, dial: Dial, reply: (address: SocketAddress | null) => void, settled: () => void): () => void {
    let isCancelled = false;
    let cancelEnd = (): void => {};
    const opened = (address: SocketAddress | null): void => {
      if (isCancelled) return cancelEnd();
      if (address === null) settled();
      return reply(address);
    };
    const connected = (remote: Socket, isPrivate: boolean): void => {
      if (isCancelled) return reset(remote);
      const joined = (client: Socket): void => {
        settled();
        this.#add(client, { from, dial, remote });
      };
      cancelEnd = this.#ends.open({ remote, joined, isPrivate }, opened);
      return undefined;
    };
    // A peer with a full backlog lets the program wait.
    const onAttempt = (giveUp: () => void): void => void (cancelEnd = giveUp);
    connectEndpoint(dial.peer, this.#credentials, connected, () => opened(null), { source: dial.source, onAttempt });
    return () => {
      isCancelled = true;
      cancelEnd();
    };
  }

  /** Closes all connections as the end of their programs would. Those behind a cut stay until their peers notice. */
  close(): void {
    this.#ends.close();
    for (const [client, connection] of this.#connections) {
      if (connection.isAbandoned || this.#linkOf(connection).out.drop === 1) continue;
      client.destroy();
      connection.remote.destroy();
    }
    if (this.#connections.size === 0) return this.#channel.close();
    this.#stopFollowing ??= followPodFaults(async (faults) => {
      this.setFaults(faults);
      return [];
    });
  }

  #add(client: Socket, connection: Connection): void {
    this.#connections.set(client, connection);
    const forget = (): void => {
      // Behind a cut, one socket outlives the other.
      if (!client.destroyed || !connection.remote.destroyed || !this.#connections.delete(client)) return;
      this.#announce(client, connection, 'ack');
      if (this.#stopFollowing === undefined || this.#connections.size > 0) return;
      this.#stopFollowing();
      this.#channel.close();
    };
    client.on('close', forget);
    connection.remote.on('close', forget);
    if (this.#faults.rules.length > 0) this.#disturb(client, connection);
  }

  #disturb(client: Socket, connection: Connection): void {
    const link = this.#linkOf(connection);
    disturbSockets(client, link);
    this.#announce(client, connection, isBroken(link) ? 'silence' : connection.isAbandoned ? 'reset' : 'ack');
  }

  #announce(client: Socket, connection: Connection, reply: ProbeReply): void {
    const { announced, remote, dial } = connection;
    if (reply === (announced?.reply ?? 'ack')) return;
    const keys = announced?.keys ?? [client.remotePort, remote.localPort].map((port) => connectionKey(port, dial.peer));
    connection.announced = { type: 'connection', keys, reply };
    this.#channel.postMessage(connection.announced);
  }

  #abandon(address: string): void {
    for (const [client, connection] of this.#connections) {
      const isClient = connection.from.address === address;
      if (!isClient && connection.dial.peer.host !== address) continue;
      if (this.#linkOf(connection)[isClient ? 'out' : 'back'].drop < 1) continue;
      connection.isAbandoned = true;
      abandonSocket(isClient ? client : connection.remote);
    }
  }

  #linkOf({ from, dial }: Connection): Link {
    const links = new PodLinks(this.#faults, from);
    return dial.isApi ? links.toApi() : links.toPeer(dial.peer);
  }
}
