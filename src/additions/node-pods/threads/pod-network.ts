/**
 * Gives the thread of a container the addresses of its pod, as `pod-addresses.ts` decides. This is done where Node.js
 * passes an address to the operating system, so it holds for all variants of `listen`, `connect` and `send`, and for
 * names. This is not a security boundary: the processes that a module starts use the original calls.
 */
import { isIPv6, type Server } from 'node:net';
import { performance } from 'node:perf_hooks';
import { machineHost } from '../../../kubernetes/ports/pod-faults.ts';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import { type InternalServer, requireInternals } from '../../../platform/nodejs/internals.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import {
  type BoundHandle,
  errorNumber,
  type SocketEnd,
  type TcpHandle,
  tcpPrototype,
  type UdpHandle,
  udpPrototype,
} from '../../../platform/nodejs/sockets/socket-handles.ts';
import type { Listener, Protocol } from '../../../platform/system/port-table.ts';
import { DatagramPeers } from './datagram-peers.ts';
import type { PodAddresses } from './pod-addresses.ts';

/** UV_TCP_IPV6ONLY and UV_UDP_IPV6ONLY. A pod has only IPv4 addresses on the machine. */
const ipv6Only = 1;
const sixPrefix = '::ffff:';

/** From now on, redirects the listeners and connections of this thread to its pod's network. */
export function confineToPod(addresses: PodAddresses): void {
  confineStreams(addresses);
  confineDatagrams(addresses);
}

function confineStreams(addresses: PodAddresses): void {
  const prototype = tcpPrototype();
  const { bind, bind6, connect, connect6 } = prototype;
  const listeners = new Listeners('tcp', prototype, addresses);
  // A client binds its socket too, if it has a `localAddress`.
  let isListening = false;
  const servers = requireInternals('servers') as InternalServer;
  const { _listen2: listen } = servers;
  replace(servers, '_listen2', function (this: Server, ...args): void {
    isListening = true;
    try {
      listen.apply(this, args);
    } finally {
      isListening = false;
    }
  });
  for (const [name, own] of Object.entries({ bind, bind6 }) as ['bind', typeof bind][]) {
    replace(prototype, name, function (this: TcpHandle, host, port, flags = 0): number {
      const scope = isListening ? addresses.scopeOf(host) : null;
      if (scope === null) return own.call(this, host, port, flags);
      return listeners.bind(this, scope, port, (at) => bind.call(this, at.host, at.port, flags & ~ipv6Only));
    });
  }
  for (const name of ['connect', 'connect6'] as const) {
    replace(prototype, name, function (this: TcpHandle, request, host, port): number {
      const to = addresses.destinationOf('tcp', { host, port });
      if (to !== null) return (isIPv6(to.host) ? connect6 : connect).call(this, request, to.host, to.port);
      setImmediate(() => request.oncomplete(errorNumber('ECONNREFUSED'), this, request, false, false));
      return 0;
    });
  }
}

function confineDatagrams(addresses: PodAddresses): void {
  const prototype = udpPrototype();
  const listeners = new Listeners('udp', prototype, addresses);
  const peers = new DatagramPeers();
  const connectedTo = connectionsWithinPod(prototype);
  for (const six of ['', '6'] as const) {
    const {
      [`bind${six}` as const]: bind,
      [`connect${six}` as const]: connect,
      [`send${six}` as const]: send,
    } = prototype;
    const notation = (host: string): string => (six === '' || isIPv6(host) ? host : sixPrefix + host);
    // A client outside of the pod can have a loopback address of the machine, at which it must get its replies.
    const lead = (handle: UdpHandle, to: SocketAddress): SocketAddress | null =>
      peers.canReply(handle, to, performance.now()) ? to : addresses.destinationOf('udp', to);
    replace(prototype, `bind${six}`, function (this: UdpHandle, host, port, flags = 0): number {
      const scope = addresses.scopeOf(host);
      if (scope === null) return bind.call(this, host, port, flags);
      // A client stays at the wildcard, because a loopback address could only reach this machine.
      const isClient = port === 0 && /^[0.:]+$/.test(host);
      return listeners.bind(this, isClient ? 'loopback' : scope, port, (at) =>
        bind.call(this, isClient ? host : notation(at.host), at.port, flags & ~ipv6Only),
      );
    });
    replace(prototype, `connect${six}`, function (this: UdpHandle, host, port): number {
      const to = lead(this, { host, port });
      if (to?.host === host && to.port === port) return connect.call(this, host, port);
      connectedTo.set(this, { host, port });
      return 0;
    });
    replace(prototype, `send${six}`, function (this: UdpHandle, request, list, count, ...rest): number {
      const [port, host] = rest;
      const isAddressed = typeof port === 'number' && typeof host === 'string';
      const peer = isAddressed ? { host, port } : connectedTo.get(this);
      const to = peer && lead(this, peer);
      // A datagram that nobody takes counts as sent.
      if (to === null) return list.reduce((sum, { length }) => sum + length, 1);
      if (to === undefined) return send.call(this, request, list, count, ...rest);
      return send.call(this, request, list, count, to.port, notation(to.host), rest.at(-1));
    });
  }
  const { recvStart } = prototype;
  replace(prototype, 'recvStart', function (this: UdpHandle): number {
    const { onmessage } = this;
    this.onmessage = (bytes, handle, buffer, from): void => {
      if (from !== undefined && !listeners.showPort(from))
        peers.note(this, { host: from.address, port: from.port }, performance.now());
      onmessage.call(this, bytes, handle, buffer, from);
    };
    return recvStart.call(this);
  });
}

