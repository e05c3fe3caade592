/**
 * Implements the Relay port with node:net. The balancer, which is the load balancer in front of the API servers, uses
 * it to accept TCP connections and forward each one to the backend that it chooses. The relay also applies injected
 * pauses and partitions to these connections.
 */

import { connect, createServer, type Server, type Socket } from 'node:net';
import { unreachable } from '../../../base/assert.ts';
import { isClusterAddress } from '../../../base/pod-network.ts';
import { cutLink, healthyLink, isBroken, type Link, PodLinks } from '../../../kubernetes/ports/pod-faults.ts';
import type { RelayCommand, RelayEvent } from '../../../kubernetes/ports/relay-port.ts';
import type { Port, PortFaults } from '../../../runtime/actor/port.ts';
import { reset } from '../../nodejs/sockets/resets.ts';
import { currentPodFaults, followPodFaults } from '../../pod-fault-board.ts';
import { closeAfterAccepting, type Listening, listenAt } from '../sockets/listening.ts';
import { WaitingPort } from '../sockets/waiting-port.ts';
import { disturbSockets, joinSockets } from './joined-sockets.ts';

type Emit = (event: RelayEvent) => void;

export function openTcpRelay(emit: Emit): Port<RelayCommand> {
  const relay = new TcpRelay(emit);
  return {
    handle: (command) => relay.handle(command),
    close: () => relay.close(),
    noteFaults: (faults) => relay.noteFaults(faults),
  };
}

interface Connection {
  readonly client: Socket;
  /** The address of the client if it is a pod, or else null. */
  readonly pod: string | null;
  backend: string;
  server: Socket | null;
  /**
   * `connected`: the backend has accepted, but a fault has kept the sockets from being joined. `held`: they are joined,
   * and a fault holds back their data.
   */
  phase: 'connecting' | 'connected' | 'joined' | 'held';
}

class TcpRelay {
  readonly #emit: Emit;
  readonly #connections = new Map<number, Connection>();
  readonly #servers = new Set<Server>();
  /** The servers of `listenAt`, by their hosts. */
  readonly #further = new Map<string, { readonly server: Server; readonly failure: Promise<string | null> }>();
  /** The server at the host of `listen`. */
  #main: { readonly server: Server; readonly port: WaitingPort } | undefined;
  #port = 0;
  #isClosing = false;
  #lastConnection = 0;
  #isDraining = false;
  #actors: Readonly<Record<string, readonly string[]>> = {};
  #faults: PortFaults | undefined;
  readonly #unfollow: () => void;

