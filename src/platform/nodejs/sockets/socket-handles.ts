/** The objects with which Node.js passes the calls of sockets on to the operating system. */

import { createSocket } from 'node:dgram';
import { Socket } from 'node:net';
import { getSystemErrorMap } from 'node:util';
import { must } from '../../../base/assert.ts';

/**
 * The request object that Node.js passes to the operating system for a connection. `oncomplete` receives 0 or a
 * negative error number, and the handle.
 */
export interface ConnectRequest {
  oncomplete(status: number, handle: TcpHandle, request: ConnectRequest, ...ends: readonly boolean[]): void;
}

export interface SocketEnd {
  address: string;
  port: number;
}

/** The calls that streams and datagrams have in common. Numbers that they return are 0 or those of errors. */
export interface BoundHandle {
  bind(host: string, port: number, flags?: number): number;
  bind6(host: string, port: number, flags?: number): number;
  /** Writes the address of this side to `end`. */
  getsockname(end: Partial<SocketEnd>): number;
  /** Writes the address of the other side to `end`. */
  getpeername(end: Partial<SocketEnd>): number;
  close(...args: unknown[]): void;
}

export interface TcpHandle extends BoundHandle {
  connect(request: ConnectRequest, host: string, port: number): number;
  /** Does the same for an IPv6 address. */
  connect6(request: ConnectRequest, host: string, port: number): number;
}

export interface UdpHandle extends BoundHandle {
  /** Node.js sets this before it calls `recvStart`. `from` is absent for an error. */
  onmessage(bytes: number, handle: UdpHandle, buffer: Uint8Array, from?: SocketEnd): void;
  recvStart(): number;
  connect(host: string, port: number): number;
  connect6(host: string, port: number): number;
  disconnect(): number;
  /**
   * Returns the number of sent bytes plus one; 0 if `request` completes later; a negative error number. `rest` begins
   * with the port and the host, unless the socket is connected.
   */
  send(request: SendRequest, list: readonly Uint8Array[], count: number, ...rest: readonly unknown[]): number;
  send6: UdpHandle['send'];
}

export interface SendRequest {
  /** The buffers that must not be released before the operation is complete. */
  list?: readonly Uint8Array[];
  /** Absent if the program does not need the result. */
  oncomplete?(status: number, bytes: number): void;
}

/**
 * Returns the prototype of all TCP handles. Returns null if this version of Node.js has it elsewhere. Then connections
 * use the listeners of the machine's proxy.
 */
export function tcpPrototype(): TcpHandle | null {
  const socket = new Socket();
  socket.on('error', () => {});
  // The socket is destroyed before it connects.
  socket.connect(1, '127.0.0.1');
  const { _handle: handle } = socket as { readonly _handle?: TcpHandle };
  socket.destroy();
  return prototypeOf(handle);
}

/** Returns the prototype of the handles of all IPv4 sockets for datagrams; null as above. */
export function udpPrototype(): UdpHandle | null {
  const socket = createSocket('udp4');
  const state = Object.getOwnPropertySymbols(socket).find(({ description }) => description === 'state symbol');
  const handle =
    state === undefined ? undefined : (Reflect.get(socket, state) as { readonly handle?: UdpHandle }).handle;
  socket.close();
  return prototypeOf(handle);
}

/** Returns the negative number that handles use for an error. Windows has other numbers than `os.constants`. */
export function errorNumber(code: string): number {
  errorNumbers ??= new Map(Array.from(getSystemErrorMap(), ([number, [name]]) => [name, number]));
  return must(errorNumbers.get(code), 'Node.js knows the error');
}

let errorNumbers: ReadonlyMap<string, number> | undefined;

function prototypeOf<Handle extends object>(handle: Handle | null | undefined): Handle | null {
  const prototype = handle === null || handle === undefined ? null : (Object.getPrototypeOf(handle) as Handle);
  return prototype !== null && 'connect' in prototype ? prototype : null;
}
