/**
 * Connects this thread to the endpoints of Services. This is done where Node.js passes an address to the
 * operating system: below all variants of `connect`, and after names are resolved. The kernel of a node does the same
 * in Kubernetes. So errors contain the address of the Service, and `remoteAddress` is that of the endpoint.
 *
 * With the shortcut `nextEndpoint`, a refused connection is tried at the next endpoint before the program gets an
 * error. All datagrams of one socket go to the same endpoint, as long as it exists.
 *
 * The node opens all TCP connections into the cluster, and this thread connects to the node. So faults can hold their
 * bytes, and they also lead to fake pods and to other machines. For datagrams, see `relayed-datagrams.ts` and
 * `faulty-datagrams.ts`.
 */

import { performance } from 'node:perf_hooks';
import { defaultServiceNetwork } from '../../../base/service-network.ts';
import { inUsualNotation } from '../../../kubernetes/ports/connection-rules.ts';
import type { Dial } from '../../../kubernetes/ports/container-thread.ts';
import type { Link, PodLinks } from '../../../kubernetes/ports/pod-faults.ts';
import { routeKey, type SocketAddress } from '../../../kubernetes/ports/routes.ts';
import { replace } from '../../../platform/nodejs/patch.ts';
import { isPrivatePort } from '../../../platform/nodejs/sockets/private-ports.ts';
import {
  type ConnectRequest,
  errorNumber,
  type SocketEnd,
  type TcpHandle,
  tcpPrototype,
  type UdpHandle,
  udpPrototype,
} from '../../../platform/nodejs/sockets/socket-handles.ts';
import type { ContainerFaults } from '../container/container-faults.ts';
import { connectTimeoutMs, type ServiceRoutes } from '../container/service-routes.ts';
import { DatagramPeers } from './datagram-peers.ts';
import { disturbDatagrams } from './faulty-datagrams.ts';
import { relayDatagrams } from './relayed-datagrams.ts';

const refused = errorNumber('ECONNREFUSED');
const timedOut = errorNumber('ETIMEDOUT');
const aborted = errorNumber('ECONNABORTED');
const canceled = errorNumber('ECANCELED');

/** Does the same as `TcpHandle.connect`, for one endpoint. */
type Connect = (this: TcpHandle, request: ConnectRequest, endpoint: SocketAddress) => number;

/** Takes effect for the whole thread, from now on. */
export function leadToServices(routes: ServiceRoutes, faults: ContainerFaults): void {
  leadStreams(routes, faults);
  leadDatagrams(routes, faults);
}

function leadStreams(routes: ServiceRoutes, faults: ContainerFaults): void {
  const prototype = tcpPrototype();
  const { connect: open, connect6: open6 } = prototype;
  // A connection that a NetworkPolicy forbids fails with a timeout, but at once, so that the program does not have to
  // wait.
  const refuse = (handle: TcpHandle, request: ConnectRequest): number => {
    setImmediate(() => request.oncomplete(timedOut, handle, request, false, false));
    return 0;
  };
  const throughNode = connectThroughNode(open, routes, faults);
  const connect: Connect = function (request, endpoint): number {
    const { host, port } = endpoint;
    if (!routes.permits('TCP', endpoint)) return refuse(this, request);
    // A real server knows the clients of its own pod by that address.
    if (routes.isOwn(host) && isPrivatePort(endpoint)) this.bind(host, 0);
    const isRelayed = routes.isPeer(host) || routes.isApi(endpoint) || routes.mayBeEtcd(host);
    return isRelayed ? throughNode.call(this, request, endpoint) : open.call(this, request, host, port);
  };
  replace(prototype, 'connect', function (this: TcpHandle, request, host, port): number {
    const key = routeKey({ protocol: 'tcp', host, port });
    const known = routes.choose(key);
    const others = isForServices(host) ? [] : [{ host, port }];
    if (known === null && others.length > 0) return connect.call(this, request, { host, port });
    const attempt = new Attempt(this, connect, request);
    const begin = (endpoints: readonly SocketAddress[] | null): void => attempt.next(endpoints ?? others);
    if (known !== undefined) begin(known);
    else routes.ask(key, begin);
    return 0;
  });
  // An address such as `::ffff:127.0.0.1` is one of IPv4, for which the same rules apply.
  replace(prototype, 'connect6', function (this: TcpHandle, request, host, port): number {
    const usual = inUsualNotation(host);
    if (usual !== null) return this.connect(request, usual, port);
    const isPermitted = host === '::1' || routes.permits('TCP', { host, port });
    return isPermitted ? open6.call(this, request, host, port) : refuse(this, request);
  });
}

