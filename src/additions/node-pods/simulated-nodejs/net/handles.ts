/** What the real `net.Socket` and `net.Server` of a simulated process have in place of their native handles. */
import { AsyncResource } from 'node:async_hooks';
import type { OnReadOpts } from 'node:net';
import { concatBytes } from '../../../../base/bytes.ts';
import type { SocketEnds, SocketEvent } from '../../../../kubernetes/ports/simulated-pods.ts';
import { keepAlive } from '../../../../node/network/packet-times.ts';
import { type InternalSocket, ownerOf } from '../../../../platform/nodejs/internals.ts';
import { type ConnectRequest, errorNumber } from '../../../../platform/nodejs/sockets/socket-handles.ts';
import type { BindRequest } from '../../network/port-table.ts';
import { windowBytes } from '../../network/tcp-socket.ts';
import type { ProcessNetwork, Receiver } from './process-network.ts';

type Done = (error?: Error) => void;

const keepAliveDefaultMs = 7_200_000;
/** The buffer that libuv offers to each read. */
const readBytesMax = 65_536;
/** The flags of `uv_tcp_bind`. */
const bindFlags = { ipv6Only: 1, reusePort: 2 };

export abstract class Handle implements Receiver {
  protected readonly network: ProcessNetwork;
  protected readonly socket: number;
  /** The address that `bindTo` has taken. */
  protected bound: SocketEnds['local'] | undefined;
  readonly #context = new AsyncResource('SimulatedHandle');
  #release: (() => void) | undefined;
  #hasRef = true;

  constructor(network: ProcessNetwork, socket = network.nextSocket()) {
    this.network = network;
    this.socket = socket;
    network.receivers.set(socket, this);
  }

  protected abstract take(event: SocketEvent): void;

  /** Returns the name of the resource that keeps the event loop alive. As in libuv, an open handle alone does not. */
  protected abstract activeResource(): string | null;

  /** Must be called whenever the result of `activeResource` may have changed. */
  protected updateHold(): void {
    const resource = this.isOpen ? this.activeResource() : null;
    if (resource !== null) this.#release ??= this.network.access.hold(resource);
    else {
      this.#release?.();
      this.#release = undefined;
    }
  }

  protected get isOpen(): boolean {
    return this.network.receivers.has(this.socket);
  }

  /** Returns 0 or the number of an error. A client of a test has no ports, so its choice has no effect. */
  protected bindTo(request: BindRequest): number {
    const port = this.network.access.ports?.bind(this.socket, request) ?? request.port;
    if (typeof port === 'string') return errorNumber(port);
    this.bound = { host: request.host, port };
    return 0;
  }

  receive(event: SocketEvent): void {
    this.#context.runInAsyncScope(this.take, this, event);
    this.updateHold();
  }

  ref(): void {
    this.#hasRef = true;
    this.updateHold();
  }

  unref(): void {
    this.#hasRef = false;
    this.updateHold();
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  getAsyncId(): number {
    return this.#context.asyncId();
  }

  close(done = (): void => {}): void {
    setImmediate(done);
    this.network.receivers.delete(this.socket);
    this.network.access.ports?.unbind(this.socket);
    this.updateHold();
  }
}

export class ListenHandle extends Handle {
  /** Node.js sets this. */
  onconnection: (status: number, handle: StreamHandle) => void = () => {};
  readonly #request: BindRequest;

  constructor(network: ProcessNetwork, host: string, port: number, flags = 0) {
    super(network);
    const isIpv6Only = (flags & bindFlags.ipv6Only) !== 0;
    this.#request = { protocol: 'tcp', host, port, isIpv6Only, isShared: (flags & bindFlags.reusePort) !== 0 };
  }

