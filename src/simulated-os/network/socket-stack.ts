/** The sockets of one simulated process, as its kernel has them. They work while the process is paused. */

import type { RouteProtocol, SocketAddress } from '../../kubernetes/ports/routes.ts';
import type { SocketCommand, SocketEvent } from '../../kubernetes/ports/simulated-pods.ts';
import { nameServerEnd } from '../../runtime/ports/pod-faults.ts';
import type { Network, NetworkHost } from './network.ts';
import { TcpEnd } from './tcp-end.ts';

type Command<Type> = Extract<SocketCommand, { readonly type: Type }>;

export interface Binding {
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

const connectTimeoutMs = 127_000;
const loopback = /^(127\.|0\.0\.0\.0$|::1?$)/;

export class SocketStack {
  readonly host: NetworkHost;
  readonly #network: Network<Binding>;
  readonly #router: Router;
  readonly #emit: (event: SocketEvent) => void;
  readonly #connections = new Map<number, TcpEnd>();
  readonly #connecting = new Set<number>();
  readonly #bound = new Map<number, () => void>();
  #lastAccepted = 0;

  constructor(network: Network<Binding>, host: NetworkHost, router: Router, emit: (event: SocketEvent) => void) {
    this.#network = network;
    this.host = host;
    this.#router = router;
    this.#emit = emit;
  }

  /** Returns the port, or null if it is taken. 0 stands for a free one. */
  bind(socket: number, protocol: RouteProtocol, asked: number): number | null {
    const { address } = this.host;
    const port = asked || this.#network.ephemeralPort(address);
    const unbind = this.#network.bind(protocol, { host: address, port }, { stack: this, socket });
    if (unbind === null) return null;
    this.#bound.set(socket, unbind);
    return port;
  }

  unbind(socket: number): void {
    this.#bound.get(socket)?.();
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
        return connection?.close(command.type === 'reset');
      case 'keepAlive':
        return connection?.setKeepAlive(command.idleMs);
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

  #route(protocol: RouteProtocol, to: SocketAddress, found: Parameters<Router>[2]): void {
    const host = to.host.replace('::ffff:', '');
    const { address } = this.host;
    if (loopback.test(host) || host === address) found([{ host: address, port: to.port }]);
    else this.#router(protocol, { host, port: to.port }, found);
  }

  #connect(command: Command<'connect'>): void {
    const { socket, to } = command;
    this.#connecting.add(socket);
    this.#network.world.schedule(connectTimeoutMs, () => this.#fail(socket, 'ETIMEDOUT'));
    this.#route('tcp', to, (endpoints) => {
      // As on threads, a forbidden connection times out without the wait.
      if (endpoints === null) this.#fail(socket, 'ETIMEDOUT');
      else this.#attempt(command, endpoints);
    });
  }

  #attempt(command: Command<'connect'>, [to, ...others]: readonly SocketAddress[]): void {
    const { socket } = command;
    const network = this.#network;
    const server = to && network.hosts.get(to.host);
    if (to === undefined || server === undefined)
      return network.sendSegment(this.host, this.host, () =>
        this.#fail(socket, to === undefined ? 'ECONNREFUSED' : 'EHOSTUNREACH'),
      );
    const finish = (): void => {
      if (!this.#connecting.has(socket)) return;
      const listener = network.boundAt('tcp', to);
      if (listener !== undefined) return this.#establish(command, to, listener);
      if (others.length > 0) return this.#attempt(command, others);
      network.world.observe().ended(server, this.host, 'ECONNREFUSED');
      this.#fail(socket, 'ECONNREFUSED');
    };
    network.sendSegment(this.host, server, () => network.sendSegment(server, this.host, finish));
  }

  #establish({ socket, to: remote, alpn }: Command<'connect'>, to: SocketAddress, listener: Binding): void {
    const { stack: server } = listener;
    const { address } = this.host;
    const local = {
      host: loopback.test(remote.host) ? '127.0.0.1' : address,
      port: this.#network.ephemeralPort(address),
    };
    const observer = this.#network.world.observe();
    const open = (stack: SocketStack, number: number): TcpEnd => {
      const end = new TcpEnd(this.#network, stack.host, observer, (body) => stack.#emit({ socket: number, ...body }));
      stack.#connections.set(number, end);
      return end;
    };
    server.#lastAccepted -= 1;
    const accepted = server.#lastAccepted;
    this.#connecting.delete(socket);
    open(this, socket).join(open(server, accepted));
    server.#emit({ type: 'accepted', socket: listener.socket, accepted, ends: { local: to, remote: local }, alpn });
    this.#emit({ type: 'connected', socket, ends: { local, remote } });
  }

  #fail(socket: number, code: string): void {
    if (this.#connecting.delete(socket)) this.#emit({ type: 'failed', socket, code });
  }

  #query({ socket, question }: Command<'query'>): void {
    const network = this.#network;
    const server = { end: nameServerEnd };
    network.sendDatagram(this.host, server, () =>
      network.world.resolve(question, (answer) =>
        network.sendDatagram(server, this.host, () => this.#emit({ type: 'answer', socket, answer })),
      ),
    );
  }

  #sendDatagram({ fromPort, to: asked, bytes }: Command<'datagram'>): void {
    const network = this.#network;
    const from = { host: loopback.test(asked.host) ? '127.0.0.1' : this.host.address, port: fromPort };
    this.#route('udp', asked, (endpoints) => {
      const [to] = endpoints ?? [];
      const receiver = to && network.hosts.get(to.host);
      if (to === undefined || receiver === undefined) return;
      const { isLost, delayMs, arrived } = network.world.observe().wrote(this.host, receiver, bytes, false);
      const arrive = (): void => {
        const binding = network.boundAt('udp', to);
        if (binding === undefined) return;
        arrived?.();
        binding.stack.#emit({ type: 'datagram', socket: binding.socket, from, bytes });
      };
      if (!isLost) network.sendDatagram(this.host, receiver, arrive, delayMs);
    });
  }
}
