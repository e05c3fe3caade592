/**
 * Runs in the worker thread of a container. It lets the thread's UDP sockets exchange datagrams with pods on other
 * machines, through the relay of its node. The program sees the addresses of the pods, not those of the relay.
 */

import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import { readRelayedDatagram, relayHeader, relayHeaderBytes } from '../../../node/network/relayed-datagram.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import type { SendRequest, UdpHandle } from '../../../platform/nodejs/sockets/socket-handles.ts';
import type { ServiceRoutes } from '../container/service-routes.ts';

/** Changes the handles of all sockets. */
export function relayDatagrams(prototype: UdpHandle, routes: ServiceRoutes): void {
  const { connect, disconnect, getpeername, recvStart, send } = prototype;
  /** The pods to which sockets are connected. The system has connected these sockets to the relay. */
  const connected = new WeakMap<UdpHandle, SocketAddress>();
  replace(prototype, 'connect', function (this: UdpHandle, host, port): number {
    const relay = routes.relayFor(host);
    if (relay === null) return connect.call(this, host, port);
    const error = connect.call(this, relay.host, relay.port);
    if (error === 0) connected.set(this, { host, port });
    return error;
  });
  replace(prototype, 'disconnect', function (this: UdpHandle): number {
    connected.delete(this);
    return disconnect.call(this);
  });
  replace(prototype, 'getpeername', function (this: UdpHandle, end): number {
    const error = getpeername.call(this, end);
    const pod = connected.get(this);
    if (error === 0 && pod !== undefined) Object.assign(end, { address: pod.host, port: pod.port });
    return error;
  });
  replace(prototype, 'send', function (this: UdpHandle, request, list, count, ...rest): number {
    const [port, host, hasCallback] = rest;
    const isAddressed = typeof port === 'number' && typeof host === 'string';
    const pod = isAddressed ? { host, port } : connected.get(this);
    const relay = isAddressed ? routes.relayFor(host) : null;
    if (pod === undefined || (isAddressed && relay === null)) return send.call(this, request, list, count, ...rest);
    const relayed = [relayHeader(pod), ...list];
    const to = relay === null ? rest : [relay.port, relay.host, hasCallback];
    const result = send.call(this, withoutHeader(request, relayed), relayed, count + 1, ...to);
    return result > 0 ? result - relayHeaderBytes : result;
  });
  replace(prototype, 'recvStart', function (this: UdpHandle): number {
    const { onmessage } = this;
    this.onmessage = (bytes, handle, buffer, from): void => {
      const isRelayed = from !== undefined && routes.isRelay({ host: from.address, port: from.port });
      if (!isRelayed) return onmessage.call(this, bytes, handle, buffer, from);
      const datagram = readRelayedDatagram(buffer);
      if (datagram === null || !isExpected(datagram.pod, connected.get(this))) return undefined;
      const { host: address, port } = datagram.pod;
      return onmessage.call(this, datagram.bytes.length, handle, datagram.bytes, { ...from, address, port });
    };
    return recvStart.call(this);
  });
}

/** A connected socket receives datagrams only from the other side. */
function isExpected({ host, port }: SocketAddress, peer: SocketAddress | undefined): boolean {
  return peer === undefined || (peer.host === host && peer.port === port);
}

/** Makes a request report the bytes of the program alone. */
function withoutHeader(request: SendRequest, list: readonly Uint8Array[]): SendRequest {
  const { oncomplete } = request;
  request.list = list;
  if (oncomplete === undefined) return request;
  request.oncomplete = (status, bytes) => oncomplete.call(request, status, bytes - relayHeaderBytes);
  return request;
}