/**
 * Returns the peers of the sockets that are connected within the pod. The system does not know of these connections,
 * because the listener can start later, or again at another port of the machine.
 */
function connectionsWithinPod(prototype: UdpHandle): WeakMap<UdpHandle, SocketAddress> {
  const peers = new WeakMap<UdpHandle, SocketAddress>();
  const { disconnect, getpeername } = prototype;
  replace(prototype, 'disconnect', function (this: UdpHandle): number {
    return peers.delete(this) ? 0 : disconnect.call(this);
  });
  replace(prototype, 'getpeername', function (this: UdpHandle, end): number {
    const peer = peers.get(this);
    if (peer === undefined) return getpeername.call(this, end);
    Object.assign(end, { address: peer.host, family: isIPv6(peer.host) ? 'IPv6' : 'IPv4', port: peer.port });
    return 0;
  });
  return peers;
}

/** The listeners of one protocol in this thread. They show the ports that the program has asked for. */
class Listeners {
  readonly #protocol: Protocol;
  readonly #addresses: PodAddresses;
  readonly #removals = new WeakMap<BoundHandle, () => void>();

  constructor(protocol: Protocol, prototype: BoundHandle, addresses: PodAddresses) {
    this.#protocol = protocol;
    this.#addresses = addresses;
    const removals = this.#removals;
    const { close } = prototype;
    replace(prototype, 'close', function (this: BoundHandle, ...args): void {
      removals.get(this)?.();
      removals.delete(this);
      close.apply(this, args);
    });
    const show = (end: Partial<SocketEnd>): boolean => this.showPort(end);
    for (const name of ['getsockname', 'getpeername'] as const) {
      const get = prototype[name];
      replace(prototype, name, function (this: BoundHandle, end): number {
        const error = get.call(this, end);
        if (error === 0) show(end);
        return error;
      });
    }
  }

  /** Calls `bind` with an address of the machine, and records the listener. Returns 0 or the number of an error. */
  bind(handle: BoundHandle, scope: Listener['scope'], port: number, bind: (at: SocketAddress) => number): number {
    const addresses = this.#addresses;
    if (addresses.isTaken(this.#protocol, scope, port)) return errorNumber('EADDRINUSE');
    const end: Partial<SocketEnd> = {};
    const at = scope === 'loopback' ? { host: machineHost, port: 0 } : { host: addresses.own, port };
    // For TCP, libuv reports a port that is in use only at the next call.
    const error = bind(at) || handle.getsockname(end);
    if (error !== 0) return error;
    const { port: machinePort = 0 } = end;
    this.#removals.set(handle, addresses.add(this.#protocol, { scope, port: port || machinePort, machinePort }));
    return 0;
  }

  /** Replaces a port of the machine with the loopback port of the pod for which it stands. Returns whether it has. */
  showPort(end: Partial<SocketEnd>): boolean {
    const isLoopback = end.address === machineHost || end.address === sixPrefix + machineHost;
    const port = isLoopback ? this.#addresses.loopbackPortOf(this.#protocol, end.port ?? 0) : null;
    if (port !== null) end.port = port;
    return port !== null;
  }
}