  constructor(emit: Emit) {
    this.#emit = emit;
    this.#unfollow = followPodFaults(async () => {
      for (const connection of this.#connections.values()) this.#forwardOrHold(connection);
      return [];
    });
  }

  handle(command: RelayCommand): void {
    switch (command.type) {
      case 'listen':
        return this.#listen(command);
      case 'unlisten':
        return closeAfterAccepting(this.#main?.server, () => this.#emit({ type: 'unlistened' }));
      case 'relisten':
        return this.#main?.port.open(true);
      case 'listenAt':
        return this.#listenAt(command.hosts);
      case 'join':
        return this.#join(command);
      case 'backends':
        this.#actors = command.actors;
        return;
      case 'refuse': {
        const client = this.#connections.get(command.connection)?.client;
        if (client !== undefined) reset(client);
        return;
      }
      case 'reset':
        // The reset waits for one turn of the event loop, so that responses which have already arrived are still
        // forwarded.
        setImmediate(() => this.#reset(command.backend));
        return;
      case 'drain':
        return this.#drain();
      default:
        return unreachable(command);
    }
  }

  noteFaults(faults: PortFaults): void {
    this.#faults = faults;
    for (const connection of this.#connections.values()) this.#forwardOrHold(connection);
  }

  #forwardOrHold(connection: Connection): void {
    const { client, server, backend, phase } = connection;
    if (server === null || phase === 'connecting') return;
    const faults = this.#faults;
    const isSilent = faults !== undefined && (faults.isPaused || (this.#actors[backend] ?? []).some(faults.isCutFrom));
    const link = isSilent ? cutLink : this.#linkOf(connection.pod, backend);
    if (phase === 'connected' && isBroken(link)) return;
    connection.phase = isBroken(link) ? 'held' : 'joined';
    if (phase === 'connected') joinSockets(client, server);
    disturbSockets(client, link);
  }

  /** Returns the link between a client and a backend. With a single backend, the node of a pod applies its faults. */
  #linkOf(pod: string | null, backend: string): Link {
    const faults = currentPodFaults();
    if (pod === null || faults.apiServers.length < 2) return healthyLink;
    const server = this.#actors[backend]?.find((path) => faults.apiServers.includes(path));
    return server === undefined ? healthyLink : new PodLinks(faults, { address: pod }).to(server);
  }

  #reset(backend: string): void {
    for (const connection of this.#connections.values())
      if (connection.backend === backend && (connection.phase !== 'joined' || !connection.server?.readableEnded))
        resetBoth(connection);
  }

  #tellIfDrained(): void {
    if (this.#isDraining && this.#connections.size === 0) this.#emit({ type: 'drained' });
  }

  close(): void {
    this.#unfollow();
    this.#isClosing = true;
    this.#main?.port.giveUp();
    for (const server of this.#servers) server.close();
    for (const connection of this.#connections.values()) resetBoth(connection);
  }

  #listen({ host, port, also, waitsForPort = false }: Extract<RelayCommand, { type: 'listen' }>): void {
    const failed = (message: string): void => this.#emit({ type: 'failed', message });
    const listening = (event: Listening): void => {
      const isAgain = this.#port !== 0;
      this.#port = event.port;
      if (also === undefined || isAgain) return this.#emit(event);
      return listenAt(this.#serve(), { host: also, port: event.port }, () => this.#emit(event), failed);
    };
    const server = this.#serve();
    this.#main = { server, port: new WaitingPort(server, { host, port }, listening, failed) };
    this.#main.port.open(waitsForPort);
  }

  #listenAt(hosts: readonly string[]): void {
    if (this.#isClosing) return;
    for (const [host, { server }] of this.#further) {
      if (hosts.includes(host)) continue;
      this.#further.delete(host);
      this.#servers.delete(server.close());
    }
    const failures = hosts.map((host) => this.#further.get(host)?.failure ?? this.#listenFurther(host));
    void Promise.all(failures).then((all) => {
      const isCurrent = hosts.length === this.#further.size && hosts.every((host) => this.#further.has(host));
      const failure = all.find((each) => each !== null) ?? null;
      if (isCurrent && !this.#isClosing) this.#emit({ type: 'listeningAt', hosts, failure });
    });
  }

  /** Resolves with the reason if it fails. */
  #listenFurther(host: string): Promise<string | null> {
    const server = this.#serve(host);
    const failure = new Promise<string | null>((resolve) =>
      listenAt(server, { host, port: this.#port }, () => resolve(null), resolve),
    );
    this.#further.set(host, { server, failure });
    return failure;
  }

  #serve(host?: string): Server {
    // Half-open connections are allowed, because a client can end its side and still wait for the response.
    const server = createServer({ noDelay: true, allowHalfOpen: true, pauseOnConnect: true }, (client) =>
      this.#accept(client, host),
    );
    this.#servers.add(server);
    return server;
  }

  #drain(): void {
    this.#isClosing = true;
    this.#main?.port.giveUp();
    for (const connection of this.#connections.values())
      if (connection.phase === 'connected' || connection.phase === 'held') resetBoth(connection);
    let open = this.#servers.size;
    for (const server of this.#servers) {
      closeAfterAccepting(server, () => {
        open -= 1;
        this.#isDraining = open === 0;
        this.#tellIfDrained();
      });
    }
  }

  #accept(client: Socket, host: string | undefined): void {
    this.#lastConnection += 1;
    const connection = this.#lastConnection;
    const { remoteAddress = '' } = client;
    const pod = isClusterAddress(remoteAddress) ? remoteAddress : null;
    const entry: Connection = { client, pod, backend: '', server: null, phase: 'connecting' };
    this.#connections.set(connection, entry);
    client.on('error', () => resetBoth(entry));
    client.on('close', () => {
      this.#connections.delete(connection);
      this.#tellIfDrained();
      // After the connections are joined, the data that the client has sent is still forwarded to the backend.
      if (entry.phase === 'connecting' || entry.phase === 'connected') entry.server?.destroy();
    });
    const cutOff = Object.keys(this.#actors).filter((backend) => isBroken(this.#linkOf(pod, backend)));
    this.#emit({
      type: 'accepted',
      connection,
      ...(host !== undefined && { host }),
      ...(cutOff.length > 0 && { cutOff }),
    });
  }

  #join({ connection, backend, host, port }: Extract<RelayCommand, { type: 'join' }>): void {
    const entry = this.#connections.get(connection);
    if (entry === undefined) return;
    const server = connect({ host, port, noDelay: true, allowHalfOpen: true });
    entry.backend = backend;
    entry.server = server;
    server.on('error', () => resetBoth(entry));
    server.on('connect', () => {
      entry.phase = 'connected';
      this.#forwardOrHold(entry);
    });
  }
}

function resetBoth({ client, server }: Connection): void {
  reset(client);
  if (server !== null) reset(server);
}