  listen(): number {
    const error = this.bound === undefined ? this.bindTo(this.#request) : 0;
    this.updateHold();
    return error;
  }

  getsockname(out: object): number {
    return describe(out, this.bound);
  }

  protected activeResource(): string | null {
    return this.hasRef() ? 'TCPServerWrap' : null;
  }

  protected take(event: SocketEvent): void {
    if (event.type !== 'accepted') return;
    const handle = new StreamHandle(this.network, event.accepted);
    this.onconnection(0, Object.assign(handle, { ends: event.ends, alpn: event.alpn }));
  }
}

export class StreamHandle extends Handle {
  /** Node.js sets this, and reads the two counts. */
  reading = false;
  bytesRead = 0;
  bytesWritten = 0;
  ends: SocketEnds | undefined;
  alpn: string | false = false;
  onreadOption: OnReadOpts | null = null;
  #connecting: ConnectRequest | undefined;
  /** What has arrived, and waits for the socket to read. */
  readonly #unread: SocketEvent[] = [];
  #unreportedBytes = 0;
  #unsent: { bytes: Uint8Array; readonly done: Done } | undefined;
  #roomBytes = windowBytes;
  #hasReadEnd = false;
  #isBroken = false;
  #idleMs = 0;

  connect(request: ConnectRequest, host: string, port: number): number {
    this.#connecting = request;
    this.updateHold();
    this.network.access.send({ type: 'connect', socket: this.socket, to: { host, port }, alpn: this.alpn });
    return 0;
  }

  bind(host: string, port = 0): number {
    return this.bindTo({ protocol: 'tcp', host, port, isOutgoing: true });
  }

  readonly connect6 = this.connect;
  readonly bind6 = this.bind;
  readonly setNoDelay = succeed;

  setKeepAlive(isOn: boolean, idleSeconds = 0, intervalSeconds = 0, probes = 0): number {
    this.#idleMs = isOn ? idleSeconds * 1_000 || this.#idleMs || keepAliveDefaultMs : 0;
    this.network.access.send({
      type: 'keepAlive',
      socket: this.socket,
      idleMs: this.#idleMs,
      intervalMs: intervalSeconds * 1_000 || keepAlive.intervalMs,
      probes: probes || keepAlive.probes,
    });
    return 0;
  }

  setUserTimeout(timeoutMs: number): void {
    this.network.access.send({ type: 'userTimeout', socket: this.socket, timeoutMs });
  }

