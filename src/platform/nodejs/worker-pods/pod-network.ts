/**
 * The network of a pod for the modules in a container's thread. A thread has no network namespace. So the calls of
 * Node.js are redirected to where they would lead in a namespace:
 *
 *   listen(8080), listen(8080, '0.0.0.0'), listen(8080, 'localhost')   at the pod's address alone
 *   connect(8080), connect(8080, 'localhost')                          to the pod's address
 *   connect(6443, '127.0.0.1')                                         to the machine, where the API servers listen,
 *                                                                      unless this program itself listens at that port
 *   send(message, 8080)                                                to the pod: 127.0.0.1, or ::1 with IPv6
 *
 * A UDP client that calls `bind()` without a port is not redirected. From a loopback address, it could only reach this
 * machine. Other addresses are not changed. This is not a security boundary: threads and processes that a module starts
 * use the original calls of Node.js.
 */
import { Socket as Datagrams } from 'node:dgram';
import { isIP, Server, Socket } from 'node:net';
import { type InternalServer, requireInternals } from '../internals.ts';
import { replace } from '../patch.ts';
import { type TcpHandle, tcpPrototype } from '../sockets/socket-handles.ts';

const anywhere: ReadonlySet<string> = new Set(['', '0.0.0.0', '::']);
const machine = '127.0.0.1';

/**
 * Redirects the listeners and connections of one container. `address` is the address of the pod, `hostname` its name.
 */
export class PodNetwork {
  readonly #address: string;
  readonly #hostname: string;
  /** The ports at which this thread listens, each with the number of its listeners. */
  readonly #ports = new Map<number, number>();

  constructor(address: string, hostname: string) {
    this.#address = address;
    this.#hostname = hostname;
  }

