/**
 * Types and helpers for libuv's TCP and UDP handles, the private objects behind the sockets of Node.js. Threemaster
 * patches their prototypes to translate pod addresses, and implements the same interfaces for simulated sockets.
 */

import type { Socket } from 'node:net';
import { getSystemErrorMap } from 'node:util';
import { must } from '../../../base/assert.ts';
import { type InternalSocket, requireInternals } from '../internals.ts';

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
  readonly bytesRead: number;
  readonly bytesWritten: number;
  reset(...args: unknown[]): unknown;
  setKeepAlive(isOn: boolean, idleSeconds: number, intervalSeconds?: number, probes?: number): number;
  /** Sets `TCP_USER_TIMEOUT`. Only the handles of a simulation can. */
  setUserTimeout?(timeoutMs: number): void;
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

/** When a connection gives up on its peer. See tcp(7). */
export interface TcpOptions {
  readonly idleSeconds: number;
  readonly intervalSeconds: number;
  readonly probes: number;
  /** 0 if there is none. */
  readonly userTimeoutMs: number;
}

/** Turns keep-alive on, with more options than `socket.setKeepAlive` has. */
export function setTcpOptions(socket: Socket, options: TcpOptions): void {
  const handle = (socket as InternalSocket)._handle as TcpHandle | null;
  handle?.setKeepAlive(true, options.idleSeconds, options.intervalSeconds, options.probes);
  handle?.setUserTimeout?.(options.userTimeoutMs);
}

export function tcpPrototype(): TcpHandle {
  return requireInternals('TCP handles') as TcpHandle;
}

export function udpPrototype(): UdpHandle {
  return requireInternals('UDP handles') as UdpHandle;
}

/** Returns the negative number that handles use for an error. Windows has other numbers than `os.constants`. */
export function errorNumber(code: string): number {
  errorNumbers ??= new Map(Array.from(getSystemErrorMap(), ([number, [name]]) => [name, number]));
  return must(errorNumbers.get(code), 'Node.js knows the error');
}

let errorNumbers: ReadonlyMap<string, number> | undefined;
