/**
 * Gives pods the ports that the machine cannot give them:
 *
 *   with one loopback address    each port of a pod is a free port at 127.0.0.1
 *   with the addresses of pods   a port that needs privileges, such as 80, is a free port at the pod's address
 *
 * The addresses are translated where Node.js passes them to the operating system, so all sockets of a thread use and
 * see those of pods. Only the threads of a cluster do this, not the thread of the user.
 */
import { threadId } from 'node:worker_threads';
import { isInDefaultPodNetwork } from '../../../base/pod-network.ts';
import type { PodPort, PortTable, Protocol } from '../../system/port-table.ts';
import { setImmediate } from '../../system/real-immediates.ts';
import { system } from '../../system/system.ts';
import { replace } from '../patch.ts';
import {
  type BoundHandle,
  errorNumber,
  type SocketEnd,
  type TcpHandle,
  tcpPrototype,
  type UdpHandle,
  udpPrototype,
} from './socket-handles.ts';

const loopback = '127.0.0.1';
/** An IPv4 address has this prefix in the notation of IPv6. */
const sixPrefix = '::ffff:';

let table: PortTable | null = null;
let parent = threadId;
/** The address of the pod whose program runs on this thread. */
let ownAddress: string | null = null;

/**
 * Makes the sockets of this thread use a table. A later call replaces it. `creator` is the id of the thread that has
 * started this one, if its end also ends this one.
 */
export function mapPodPorts(ports: PortTable, creator = threadId): void {
  const isFirst = table === null;
  table = ports;
  parent = creator;
  if (!isFirst) return;
  const streams = tcpPrototype();
  const datagrams = udpPrototype();
  mapOwnEnd('tcp', streams);
  mapOwnEnd('udp', datagrams);
  mapConnections(streams);
  mapDatagrams(datagrams);
}

/** Lets this thread listen at all ports of a pod's address, as root can in a container. */
export function allowPrivilegedPorts(address: string): void {
  ownAddress = address;
}

/** Returns the table of this thread, or null if it does not map ports. */
export function portTable(): PortTable | null {
  return table;
}

/** Returns whether this thread translates an address to 127.0.0.1. */
export function isMapped(host: string): boolean {
  return table !== null && !system.hasLoopbackNetwork && isInDefaultPodNetwork(withoutPrefix(host));
}

/** Returns where the operating system has a port, in the same notation. Returns null if no program has it. */
function onMachine(protocol: Protocol, host: string, port: number): PodPort | null {
  const found = table?.machinePortOf(protocol, { host: withoutPrefix(host), port }) ?? null;
  if (!isMapped(host)) return { host, port: found ?? port };
  return found === null ? null : { host: like(host, loopback), port: found };
}

/** Replaces an address of the machine with that of the pod for which it stands. */
export function showPod(protocol: Protocol, end: Partial<SocketEnd>): void {
  const { address = '', port = 0 } = end;
  const host = withoutPrefix(address);
  const isShared = host === loopback && !system.hasLoopbackNetwork;
  const pod = table?.podPortOf(protocol, port, isShared ? null : host);
  if (pod) Object.assign(end, { address: like(address, pod.host), port: pod.port });
}

function withoutPrefix(host: string): string {
  return host.replace(sixPrefix, '');
}

function like(notation: string, host: string): string {
  return notation.startsWith(sixPrefix) ? `${sixPrefix}${host}` : host;
}

function mapOwnEnd(protocol: Protocol, prototype: BoundHandle): void {
  const { close, getsockname } = prototype;
  const removals = new WeakMap<BoundHandle, () => void>();
  for (const name of ['bind', 'bind6'] as const) {
    const bind = prototype[name];
    replace(prototype, name, function (this: BoundHandle, host, port, flags): number {
      if (table === null) return bind.call(this, host, port, flags);
      if (!isMapped(host)) {
        const result = bind.call(this, host, port, flags);
        if (withoutPrefix(host) !== ownAddress || result !== errorNumber('EACCES')) return result;
      }
      const end: Partial<SocketEnd> = {};
      const error =
        bind.call(this, isMapped(host) ? like(host, loopback) : host, 0, flags) || getsockname.call(this, end);
      if (error !== 0) return error;
      const { port: machinePort = 0 } = end;
      const pod = { host: withoutPrefix(host), port: port || machinePort };
      const added = table.add(protocol, pod, machinePort, { thread: threadId, parent });
      if (typeof added === 'string') return errorNumber(added);
      removals.set(this, added);
      return 0;
    });
  }
  replace(prototype, 'close', function (this: BoundHandle, ...args): void {
    removals.get(this)?.();
    removals.delete(this);
    close.apply(this, args);
  });
  for (const name of ['getsockname', 'getpeername'] as const) {
    const get = prototype[name];
    replace(prototype, name, function (this: BoundHandle, end): number {
      const error = get.call(this, end);
      if (error === 0) showPod(protocol, end);
      return error;
    });
  }
}

function mapConnections(prototype: TcpHandle): void {
  for (const name of ['connect', 'connect6'] as const) {
    const connect = prototype[name];
    replace(prototype, name, function (this: TcpHandle, request, host, port): number {
      const to = onMachine('tcp', host, port);
      if (to !== null) return connect.call(this, request, to.host, to.port);
      setImmediate(() => request.oncomplete(errorNumber('ECONNREFUSED'), this, request, false, false));
      return 0;
    });
  }
}

function mapDatagrams(prototype: UdpHandle): void {
  for (const name of ['connect', 'connect6'] as const) {
    const connect = prototype[name];
    replace(prototype, name, function (this: UdpHandle, host, port): number {
      const to = onMachine('udp', host, port);
      return to === null ? errorNumber('ECONNREFUSED') : connect.call(this, to.host, to.port);
    });
  }
  for (const name of ['send', 'send6'] as const) {
    const send = prototype[name];
    replace(prototype, name, function (this: UdpHandle, request, list, count, ...rest): number {
      const [port, host, hasCallback] = rest;
      if (typeof port !== 'number' || typeof host !== 'string') return send.call(this, request, list, count, ...rest);
      const to = onMachine('udp', host, port);
      // A datagram that nobody takes counts as sent.
      if (to === null) return list.reduce((sum, { length }) => sum + length, 1);
      return send.call(this, request, list, count, to.port, to.host, hasCallback);
    });
  }
  const { recvStart } = prototype;
  replace(prototype, 'recvStart', function (this: UdpHandle): number {
    const { onmessage } = this;
    this.onmessage = (bytes, handle, buffer, from): void => {
      if (from !== undefined) showPod('udp', from);
      onmessage.call(this, bytes, handle, buffer, from);
    };
    return recvStart.call(this);
  });
}
