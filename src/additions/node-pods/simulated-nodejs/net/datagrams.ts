/** `node:dgram` of a pod in simulation: the real class on a simulated handle. There is no multicast or broadcast. */
import dgram from 'node:dgram';
import { channel } from 'node:diagnostics_channel';
import type { SocketAddress } from '../../../../kubernetes/ports/routes.ts';
import type { SocketEvent } from '../../../../kubernetes/ports/simulated-pods.ts';
import { setDatagramHandle } from '../../../../platform/nodejs/internals.ts';
import { unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import { errorNumber } from '../../../../platform/nodejs/sockets/socket-handles.ts';
import { notSimulated } from '../not-simulated.ts';
import { describe, Handle } from './handles.ts';
import type { ProcessNetwork } from './process-network.ts';

type Lookup = (host: string, family: number, done: (error: Error | null, address: string) => void) => void;

interface Options {
  readonly lookup?: Lookup;
  readonly signal?: AbortSignal;
}

const datagramBytesMax = 65_507;
/** The flags of `uv_udp_bind`. */
const bindFlags = { ipv6Only: 1, reuseAddress: 4, reusePort: 256 };

/** `ownLookup` returns the container's `dns.lookup`, which its code can replace. */
export function datagramModule(network: ProcessNetwork, ownLookup: () => unknown): object {
  const createSocket = (type: dgram.SocketOptions, listener?: () => void): dgram.Socket => {
    const { lookup = (...args) => (ownLookup() as Lookup)(...args), signal } = Object(type) as Options;
    // Node.js would close the socket at once, outside of the pod.
    const isAborted = signal?.aborted === true;
    const socket = unscoped(() => dgram.createSocket(isAborted ? { ...type, signal: undefined } : type, listener));
    setDatagramHandle(socket, new DatagramHandle(network, lookup));
    channel('udp.socket').publish({ socket });
    return isAborted ? socket.close() : socket;
  };
  return { createSocket, Socket: new Proxy(dgram.Socket, { construct: (_, args) => createSocket(args[0], args[1]) }) };
}

class DatagramHandle extends Handle {
  /** Node.js sets this. */
  onmessage: (...args: unknown[]) => void = () => {};
  readonly setTTL = (hops: number): number => (hops >= 1 && hops <= 255 ? 0 : errorNumber('EINVAL'));
  /** Each datagram leaves at once. */
  readonly getSendQueueSize = (): number => 0;
  readonly getSendQueueCount = (): number => 0;
  readonly bufferSize = (): number => 212_992;
  readonly setBroadcast = refuseGroups;
  readonly addMembership = refuseGroups;
  readonly setMulticastTTL = refuseGroups;
  readonly setMulticastLoopback = refuseGroups;
  readonly setMulticastInterface = refuseGroups;
  readonly #lookup: Lookup;
  #peer: SocketAddress | undefined;
  #isReceiving = false;

  constructor(network: ProcessNetwork, lookup: Lookup) {
    super(network);
    this.#lookup = lookup;
  }

  lookup(host: string | undefined, done: Parameters<Lookup>[2]): void {
    this.#lookup(host || '127.0.0.1', 4, done);
  }

  bind(host: string, port: number, flags = 0): number {
    const isIpv6Only = (flags & bindFlags.ipv6Only) !== 0;
    const isShared = (flags & (bindFlags.reuseAddress | bindFlags.reusePort)) !== 0;
    return this.bindTo({ protocol: 'udp', host, port: Number(port), isIpv6Only, isShared });
  }

  recvStart(): number {
    this.#isReceiving = true;
    this.updateHold();
    return 0;
  }

  recvStop(): number {
    this.#isReceiving = false;
    this.updateHold();
    return 0;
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
    const bytes = Buffer.concat(list.map((each) => new Uint8Array(each.buffer, each.byteOffset, each.byteLength)));
    if (bytes.length > datagramBytesMax) return errorNumber('EMSGSIZE');
    const to = this.#peer ?? { host, port };
    this.network.access.send({ type: 'datagram', socket: this.socket, fromPort: this.bound?.port ?? 0, to, bytes });
    return bytes.length + 1;
  }

  getsockname(out: object): number {
    return this.bound === undefined ? errorNumber('EBADF') : describe(out, this.bound);
  }

  getpeername(out: object): number {
    return describe(out, this.#peer);
  }

  protected activeResource(): string | null {
    return this.hasRef() && this.#isReceiving ? 'UDPWrap' : null;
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
