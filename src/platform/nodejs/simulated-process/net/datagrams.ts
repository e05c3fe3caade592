/** `node:dgram` of a simulated pod: the real class on a simulated handle. There is no multicast or broadcast. */
import dgram from 'node:dgram';
import dns from 'node:dns';
import type { SocketAddress } from '../../../../kubernetes/ports/routes.ts';
import type { SocketEvent } from '../../../../kubernetes/ports/simulated-pods.ts';
import { setDatagramHandle } from '../../internals.ts';
import { unscoped } from '../../scopes/scope.ts';
import { errorNumber } from '../../sockets/socket-handles.ts';
import { notSimulated } from '../not-simulated.ts';
import { describe, Handle, succeed } from './handles.ts';
import type { ProcessNetwork } from './process-network.ts';

type Lookup = (host: string, family: number, done: (error: Error | null, address: string) => void) => void;

const datagramBytesMax = 65_507;
/** The flags of `uv_udp_bind`. */
const bindFlags = { ipv6Only: 1, reuseAddress: 4, reusePort: 256 };

export function datagramModule(network: ProcessNetwork): object {
  const createSocket = (...args: Parameters<typeof dgram.createSocket>): dgram.Socket => {
    const socket = unscoped(() => dgram.createSocket(...args));
    setDatagramHandle(socket, new DatagramHandle(network, (args[0] as dgram.SocketOptions).lookup));
    return socket;
  };
  return { createSocket, Socket: new Proxy(dgram.Socket, { construct: (_, args) => createSocket(args[0], args[1]) }) };
}

class DatagramHandle extends Handle {
  /** Node.js sets this. */
  onmessage: (...args: unknown[]) => void = () => {};
  readonly recvStart = succeed;
  readonly recvStop = succeed;
  readonly setTTL = succeed;
  readonly bufferSize = (): number => 212_992;
  readonly setBroadcast = refuseGroups;
  readonly addMembership = refuseGroups;
  readonly #lookup: Lookup | undefined;
  #peer: SocketAddress | undefined;

  constructor(network: ProcessNetwork, lookup: dgram.SocketOptions['lookup']) {
    super(network);
    this.#lookup = lookup as Lookup | undefined;
  }

  lookup(host: string | undefined, done: Parameters<Lookup>[2]): void {
    (this.#lookup ?? dns.lookup)(host || '127.0.0.1', 4, done);
  }

  bind(host: string, port: number, flags = 0): number {
    const isIpv6Only = (flags & bindFlags.ipv6Only) !== 0;
    const isShared = (flags & (bindFlags.reuseAddress | bindFlags.reusePort)) !== 0;
    return this.bindTo({ protocol: 'udp', host, port: Number(port), isIpv6Only, isShared });
  }

  connect(host: string, port: number): number {
    this.#peer = { host, port };
    return 0;
  }

  disconnect(): number {
    this.#peer = undefined;
    return 0;
  }

  /** The number of sent bytes plus one tells Node.js that the call is complete. */
  send(_request: object, list: readonly Uint8Array[], _count: number, port: number, host: string): number {
    const bytes = Buffer.concat(list);
    if (bytes.length > datagramBytesMax) return errorNumber('EMSGSIZE');
    const to = this.#peer ?? { host, port };
    this.network.access.send({ type: 'datagram', socket: this.socket, fromPort: this.bound?.port ?? 0, to, bytes });
    return bytes.length + 1;
  }

  getsockname(out: object): number {
    return describe(out, this.bound);
  }

  getpeername(out: object): number {
    return describe(out, this.#peer);
  }

  protected take(event: SocketEvent): void {
    if (event.type !== 'datagram') return;
    const sender = {};
    describe(sender, event.from);
    this.onmessage(event.bytes.length, this, Buffer.from(event.bytes), sender);
  }
}

function refuseGroups(): never {
  throw notSimulated('multicast or broadcast', 'send to the addresses of a headless Service');
}
