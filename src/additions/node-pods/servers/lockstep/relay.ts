/**
 * Carries out the socket calls that a real server in lockstep (see lockstep-process.ts) forwards to this process, with
 * the `net` and `dns` of its container, which are simulated or real. In both modes, each connection to a server comes
 * in through `#listen`.
 */

import dns from 'node:dns';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { defaultServiceNetwork } from '../../../../base/service-network.ts';
import type { SocketAddress } from '../../../../kubernetes/ports/routes.ts';
import { makePrivate, peerOf } from '../../../../platform/nodejs/sockets/private-ports.ts';
import { setTcpOptions, type TcpOptions } from '../../../../platform/nodejs/sockets/socket-handles.ts';
import { ByteQueue } from './byte-queue.ts';
import { type Answer, type Call, done, errno, errorNumberOf, events, type Resource } from './calls.ts';
import type { Network, SocketHost } from './lockstep-process.ts';

export interface RelayOptions {
  /** That of the pod. */
  readonly address: string;
  /** Is called when a connection of another user is reset. Null in simulation, which has no other users. */
  readonly onStranger: (() => void) | null;
  /** Shows all clients outside of the pod at one address, because on threads theirs would pass for localhost. */
  readonly hidesClients?: boolean | undefined;
  /** Is called for each accepted connection. The result gets its input, and returns what the program may see. */
  readonly screen?: ((socket: Socket) => (bytes: Buffer) => Buffer) | undefined;
  /** Gets each connection before the program does, and passes it on, perhaps within TLS. */
  readonly upgrade?: ((socket: Socket, accept: (socket: Socket) => void) => void) | undefined;
}

const localhost = '127.0.0.1';
const anywhere = '0.0.0.0';
/** RFC 5737 reserves it for documentation. */
const elsewhere = '192.0.2.1';
const unreadBytesMax = 131_072;
const socketOptions = { noDelay: true, allowHalfOpen: true };
const shutdowns = { input: 0, output: 1 };
/** Those of Linux. */
const tcpDefaults: TcpOptions = { idleSeconds: 7_200, intervalSeconds: 75, probes: 9, userTimeoutMs: 0 };
/** By their numbers in netinet/tcp.h. The library gives SO_KEEPALIVE the number 0. */
const tcpOptionNames: Readonly<Record<number, keyof TcpOptions>> = {
  4: 'idleSeconds',
  5: 'intervalSeconds',
  6: 'probes',
  18: 'userTimeoutMs',
};

export function relayOf(options: RelayOptions): Network {
  return {
    socket: (host) => new RelayedSocket(options, host),
    resolve: (name) =>
      new Promise((answer) =>
        dns.lookup(name, { family: 4 }, (error, host) =>
          answer(error ? -errno[error.code === 'ENOTFOUND' ? 'ENOENT' : 'EAGAIN'] : numberOf({ host, port: 0 })),
        ),
      ),
  };
}

export class RelayedSocket implements Resource {
  /** Undefined until it is connected. */
  remote: SocketAddress | undefined;
  readonly #options: RelayOptions;
  readonly #host: SocketHost;
  readonly #unread = new ByteQueue();
  readonly #accepted: RelayedSocket[] = [];
  #local: SocketAddress = { host: anywhere, port: 0 };
  #listener: Server | undefined;
  #socket: Socket | undefined;
  #hasInputEnded = false;
  #isBroken = false;
  #isClosed = false;
  /** Until the program has seen it. */
  #error = 0;
  #tcp = tcpDefaults;
  #keepsAlive = false;

  constructor(options: RelayOptions, host: SocketHost) {
    this.#options = options;
    this.#host = host;
  }