  readStart(): number {
    if (this.#unread.length > 0) setImmediate(() => this.#read());
    this.updateHold();
    return 0;
  }

  readStop(): number {
    this.updateHold();
    return 0;
  }

  write(bytes: Uint8Array, done: Done): void {
    if (this.#isBroken) return done(systemError('write', 'EPIPE'));
    // The run is over. An error would make a client reconnect, to the real network.
    if (!this.isOpen) return done();
    this.bytesWritten += bytes.length;
    this.#unsent = { bytes, done };
    this.#flush();
    this.updateHold();
  }

  /** 1 tells Node.js that the call is complete. */
  shutdown(): number {
    this.network.access.send({ type: 'shutdown', socket: this.socket });
    return 1;
  }

  getsockname(out: object): number {
    return describe(out, this.ends?.local ?? this.bound);
  }

  getpeername(out: object): number {
    return describe(out, this.ends?.remote);
  }

  reset(done: () => void): number {
    this.network.access.send({ type: 'reset', socket: this.socket });
    this.close(done);
    return 0;
  }

  override close(done?: () => void): void {
    this.#hangUp();
    if (this.#unsent !== undefined) setImmediate(this.#unsent.done, systemError('write', 'ECANCELED'));
    this.#unsent = undefined;
    super.close(done);
  }

  abandon(): void {
    this.#hangUp();
  }

  protected activeResource(): string | null {
    const isReading = this.hasRef() && this.reading && !this.#hasReadEnd;
    return isReading || this.#connecting !== undefined || this.#unsent !== undefined ? 'TCPSocketWrap' : null;
  }

  protected take(event: SocketEvent): void {
    const request = this.#connecting;
    this.#connecting = undefined;
    if (event.type === 'connected') this.ends = event.ends;
    if (request !== undefined)
      return request.oncomplete(
        event.type === 'failed' ? errorNumber(event.code) : 0,
        this as never,
        request,
        true,
        true,
      );
    if (event.type === 'window') {
      this.#roomBytes += event.length;
      return this.#flush();
    }
    if (event.type === 'failed') this.#break(event.code);
    if (!this.#hasReadEnd) this.#unread.push(event);
    this.#read();
  }

  /** Unread bytes turn the end of a connection into a reset. */
  #hangUp(): void {
    const type = this.#unread.some((event) => event.type === 'data') ? 'reset' : 'close';
    this.network.access.send({ type, socket: this.socket });
  }

  #break(code: string): void {
    const unsent = this.#unsent;
    this.#isBroken = true;
    this.#unsent = undefined;
    unsent?.done(systemError('write', code));
  }

  #flush(): void {
    const unsent = this.#unsent;
    if (unsent === undefined) return;
    const bytes = unsent.bytes.subarray(0, this.#roomBytes);
    this.#roomBytes -= bytes.length;
    unsent.bytes = unsent.bytes.subarray(bytes.length);
    if (bytes.length > 0) this.network.access.send({ type: 'write', socket: this.socket, bytes });
    if (unsent.bytes.length > 0) return;
    this.#unsent = undefined;
    unsent.done();
  }

  #read(): void {
    const event = this.reading && this.isOpen && !this.#hasReadEnd ? this.#takeUnread() : undefined;
    if (event === undefined) return;
    const owner = ownerOf(this);
    owner._unrefTimer();
    this.readStart();
    if (event.type === 'failed') owner.destroy(systemError('read', event.code));
    else if (event.type === 'data' && this.onreadOption !== null) this.#fill(owner, event, this.onreadOption);
    else if (event.type === 'data') this.#push(owner, event.bytes);
    else {
      this.#hasReadEnd = true;
      owner.push(null);
      owner.read(0);
    }
    this.updateHold();
  }

  /** Returns the next event. Data that has waited is joined, up to the size of one read. */
  #takeUnread(): SocketEvent | undefined {
    const unread = this.#unread;
    const parts: Uint8Array[] = [];
    let room = readBytesMax;
    for (let [next] = unread; next?.type === 'data' && room > 0; [next] = unread) {
      parts.push(next.bytes.subarray(0, room));
      if (next.bytes.length > room) unread[0] = { ...next, bytes: next.bytes.subarray(room) };
      else unread.shift();
      room -= next.bytes.length;
    }
    const [first] = parts;
    if (first === undefined) return unread.shift();
    return { type: 'data', socket: this.socket, bytes: parts.length === 1 ? first : concatBytes(parts) };
  }

  #push(owner: InternalSocket, bytes: Uint8Array): void {
    this.#countRead(bytes.length);
    // The receiver may change its buffer, and a fork sends the bytes of a client again.
    if (!owner.push(Buffer.from(bytes))) this.reading = false;
  }

  /** Reads as much as fits into the buffer of the program. */
  #fill(owner: InternalSocket, event: SocketEvent & { type: 'data' }, { buffer, callback }: OnReadOpts): void {
    const into = typeof buffer === 'function' ? buffer() : buffer;
    if (into.length === 0) return void owner.destroy(systemError('read', 'ENOBUFS'));
    const bytes = event.bytes.subarray(0, into.length);
    if (bytes.length < event.bytes.length) {
      this.#unread.unshift({ ...event, bytes: event.bytes.subarray(bytes.length) });
      // Otherwise, the next read is already scheduled.
      if (this.#unread.length === 1) this.readStart();
    }
    into.set(bytes);
    this.#countRead(bytes.length);
    if (callback.call(owner, bytes.length, into) === false) this.reading = false;
  }

  #countRead(length: number): void {
    this.bytesRead += length;
    this.#unreportedBytes += length;
    if (this.#unreportedBytes >= windowBytes / 4) {
      this.network.access.send({ type: 'read', socket: this.socket, length: this.#unreportedBytes });
      this.#unreportedBytes = 0;
    }
  }
}

export function systemError(syscall: string, code: string): Error {
  return Object.assign(new Error(`${syscall} ${code}`), { errno: errorNumber(code), code, syscall });
}

function succeed(): number {
  return 0;
}

export function describe(out: object, end: SocketEnds['local'] | undefined): number {
  if (end === undefined) return errorNumber('ENOTCONN');
  Object.assign(out, { address: end.host, family: end.host.includes(':') ? 'IPv6' : 'IPv4', port: end.port });
  return 0;
}
