/**
 * Runs in the worker thread of a container. It drops and delays the thread's UDP datagrams according to the network
 * faults that were injected for its pod.
 */

import { inUsualNotation } from '../../../kubernetes/ports/connection-rules.ts';
import { healthyLink, isHealthy, type Link } from '../../../kubernetes/ports/pod-faults.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import type { SocketEnd, UdpHandle } from '../../../platform/nodejs/sockets/socket-handles.ts';
import type { ContainerFaults } from '../container/container-faults.ts';
import type { ServiceRoutes } from '../container/service-routes.ts';

/** Changes the handles of all sockets. */
export function disturbDatagrams(prototype: UdpHandle, routes: ServiceRoutes, faults: ContainerFaults): void {
  const linkTo = (address = ''): Link => {
    const host = inUsualNotation(address) ?? address;
    return routes.isPeer(host) ? faults.links.toAddress(host) : healthyLink;
  };
  for (const name of ['send', 'send6'] as const) {
    const send = prototype[name];
    replace(prototype, name, function (this: UdpHandle, request, list, count, ...rest): number {
      const [, host] = rest;
      const link = linkTo(typeof host === 'string' ? host : endOf(this, 'getpeername').address);
      if (isHealthy(link)) return send.call(this, request, list, count, ...rest);
      const delayMs = faults.datagramDelayMs(link.out);
      if (delayMs !== null) {
        // The program may use its buffers again at once, and needs no result.
        const copy = [Buffer.concat(list)];
        const late = Object.assign(new (request.constructor as new () => object)(), { list: copy });
        setTimeout(() => send.call(this, late, copy, 1, ...rest.slice(0, -1), false), delayMs).unref();
      }
      // The number of sent bytes plus one means that the operation is complete.
      return list.reduce((sum, { length }) => sum + length, 1);
    });
  }
  const { recvStart } = prototype;
  replace(prototype, 'recvStart', function (this: UdpHandle): number {
    const { onmessage } = this;
    this.onmessage = (bytes, handle, buffer, from): void => {
      const deliver = (): void => onmessage.call(this, bytes, handle, buffer, from);
      const link = linkTo(from?.address);
      if (isHealthy(link)) return deliver();
      // A sender has applied the faults already, unless it could not tell that this socket belongs to a pod.
      const isKnownToSender = routes.isOwn(endOf(this, 'getsockname').address ?? '');
      if (isKnownToSender) return link.back.drop === 1 ? undefined : deliver();
      const delayMs = faults.datagramDelayMs(link.back);
      const isOpen = (): boolean => endOf(this, 'getsockname').port !== undefined;
      if (delayMs !== null) setTimeout(() => isOpen() && deliver(), delayMs).unref();
      return undefined;
    };
    return recvStart.call(this);
  });
}

/** Returns an end of a socket. It is empty if there is none, or if the socket is closed. */
function endOf(handle: UdpHandle, call: 'getsockname' | 'getpeername'): Partial<SocketEnd> {
  const end: Partial<SocketEnd> = {};
  handle[call](end);
  return end;
}