  /** Records that this program listens at a port. The returned function removes the record. */
  opened(port: number): () => void {
    this.#ports.set(port, (this.#ports.get(port) ?? 0) + 1);
    return () => {
      const left = (this.#ports.get(port) ?? 1) - 1;
      if (left === 0) this.#ports.delete(port);
      else this.#ports.set(port, left);
    };
  }

  /** Returns the host to listen at for the requested one. */
  listenHost(host: unknown): unknown {
    return this.#isPod(host) || host === machine ? this.#address : host;
  }

  /** Returns the host to connect to for the requested one. */
  connectHost(host: unknown, port: unknown): unknown {
    const isPod = this.#isPod(host) || (host === machine && this.#ports.has(Number(port)));
    return isPod ? this.#address : host;
  }

  /** Returns the arguments of net.Server.listen with the pod's address. Paths and handles are not changed. */
  listenArguments(args: readonly unknown[]): readonly unknown[] {
    const [first, second] = args;
    if (isOptions(first)) {
      if (!('port' in first) || first['fd'] !== undefined || (first['path'] && !isPortNumber(first['port'])))
        return args;
      const isAtPod = this.listenHost(first['host']) === this.#address;
      return [
        { ...first, ...this.#hostOption(first['host']), ...(isAtPod ? { ipv6Only: false } : {}) },
        ...args.slice(1),
      ];
    }
    const isPort = first === undefined || first === null || typeof first === 'function' || isPortNumber(first);
    if (!isPort) return args;
    const port = isPortNumber(first) ? first : 0;
    const backlog = args.slice(1, 3).find((each) => typeof each === 'number');
    const options = { port, ...this.#hostOption(second), ...(backlog === undefined ? {} : { backlog }) };
    const callback = args.at(-1);
    return typeof callback === 'function' ? [options, callback] : [options];
  }

  /**
   * Returns the arguments of net.Socket.connect. `connect` of Node.js passes a single array that begins with the
   * options. Node.js marks this array, so it must be changed in place.
   */
  connectArguments(args: readonly unknown[]): readonly unknown[] {
    const [first, second] = args;
    if (Array.isArray(first)) {
      first.splice(0, 1, ...this.connectArguments(first.slice(0, 1)));
      return args;
    }
    if (isOptions(first)) {
      if (first['path']) return args;
      return [{ ...first, host: this.connectHost(first['host'], first['port']) }, ...args.slice(1)];
    }
    if (!isPortNumber(first)) return args;
    const rest = args.slice(typeof second === 'string' ? 2 : 1);
    return [{ port: first, host: this.connectHost(second, first) }, ...rest];
  }

  /** Returns the arguments of dgram.Socket.connect. */
  datagramConnectArguments(args: readonly unknown[], type: unknown): readonly unknown[] {
    const [port, asked] = args;
    const host = typeof asked === 'string' ? asked : defaultHost(type);
    const callback = args.at(-1);
    const to = asDatagram(this.connectHost(host, port), this.#address, type);
    return [port, to, ...(typeof callback === 'function' ? [callback] : [])];
  }

  /** Returns the arguments of dgram.Socket.bind. An IPv6 socket gets the pod's address in IPv6 notation. */
  bindArguments(args: readonly unknown[], type: unknown): readonly unknown[] {
    const [first, second] = args;
    const asked = isOptions(first) ? first : { port: first, address: second };
    if (asked['fd'] !== undefined || Number(asked['port'] ?? 0) === 0 || !isPortNumber(asked['port'])) return args;
    const callback = args.at(-1);
    const options = { ...asked, address: asDatagram(this.listenHost(asked['address']), this.#address, type) };
    return typeof callback === 'function' ? [options, callback] : [options];
  }

  /**
   * Returns the arguments of dgram.Socket.send for a socket that is not connected: (message, [offset, length,] port,
   * [address,] [callback]).
   */
  sendArguments(args: readonly unknown[], type: unknown): readonly unknown[] {
    const hasOffset = typeof args[2] === 'number';
    const at = hasOffset ? 3 : 1;
    const port = args[at];
    if (!isPortNumber(port)) return args;
    const asked = typeof args[at + 1] === 'string' ? args[at + 1] : defaultHost(type);
    const host = asDatagram(this.connectHost(asked, port), this.#address, type);
    const callback = args.at(-1);
    return [...args.slice(0, at + 1), host, ...(typeof callback === 'function' ? [callback] : [])];
  }

  /** Without a host, Node.js binds before `listen` returns. `confineStreams` then fills it in. */
  #hostOption(host: unknown): { readonly host?: unknown } {
    return typeof host === 'string' && host !== '' ? { host: this.listenHost(host) } : {};
  }

  #isPod(host: unknown): boolean {
    if (typeof host !== 'string') return true;
    return anywhere.has(host) || host === 'localhost' || host === '::1' || host === this.#hostname;
  }
}

/** From now on, redirects the listeners and connections of this thread to its pod's network. */
export function confineToPod(address: string, hostname: string): void {
  confineStreams(new PodNetwork(address, hostname));
  confineDatagrams(new PodNetwork(address, hostname));
}

function confineStreams(network: PodNetwork): void {
  const { listen } = Server.prototype;
  function notePort(this: Server): void {
    const bound = this.address();
    if (typeof bound === 'object' && bound !== null) this.once('close', network.opened(bound.port));
  }
  replace(Server.prototype, 'listen', function (this: Server, ...args: unknown[]): Server {
    onceListening(this, notePort);
    return Reflect.apply(listen, this, network.listenArguments(args)) as Server;
  } as typeof listen);
  const servers = requireInternals('servers') as InternalServer;
  const { _listen2: bind } = servers;
  replace(servers, '_listen2', function (this: Server, host, port, family, ...rest): void {
    // Paths, handles and descriptors have no family.
    if (host !== null || family !== 4) return bind.call(this, host, port, family, ...rest);
    const own = network.listenHost(host) as string;
    bind.call(this, own, port, isIP(own), ...rest);
  });
  const { connect } = Socket.prototype;
  replace(Socket.prototype, 'connect', function (this: Socket, ...args: unknown[]): Socket {
    if (hostIn(args) === 'localhost') process.nextTick(() => this.emit('lookup', null, machine, 4, 'localhost'));
    return Reflect.apply(connect, this, network.connectArguments(args)) as Socket;
  } as typeof connect);
  // A name can stand for 127.0.0.1, too, as with `hostAliases`.
  const handles = tcpPrototype();
  const { connect: open } = handles;
  replace(handles, 'connect', function (this: TcpHandle, request, host, port): number {
    return open.call(this, request, host === machine ? (network.connectHost(host, port) as string) : host, port);
  });
}

/** Returns the host among the arguments of net.Socket.connect. */
function hostIn([first, second]: readonly unknown[]): unknown {
  if (Array.isArray(first)) return hostIn(first);
  return isOptions(first) ? first['host'] : second;
}

/** Sockets have this property, but the types of Node.js do not. */
type Typed = Datagrams & { readonly type?: string };

function confineDatagrams(network: PodNetwork): void {
  const { bind, connect, send } = Datagrams.prototype;
  function notePort(this: Typed): void {
    const { address, port } = this.address();
    // Without a port, it has stayed at the address that it has asked for.
    if (address !== machine && address !== '0.0.0.0') this.once('close', network.opened(port));
  }
  replace(Datagrams.prototype, 'bind', function (this: Typed, ...args: unknown[]): Datagrams {
    onceListening(this, notePort);
    return Reflect.apply(bind, this, network.bindArguments(args, this.type)) as Datagrams;
  } as typeof bind);
  replace(Datagrams.prototype, 'connect', function (this: Typed, ...args: unknown[]): void {
    Reflect.apply(connect, this, network.datagramConnectArguments(args, this.type));
  } as typeof connect);
  replace(Datagrams.prototype, 'send', function (this: Typed, ...args: unknown[]): void {
    Reflect.apply(send, this, network.sendArguments(args, this.type));
  } as typeof send);
}

/** Calls `note` when the server listens. A server that fails to listen and tries again gets the listener only once. */
function onceListening(listener: Server | Datagrams, note: () => void): void {
  if (!listener.listeners('listening').includes(note)) listener.once('listening', note);
}

/** Returns the host for datagrams without one. An IPv6 socket cannot send to an IPv4 address. */
function defaultHost(type: unknown): string {
  return type === 'udp6' ? '::1' : machine;
}

function asDatagram(host: unknown, own: string, type: unknown): unknown {
  return type === 'udp6' && host === own && !own.includes(':') ? `::ffff:${own}` : host;
}

function isOptions(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isPortNumber(value: unknown): value is number | string {
  return typeof value === 'number' || (typeof value === 'string' && /^\d+$/.test(value));
}