/** Returns the function that waits until a handshake could cross the link to a peer, and lets the node connect. */
function connectThroughNode(open: TcpHandle['connect'], routes: ServiceRoutes, faults: ContainerFaults): Connect {
  return function (request, peer): number {
    const dial = dialOf(this, peer, routes);
    const linkOf = (links: PodLinks): Link => (dial.isApi ? links.toApi() : links.toPeer(peer));
    const cancels: (() => void)[] = [];
    const fail = (error: number): void => {
      Reflect.deleteProperty(this, 'close');
      for (const cancel of cancels) cancel();
      setImmediate(() => request.oncomplete(error, this, request, false, false));
    };
    const connect = (address: SocketAddress | null | undefined): void => {
      if (address === undefined) return fail(timedOut);
      if (address === null) return fail(refused);
      const first = open.call(this, request, address.host, address.port);
      const error = first === aborted ? open.call(this, renewed(request), address.host, address.port) : first;
      if (error !== 0) return fail(error);
      Reflect.deleteProperty(this, 'close');
      return showPeer(this, peer);
    };
    // A program that gives up must be able to end.
    this.close = (...args): void => {
      fail(canceled);
      this.close(...args);
    };
    const go = (isThrough: boolean): unknown => (isThrough ? cancels.push(routes.dial(dial, connect)) : fail(timedOut));
    cancels.push(faults.roundTrip({ linkOf, timeoutMs: connectTimeoutMs, go }));
    return 0;
  };
}

/** A connection comes from the address to which its socket is bound. The balancer needs that of the pod. */
function dialOf(handle: TcpHandle, peer: SocketAddress, routes: ServiceRoutes): Dial {
  const isApi = routes.isApi(peer);
  const bound: Partial<SocketEnd> = {};
  handle.getsockname(bound);
  const isFromPod = isApi ? peer.host.startsWith('127.') : routes.isOwn(bound.address ?? '');
  return isFromPod ? { peer, isApi, source: routes.address } : { peer, isApi };
}

/** Makes `peer` the remote end of a connection, instead of the node. */
function showPeer(handle: TcpHandle, { host: address, port }: SocketAddress): void {
  const { getpeername } = handle;
  handle.getpeername = (end) => {
    const error = getpeername.call(handle, end);
    if (error === 0) Object.assign(end, { address, port });
    return error;
  };
}

/** Returns a copy of a request. The system accepts each request object only once. */
function renewed(request: ConnectRequest): ConnectRequest {
  const { constructor, oncomplete } = request;
  return Object.assign(new (constructor as new () => ConnectRequest)(), { oncomplete });
}

/** One connection attempt of a program. */
class Attempt {
  readonly #handle: TcpHandle;
  readonly #connect: Connect;
  readonly #request: ConnectRequest;
  readonly #oncomplete: ConnectRequest['oncomplete'];
  #isFirst = true;

  constructor(handle: TcpHandle, connect: Connect, request: ConnectRequest) {
    this.#handle = handle;
    this.#connect = connect;
    this.#request = request;
    this.#oncomplete = request.oncomplete;
  }