  get #isOnThreads(): boolean {
    return this.#options.onStranger !== null;
  }

  events(): number {
    const { readable, writable, error, hangUp, inputEnded } = events;
    if (this.#isBroken) return readable | writable | error | hangUp | inputEnded;
    const isReadable = this.#accepted.length > 0 || this.#unread.length > 0;
    const isWritable = this.remote !== undefined && !this.#socket?.writableNeedDrain;
    return (
      (isReadable ? readable : 0) | (isWritable ? writable : 0) | (this.#hasInputEnded ? readable | inputEnded : 0)
    );
  }

  handle({ name, pid, b, bytes }: Call): Answer | Promise<Answer> {
    switch (name) {
      case 'read':
        return this.#read(b);
      case 'send':
        return done(this.#socket?.writable && this.#socket.write(bytes));
      case 'bind':
        return done((this.#local = addressOf(b)));
      case 'listen':
        return this.#listener === undefined ? this.#listen() : 0;
      case 'accept': {
        const accepted = this.#accepted.shift();
        return accepted === undefined ? -errno.EAGAIN : this.#host.add(accepted, pid);
      }
      case 'connect':
        return this.#connect(addressOf(b));
      case 'name': {
        const end = b ? this.remote : this.#local;
        return end === undefined ? -errno.ENOTCONN : numberOf(end);
      }
      case 'error':
        return this.#takeError();
      case 'option':
        return done(this.#setOption(b, bytes.length < 4 ? 0 : bytes.readInt32LE()));
      case 'shutdown':
        this.#hasInputEnded ||= b !== shutdowns.output;
        return done(b !== shutdowns.input && this.#socket?.end());
      default:
        return -errno.EINVAL;
    }
  }

  /** As in Linux, unread bytes turn the close into a reset. */
  close(): void {
    const socket = this.#socket;
    this.#isClosed = true;
    this.#listener?.close();
    for (const accepted of this.#accepted.splice(0)) accepted.close();
    if (socket === undefined || socket.destroyed) return;
    if (this.remote === undefined) socket.destroy();
    else if (this.#unread.length > 0) reset(socket);
    else socket.destroySoon();
  }

  #listen(): Promise<Answer> {
    const { address, upgrade, onStranger, hidesClients } = this.#options;
    const { host, port } = this.#local;
    const accept = (socket: Socket): void => {
      if (this.#isClosed) return reset(socket);
      const accepted = new RelayedSocket(this.#options, this.#host);
      accepted.#attach(socket, this.#options.screen?.(socket));
      accepted.#establish(socket, hidesClients && host !== localhost);
      this.#accepted.push(accepted);
      this.#host.changed(this);
    };
    const listener = createServer(socketOptions, (socket) => {
      const peer = onStranger === null ? 'own' : peerOf(socket, address);
      if (peer === 'own') return upgrade ? upgrade(socket, accept) : accept(socket);
      reset(socket.on('error', () => {}));
      return peer === 'stranger' && onStranger?.();
    });
    if (onStranger !== null) makePrivate({ host: host === localhost || host === anywhere ? address : host, port });
    this.#listener = listener;
    return new Promise((resolve, reject) =>
      listener.on('error', reject).listen({ host, port }, () => {
        this.#local = { host, port: (listener.address() as { readonly port: number }).port };
        resolve(0);
      }),
    );
  }

  #connect({ host, port }: SocketAddress): Answer {
    if (this.#socket !== undefined) return -(this.#takeError() || errno[this.remote ? 'EISCONN' : 'EALREADY']);
    const { address } = this.#options;
    const isLocal = host === localhost || host === anywhere;
    // Linux has chosen the local address by now, and a program can announce it before the connection is made.
    this.#local = { host: isLocal ? localhost : address, port: 0 };
    // On threads, all pods share the machine's loopback device, and a peer sees this one only if it binds its address.
    const isWithinCluster = host.startsWith('127.') || host.startsWith(`${defaultServiceNetwork}.`);
    const source = this.#isOnThreads && !isLocal && isWithinCluster && { localAddress: address };
    const socket = connect({ host: isLocal ? localhost : host, port, ...source, ...socketOptions });
    this.#attach(socket.once('connect', () => this.#establish(socket)));
    return -errno.EINPROGRESS;
  }

  #attach(socket: Socket, screen?: (bytes: Buffer) => Buffer): void {
    this.#socket = socket;
    socket.on('end', () => (this.#hasInputEnded = true));
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) => {
      this.#error = code in errno ? errorNumberOf({ code }) : errno.ECONNRESET;
    });
    socket.on('close', () => (this.#isBroken = true));
    socket.on('data', (bytes: Buffer) => {
      if (this.#isClosed) return reset(socket);
      this.#unread.add(screen?.(bytes) ?? bytes);
      if (this.#unread.length >= unreadBytesMax) socket.pause();
    });
    for (const event of ['connect', 'drain', 'end', 'close', 'data']) socket.on(event, () => this.#host.changed(this));
  }

  #establish(socket: Socket, isHidden = false): void {
    const remote = ipv4Of(socket.remoteAddress);
    const shown = isHidden ? elsewhere : remote;
    this.#local = { host: ipv4Of(socket.localAddress), port: socket.localPort ?? 0 };
    // On threads, the clients in the pod come from its address.
    const isInPod = this.#isOnThreads && remote === this.#options.address;
    this.remote = { host: isInPod ? localhost : shown, port: socket.remotePort ?? 0 };
    this.#applyOptions();
  }

  #setOption(number: number, value: number): void {
    const name = tcpOptionNames[number];
    if (name !== undefined) this.#tcp = { ...this.#tcp, [name]: value };
    else if (number === 0) this.#keepsAlive = value !== 0;
    else return;
    this.#applyOptions();
  }

  #applyOptions(): void {
    if (this.#keepsAlive && this.remote !== undefined && this.#socket) setTcpOptions(this.#socket, this.#tcp);
  }

  #read(lengthMax: number): Answer {
    if (this.#unread.length === 0 && this.#isBroken) return 0 - this.#takeError();
    if (this.#unread.length === 0) return this.#hasInputEnded ? 0 : -errno.EAGAIN;
    const bytes = this.#unread.take(lengthMax);
    if (this.#unread.length < unreadBytesMax && this.#socket?.isPaused()) this.#socket.resume();
    return bytes;
  }

  #takeError(): number {
    const error = this.#error;
    this.#error = 0;
    return error;
  }
}

/** Node.js cannot reset a socket whose output it has shut down, or one with TLS. */
function reset(socket: Socket): void {
  if (socket.writableEnded || 'encrypted' in socket) socket.destroy();
  else socket.resetAndDestroy();
}

/** The library only knows IPv4, and the only other address of a pod is `::1`. */
function ipv4Of(address = ''): string {
  return /(?:\d+\.){3}\d+$/.exec(address)?.[0] ?? localhost;
}

/** Returns an end as the library has it. */
export function numberOf({ host, port }: SocketAddress): number {
  return host.split('.').reduce((total, part) => total * 256 + Number(part), 0) * 65_536 + port;
}

function addressOf(end: number): SocketAddress {
  return { host: [40, 32, 24, 16].map((shift) => Math.floor(end / 2 ** shift) % 256).join('.'), port: end % 65_536 };
}
