/**
 * Makes HTTP/2 servers safe in worker threads that can be killed at any time. Node.js aborts the whole process if a
 * thread ends between a request's HEADERS and DATA frames that arrived in one read. So sessions do not read their
 * sockets natively, but get the data from JavaScript, split between those frames. This costs about 10 µs for each
 * request.
 */
import http2, { type Http2SecureServer, type Http2Server, type Http2Session } from 'node:http2';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { must } from '../../../base/assert.ts';
import { publishPatches, replace } from '../patch.ts';
import { readByStream } from './http1-servers.ts';
import { Http2Cutter } from './http2-cutter.ts';

type Server = Http2Server | Http2SecureServer;
type Listener = (...args: unknown[]) => void;

/**
 * Protects the sessions of a server against the end of its thread. Must be called before the server gets connections.
 */
export function readInPieces<S extends Server>(server: S, describe = describeAs): S {
  const event = 'setSecureContext' in server ? 'secureConnection' : 'connection';
  // The listener of Node.js that creates a session for a connection.
  const accept = must(server.listeners(event)[0], 'a server of HTTP/2 takes connections') as Listener;
  server.removeListener(event, accept);
  server.prependListener(event as 'connection', (socket: Socket) => {
    const { alpnProtocol } = socket as TLSSocket;
    if (event === 'secureConnection' && alpnProtocol !== 'h2') {
      accept.call(server, socket);
      return readByStream(socket);
    }
    // Node.js does this for the sockets that it reads itself. Otherwise each small reply can take 40 ms.
    socket.setNoDelay(true);
    server.prependOnceListener('session', (session) => describe(session, socket));
    accept.call(server, new PieceSocket(socket, new Http2Cutter()));
  });
  return server;
}

/** Does the same for all servers that programs of this thread create. */
export function readAllInPieces(): void {
  for (const name of ['createServer', 'createSecureServer'] as const) {
    const create = http2[name] as (...args: unknown[]) => Server;
    replace(http2, name, ((...args: unknown[]) => readInPieces(create(...args), describeAsTls)) as never);
  }
  publishPatches();
}

/** A socket without a native handle, as the HTTP/2 module accepts it. It has the data of the real socket, in pieces. */
class PieceSocket {
  readonly #socket: Socket;
  readonly #cutter: Http2Cutter;

  constructor(socket: Socket, cutter: Http2Cutter) {
    this.#cutter = cutter;
    this.#socket = socket;
  }

  get readable(): boolean {
    return this.#socket.readable;
  }

  get writable(): boolean {
    return this.#socket.writable;
  }

  get destroyed(): boolean {
    return this.#socket.destroyed;
  }

  on(event: string, listener: Listener): this {
    if (event === 'data') this.#socket.on('data', (chunk: Buffer) => this.#cutter.cut(chunk, listener));
    else this.#socket.on(event, listener);
    return this;
  }

  once(event: string, listener: Listener): this {
    this.#socket.once(event, listener);
    return this;
  }

  pause(): void {
    this.#socket.pause();
  }

  resume(): void {
    this.#socket.resume();
  }

  cork(): void {
    this.#socket.cork();
  }

  uncork(): void {
    this.#socket.uncork();
  }

  write(bytes: Uint8Array, done: (error?: Error | null) => void): boolean {
    return this.#socket.write(bytes, done);
  }

  end(done: () => void): void {
    this.#socket.end(done);
  }

  destroy(error?: Error): void {
    this.#socket.destroy(error);
  }
}

/** Properties of `request.socket` that programs use. */
const facts = [
  'alpnProtocol',
  'authorizationError',
  'authorized',
  'encrypted',
  'getCipher',
  'getPeerX509Certificate',
  'getProtocol',
  'localAddress',
  'localPort',
  'remoteAddress',
  'remoteFamily',
  'remotePort',
  'servername',
] as const;

/** The prototype of session sockets with TLS in `describeAsTls`. */
let tlsPrototype: object | undefined;

/** Copies the properties of the real socket to the socket of a session. */
function describeAs(session: Http2Session, socket: Socket): void {
  // `session.socket` is a proxy that binds all functions to its target. So `valueOf` returns the target.
  const seen = session.socket.valueOf();
  for (const name of facts) {
    const get = (): unknown => {
      const fact: unknown = Reflect.get(socket, name);
      return typeof fact === 'function' ? fact.bind(socket) : fact;
    };
    Object.defineProperty(seen, name, { get, configurable: true });
  }
  if (!(socket instanceof TLSSocket)) return;
  // The peer certificate is cached, because reading it takes as long as responding to a small request.
  const certificates = new Map<boolean, unknown>();
  const getPeerCertificate = (isDetailed = false): unknown => {
    if (!certificates.has(isDetailed)) certificates.set(isDetailed, socket.getPeerCertificate(isDetailed));
    return certificates.get(isDetailed);
  };
  Object.defineProperty(seen, 'getPeerCertificate', { value: getPeerCertificate, configurable: true });
}

/** Like `describeAs`, for programs that test for `instanceof TLSSocket`. Another prototype makes the socket slower. */
function describeAsTls(session: Http2Session, socket: Socket): void {
  describeAs(session, socket);
  if (!(socket instanceof TLSSocket)) return;
  const seen = session.socket.valueOf();
  tlsPrototype ??= Object.create(
    TLSSocket.prototype,
    Object.getOwnPropertyDescriptors(Object.getPrototypeOf(seen) as object),
  ) as object;
  Object.setPrototypeOf(seen, tlsPrototype);
}