  /** Tries the endpoints in order, beginning with `index`. `status` is the result of the previous one. */
  next(endpoints: readonly SocketAddress[], index = 0, status = refused): void {
    const endpoint = endpoints[index];
    if (endpoint === undefined) return this.#complete(status);
    const error = this.#start(endpoint, endpoints, index);
    // The system reports the previous refusal at the next call. The call after that connects.
    if (error === aborted && this.#start(endpoint, endpoints, index) === 0) return undefined;
    if (error !== 0) this.#complete(status);
    return undefined;
  }

  #start(endpoint: SocketAddress, endpoints: readonly SocketAddress[], index: number): number {
    const request = this.#isFirst ? this.#request : renewed(this.#request);
    this.#isFirst = false;
    request.oncomplete = (status, _handle, _request, ...ends) => {
      const isLast = status === 0 || status === canceled || index + 1 >= endpoints.length;
      if (isLast) this.#oncomplete.call(this.#request, status, this.#handle, this.#request, ...ends);
      else this.next(endpoints, index + 1, status);
    };
    return this.#connect.call(this.#handle, request, endpoint);
  }

  /** Reports the result asynchronously, as the operating system does. */
  #complete(status: number): void {
    setImmediate(() => this.#oncomplete.call(this.#request, status, this.#handle, this.#request, false, false));
  }
}

function leadDatagrams(routes: ServiceRoutes, faults: ContainerFaults): void {
  const prototype = udpPrototype();
  // What follows sees the addresses of pods, not that of the relay.
  relayDatagrams(prototype, routes);
  disturbDatagrams(prototype, routes, faults);
  const { connect, send, recvStart } = prototype;
  const peers = new DatagramPeers();
  replace(prototype, 'recvStart', function (this: UdpHandle): number {
    const { onmessage } = this;
    this.onmessage = (bytes, handle, buffer, from): void => {
      if (from !== undefined) peers.note(this, { host: from.address, port: from.port }, performance.now());
      onmessage.call(this, bytes, handle, buffer, from);
    };
    return recvStart.call(this);
  });
  const flows = new WeakMap<UdpHandle, Map<string, SocketAddress>>();
  /**
   * Returns the endpoint for the datagrams of this socket. Returns null if the Service does not accept connections from
   * this pod.
   */
  const lead = (handle: UdpHandle, host: string, port: number): SocketAddress | null => {
    const key = routeKey({ protocol: 'udp', host, port });
    const route = routes.get(key);
    if (route === undefined) return { host, port };
    if (!routes.admits(route)) return null;
    const known = flows.get(handle) ?? new Map<string, SocketAddress>();
    flows.set(handle, known);
    const last = known.get(key);
    const isThere =
      last !== undefined && route.endpoints.some((each) => each.host === last.host && each.port === last.port);
    const endpoint = isThere ? last : (routes.next(key) ?? { host, port });
    known.set(key, endpoint);
    return endpoint;
  };
  const isForbidden = (endpoint: SocketAddress): boolean =>
    !routes.permits('UDP', endpoint) || isForServices(endpoint.host);
  replace(prototype, 'connect', function (this: UdpHandle, host, port): number {
    const endpoint = lead(this, host, port);
    if (endpoint === null || isForbidden(endpoint)) return refused;
    return connect.call(this, endpoint.host, endpoint.port);
  });
  replace(prototype, 'send', function (this: UdpHandle, request, list, count, ...rest): number {
    const [port, host, hasCallback] = rest;
    // For a connected socket, the arguments contain no address.
    if (typeof port !== 'number' || typeof host !== 'string') return send.call(this, request, list, count, ...rest);
    const endpoint = lead(this, host, port);
    // A forbidden datagram is dropped without an error. The return value is the number of sent bytes plus one, which
    // means that the operation is complete.
    const isDropped =
      endpoint === null || (isForbidden(endpoint) && !peers.canReply(this, endpoint, performance.now()));
    if (isDropped) return bytesOf(list) + 1;
    return send.call(this, request, list, count, endpoint.port, endpoint.host, hasCallback);
  });
}

/**
 * Returns whether an address belongs to the network of Services. If no such Service exists, the connection must not
 * leave the machine.
 */
function isForServices(host: string): boolean {
  return host.startsWith(`${defaultServiceNetwork}.`);
}

function bytesOf(list: unknown): number {
  return (list as readonly Uint8Array[]).reduce((sum, { length }) => sum + length, 0);
}
