/**
 * The kernel's side of the sockets of one simulated process: it binds ports, opens TCP connections, and sends datagrams
 * and DNS queries on the simulated network (network.ts). As with a real kernel, the sockets keep working while the
 * process is paused.
 */

import { assert } from '../../../base/assert.ts';
import { nameServerEnd } from '../../../kubernetes/ports/pod-faults.ts';
import type { RouteProtocol, SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { SocketCommand, SocketEvent } from '../../../kubernetes/ports/simulated-pods.ts';
import { canonical, destinationOf, isIpv6, isLoopback, isWildcard, shownBy, sourceFor } from './ip-address.ts';
import type { Network, NetworkHost } from './network.ts';
import type { BindError, Binding, BindRequest, PortTable } from './port-table.ts';
import { sendSyn } from './tcp-handshake.ts';
import { type SocketOwner, TcpSocket } from './tcp-socket.ts';

type Command<Type> = Extract<SocketCommand, { readonly type: Type }>;

/** What a bound port leads to. */
export interface BoundSocket {
  readonly stack: SocketStack;
  readonly socket: number;
}

/**
 * Finds the endpoints that an address leads to, in the order in which to try them, or null if a NetworkPolicy forbids
 * them. It can call `found` later, if the routes of the node have yet to arrive.
 */
export type Router = (
  protocol: RouteProtocol,
  to: SocketAddress,
  found: (endpoints: readonly SocketAddress[] | null) => void,
) => void;

/** Finds out whether the NetworkPolicies let a host reach the name server. Like a router, it can reply later. */
export type LookupGuard = (found: (isPermitted: boolean) => void) => void;

/** A connection that is being opened. */
interface Connecting extends Command<'connect'> {
  readonly from: SocketAddress;
}

export class SocketStack {
  readonly host: NetworkHost;
  readonly #network: Network<BoundSocket>;
  readonly #router: Router;
  readonly #mayLookUp: LookupGuard;
  readonly #emit: (event: SocketEvent) => void;
  readonly #connections = new Map<number, TcpSocket>();
  readonly #connecting = new Set<number>();
  readonly #bound = new Map<number, Binding<BoundSocket>>();
  #lastAccepted = 0;

  constructor(
    network: Network<BoundSocket>,
    host: NetworkHost,
    router: Router,
    emit: (event: SocketEvent) => void,
    mayLookUp: LookupGuard = (found) => found(true),
  ) {
    this.#mayLookUp = mayLookUp;
    this.#network = network;
    this.host = host;
    this.#router = router;
    this.#emit = emit;
  }

  /** Returns the port, which is a free one if the request has 0. */
  bind(socket: number, request: BindRequest): number | BindError {
    assert(!this.#bound.has(socket), 'a socket is bound once', { socket });
    const binding = this.#ports.bind(request, { stack: this, socket });
    if (typeof binding === 'string') return binding;
    this.#bound.set(socket, binding);
    return binding.port;
  }

  unbind(socket: number): void {
    const binding = this.#bound.get(socket);
    if (binding !== undefined) this.#ports.unbind(binding);
    this.#bound.delete(socket);
  }

  handle(command: SocketCommand): void {
    const connection = this.#connections.get(command.socket);
    switch (command.type) {
      case 'connect':
        return this.#connect(command);
      case 'write':
        return connection?.write(command.bytes);
      case 'read':
        return connection?.read(command.length);
      case 'shutdown':
        return connection?.shutdown();
      case 'close':
      case 'reset':
        this.#connecting.delete(command.socket);
        this.#connections.delete(command.socket);
        return command.type === 'reset' ? connection?.reset() : connection?.close();
      case 'keepAlive':
        return connection?.setKeepAlive(command);
      case 'userTimeout':
        return connection?.setUserTimeout(command.timeoutMs);
      case 'query':
        return this.#query(command);
      case 'datagram':
        return this.#sendDatagram(command);
    }
  }

  /** Resets the connections that the process has not closed, because it has died before it could accept them. */
  close(): void {
    for (const socket of this.#bound.keys()) this.unbind(socket);
    for (const socket of [...this.#connecting, ...this.#connections.keys()]) this.handle({ type: 'reset', socket });
  }

  get #ports(): PortTable<BoundSocket> {
    return this.#network.portsAt(this.host.address);
  }

  #route(protocol: RouteProtocol, to: SocketAddress, found: Parameters<Router>[2]): void {
    if (isLoopback(to.host) || to.host === this.host.address) found([to]);
    else this.#router(protocol, to, found);
  }

  /** Returns the address from which a socket sends, or the error of connect(2) if it cannot. */
  #sourceOf(socket: number, destination: string): { readonly host: string } | { readonly code: string } {
    const bound = canonical(this.#bound.get(socket)?.host ?? '::');
    const host = isWildcard(bound) ? sourceFor(destination, this.host.address) : bound;
    if (isLoopback(destination)) return { host };
    if (isIpv6(destination)) return { code: 'ENETUNREACH' };
    return isLoopback(host) && destination !== this.host.address ? { code: 'EINVAL' } : { host };
  }

  #hostAt(address: string): NetworkHost | undefined {
    return isLoopback(address) || address === this.host.address ? this.host : this.#network.hosts.get(address);
  }

  #receiverOf(protocol: RouteProtocol, to: SocketAddress, fromPort: number): Binding<BoundSocket> | undefined {
    const ports = isLoopback(to.host) ? this.#ports : this.#network.portsAt(to.host);
    return ports.receiverOf(protocol, to, fromPort);
  }

  #connect(command: Command<'connect'>): void {
    const { socket } = command;
    const to = { host: destinationOf(command.to.host), port: command.to.port };
    const source = this.#sourceOf(socket, to.host);
    this.#connecting.add(socket);
    if ('code' in source) return this.#fail(socket, source.code);
    const from = { host: source.host, port: this.#bound.get(socket)?.port ?? this.#ports.ephemeralPort() };
    this.#route('tcp', to, (endpoints) => {
      // As on threads, a connection that a NetworkPolicy forbids fails with ETIMEDOUT at once, without the real wait.
      if (endpoints === null) this.#fail(socket, 'ETIMEDOUT');
      else this.#attempt({ ...command, from }, endpoints);
    });
  }

  #attempt(connecting: Connecting, [to, ...others]: readonly SocketAddress[]): void {
    const { socket, from } = connecting;
    const network = this.#network;
    // kube-proxy rejects a connection to a Service without endpoints.
    if (to === undefined) return network.sendSegment(this.host, this.host, () => this.#fail(socket, 'ECONNREFUSED'));
    const isCancelled = (): boolean => !this.#connecting.has(socket);
    const replied = (server: NetworkHost): void => {
      if (isCancelled()) return;
      const listener = this.#receiverOf('tcp', to, from.port);
      if (listener !== undefined) return this.#establish(connecting, to, listener);
      if (others.length > 0) return this.#attempt(connecting, others);
      network.world.observe().ended(server, this.host, 'ECONNREFUSED');
      this.#fail(socket, 'ECONNREFUSED');
    };
    const failed = (code: string): void => this.#fail(socket, code);
    sendSyn(network, { client: this.host, server: () => this.#hostAt(to.host), isCancelled, replied, failed });
  }

  #establish({ socket, from, to: asked, alpn }: Connecting, to: SocketAddress, listener: Binding<BoundSocket>): void {
    const { stack: server, socket: listening } = listener.owner;
    server.#lastAccepted -= 1;
    const accepted = server.#lastAccepted;
    const observer = this.#network.world.observe(from);
    const [own, other] = TcpSocket.pair(this.#network, observer, this.#ownerOf(socket), server.#ownerOf(accepted));
    this.#connecting.delete(socket);
    this.#connections.set(socket, own);
    server.#connections.set(accepted, other);
    const atServer = { local: seenFrom(listener.host, to), remote: seenFrom(listener.host, from) };
    const remote = { host: destinationOf(asked.host), port: asked.port };
    const atClient = { local: seenFrom(asked.host, from), remote: seenFrom(asked.host, remote) };
    server.#emit({ type: 'accepted', socket: listening, accepted, ends: atServer, alpn });
    this.#emit({ type: 'connected', socket, ends: atClient });
  }

  #ownerOf(socket: number): SocketOwner {
    return { host: this.host, emit: (body) => this.#emit({ socket, ...body }) };
  }

  #fail(socket: number, code: string): void {
    if (this.#connecting.delete(socket)) this.#emit({ type: 'failed', socket, code });
  }

  #query({ socket, question }: Command<'query'>): void {
    const network = this.#network;
    const server = { end: nameServerEnd };
    const reply = (event: SocketEvent): void => void network.sendDatagram(server, this.host, () => this.#emit(event));
    this.#mayLookUp((isPermitted) =>
      network.sendDatagram(this.host, server, () => {
        if (isPermitted) network.world.resolve(question, (answer) => reply({ type: 'answer', socket, answer }));
        else reply({ type: 'failed', socket, code: 'ETIMEDOUT' });
      }),
    );
  }

  #sendDatagram({ socket, fromPort, to: asked, bytes }: Command<'datagram'>): void {
    const network = this.#network;
    const destination = { host: destinationOf(asked.host), port: asked.port };
    const source = this.#sourceOf(socket, destination.host);
    if ('code' in source || this.host.down !== undefined) return;
    this.#route('udp', destination, (endpoints) => {
      const [to] = endpoints ?? [];
      const receiver = to && this.#hostAt(to.host);
      if (to === undefined || receiver === undefined) return;
      const { isLost, delayMs, arrived } = network.world.observe().wrote(this.host, receiver, bytes, false);
      const arrive = (): void => {
        const binding = this.#receiverOf('udp', to, fromPort);
        if (binding === undefined) return;
        const from = seenFrom(binding.host, { host: source.host, port: fromPort });
        arrived?.();
        binding.owner.stack.#emit({ type: 'datagram', socket: binding.owner.socket, from, bytes });
      };
      if (!isLost) network.sendDatagram(this.host, receiver, arrive, delayMs);
    });
  }
}

function seenFrom(own: string, { host, port }: SocketAddress): SocketAddress {
  return { host: shownBy(own, host), port };
}
