/**
 * The Listener port, with node:http2 and support for HTTP/1.1. kubectl uses HTTP/2, and other clients HTTP/1.1.
 */

import type { Server as HttpServer, IncomingMessage } from 'node:http';
import {
  createSecureServer,
  type Http2SecureServer,
  type Http2ServerRequest,
  type Http2ServerResponse,
  type OutgoingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import { unreachable } from '../../../base/assert.ts';
import { emptyBytes } from '../../../base/bytes.ts';
import { forwardTargetOf } from '../../../kubernetes/http/forwarding.ts';
import { bearerHeaders } from '../../../kubernetes/http/upgrade.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import type { HttpHeaders, HttpRequest, ListenerCommand, ListenerEvent } from '../../../runtime/ports/listener-port.ts';
import { closeAfterAccepting, listenAt, OpenSockets } from '../listening.ts';
import { organizationsOf } from '../organizations.ts';
import { ForwardedExchange } from './forwarded-exchange.ts';
import { ForwardedUpgrade } from './forwarded-upgrade.ts';
import { readInPieces } from './http2-servers.ts';
import { collectBody, headersOf } from './incoming-request.ts';
import { SilentServer } from './silent-server.ts';
import { UpgradedConnection } from './upgraded-connection.ts';

type Emit = (event: ListenerEvent) => void;

export function openHttpsListener(emit: Emit): Port<ListenerCommand> {
  const listener = new HttpsListener(emit);
  return {
    handle: (command) => listener.handle(command),
    close: () => listener.close(),
    noteFaults: ({ isPaused }) => listener.silence.set(isPaused),
  };
}

/**
 * The limit for responses that a client has not read yet. Node.js adds them up for each connection, and refuses new
 * requests above the limit. HTTP/2 clients send many lists and other requests over one connection.
 */
const sessionMemoryMb = 4_096;
/** The maximum size of a request's headers, as in Kubernetes. The URL of an exec contains the whole command. */
const headerBytesMax = 1024 * 1024;
/**
 * An idle connection with HTTP/1.1 is closed after this time, as in Kubernetes. A request that arrives just then is
 * reset, and with the five seconds of Node.js that happens to clients that only pause.
 */
const idleMs = 90_000;
/** The time for which a stopping server still serves everything. */
const lingerMs = 50;
/** HTTP/1.1 has no flow control, so TLS would encrypt a large answer in one turn. */
const pieceBytes = 1024 * 1024;

class HttpsListener {
  readonly silence = new SilentServer();
  readonly #emit: Emit;
  readonly #exchanges = new Map<number, Http2ServerResponse>();
  readonly #upgrades = new Map<number, UpgradedConnection>();
  readonly #forwards = new Map<number, ForwardedExchange | ForwardedUpgrade>();
  readonly #sessions = new Set<ServerHttp2Session>();
  #server: Http2SecureServer | undefined;
  #isDraining = false;
  #sockets: OpenSockets | undefined;
  #lastExchange = 0;
  #bodyBytesMax = 0;

  constructor(emit: Emit) {
    this.#emit = emit;
  }

  handle(command: ListenerCommand): void {
    switch (command.type) {
      case 'listen':
        return this.#listen(command);
      case 'respond':
        return this.#respond(command.exchange, command.status, command.headers, command.body);
      case 'begin':
        return this.#begin(command.exchange, command.status, command.headers);
      case 'write':
        return this.#write(command.exchange, command.bytes);
      case 'end':
        this.#upgrades.get(command.exchange)?.end();
        this.#forwards.get(command.exchange)?.port.conclude(command.failure ?? '');
        this.#exchanges.get(command.exchange)?.end();
        return;
      case 'switch':
        if (command.to === 'port') this.#forwards.get(command.exchange)?.forward(command);
        else {
          if (command.to === 'server') this.#forwards.get(command.exchange)?.pass(command.order);
          this.#upgrades.get(command.exchange)?.switch(command);
        }
        return;
      case 'receive':
        this.#upgrades.get(command.exchange)?.receive(command.messages);
        this.#forwards.get(command.exchange)?.port.allow(command.messages);
        return;
      case 'goaway':
        return this.#exchanges.get(command.exchange)?.stream?.session?.close();
      case 'unlisten':
        return this.close();
      case 'drain':
        // The balancer stops at the same time, and still sends connections that it has accepted.
        setTimeout(() => this.#drain(), lingerMs);
        return;
      default:
        return unreachable(command);
    }
  }

  close(): void {
    this.#server?.close();
    this.#sockets?.destroy();
  }

  #listen(command: Extract<ListenerCommand, { type: 'listen' }>): void {
    const { certificate, key, authority, bodyBytesMax } = command;
    this.#bodyBytesMax = bodyBytesMax;
    const server = readInPieces(
      createSecureServer({
        allowHTTP1: true,
        cert: certificate,
        key,
        ca: authority,
        requestCert: true,
        // Clients without a certificate use a token. The API server reports invalid certificates.
        rejectUnauthorized: false,
        maxSessionMemory: sessionMemoryMb,
      }),
    );
    // Node.js has no options for these if the server also supports HTTP/2.
    Object.assign(server, { maxHeaderSize: headerBytesMax, keepAliveTimeout: idleMs });
    this.#server = server;
    this.silence.attach(server);
    this.#sockets = new OpenSockets(server, () => this.#goOnDraining());
    server.on('sessionError', () => {});
    server.on('session', (session) => {
      this.#sessions.add(session);
      session.on('close', () => this.#sessions.delete(session));
      if (this.#isDraining) session.close();
    });
    server.on('request', (request, response) => this.#accept(request, response));
    server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      this.#upgrade(request, socket as Socket, head);
    });
    listenAt(server, command, this.#emit, (message) => this.#emit({ type: 'failed', message }));
  }

  /** Closes the server. New connections still get their first response, and are then asked to reconnect. */
  #drain(): void {
    closeAfterAccepting(this.#server, () => {
      this.#isDraining = true;
      for (const session of this.#sessions) session.close();
      this.#goOnDraining();
    });
  }

  #goOnDraining(): void {
    if (!this.#isDraining || this.#server === undefined) return;
    // A server with `allowHTTP1` has the method, but its type does not.
    (this.#server as unknown as HttpServer).closeIdleConnections();
    const upgraded = [...this.#forwards.values()].filter((forward) => forward instanceof ForwardedUpgrade);
    if ((this.#sockets?.size ?? 0) <= this.#upgrades.size + upgraded.length) this.#emit({ type: 'drained' });
  }

  #accept(request: Http2ServerRequest, response: Http2ServerResponse): void {
    this.#lastExchange += 1;
    const exchange = this.#lastExchange;
    response.on('error', () => {});
    request.on('error', () => {});
    if (forwardTargetOf(request.url) !== null) return this.#forward(exchange, request, response);
    this.#exchanges.set(exchange, response);
    response.on('close', () => {
      this.#exchanges.delete(exchange);
      this.#emit({ type: 'closed', exchange });
      this.#goOnDraining();
    });
    if (request.method === 'GET') {
      this.#hand(exchange, request, emptyBytes);
      return;
    }
    return collectBody(
      request,
      this.#bodyBytesMax,
      (body) => this.#hand(exchange, request, body),
      () => this.#emit({ type: 'tooLarge', exchange }),
    );
  }

  #forward(exchange: number, request: Http2ServerRequest, response: Http2ServerResponse): void {
    this.#forwards.set(exchange, new ForwardedExchange(exchange, request, response, this.#emit));
    response.on('close', () => {
      this.#forwards.delete(exchange);
      this.#goOnDraining();
    });
    this.#emit({ type: 'forward', exchange, request: this.#read(request, emptyBytes) });
  }

  #upgrade(request: IncomingMessage, socket: Socket, head: Buffer): void {
    this.#lastExchange += 1;
    const exchange = this.#lastExchange;
    // Before anything else reads the headers, so that the token is not passed on to another server.
    Object.assign(request.headers, bearerHeaders(request.headers['sec-websocket-protocol']));
    if (forwardTargetOf(request.url ?? '') !== null) {
      this.#forwards.set(exchange, new ForwardedUpgrade(exchange, request, socket, head, this.#emit));
      socket.on('error', () => {});
      socket.on('close', () => this.#forwards.delete(exchange));
      this.#emit({ type: 'forward', exchange, request: this.#read(request, emptyBytes) });
      return;
    }
    this.#upgrades.set(exchange, new UpgradedConnection(exchange, request, socket, head, this.#emit));
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#upgrades.delete(exchange);
      this.#emit({ type: 'closed', exchange });
    });
    this.#emit({ type: 'upgrade', exchange, request: this.#read(request, emptyBytes) });
  }

  #hand(exchange: number, request: Http2ServerRequest, body: Uint8Array): void {
    this.#emit({ type: 'request', exchange, request: this.#read(request, body) });
  }

  #read(request: Http2ServerRequest | IncomingMessage, body: Uint8Array): HttpRequest {
    const headers = headersOf(request);
    const authority = request.headers[':authority'];
    if (typeof authority === 'string') headers['host'] ??= authority;
    const lists = listsOf(request);
    const { method = 'GET', url = '/' } = request;
    return { method, target: url, headers, body, ...(lists === undefined ? {} : { lists }), ...certificateOf(request) };
  }

  #respond(exchange: number, status: number, headers: HttpHeaders, body: Uint8Array): void {
    this.#upgrades.get(exchange)?.respond(status, headers, body);
    this.#forwards.get(exchange)?.respond(status, headers, body);
    const response = this.#exchanges.get(exchange);
    if (response === undefined || response.headersSent) return;
    const all = Object.assign({}, headers, { 'content-length': body.length }) as OutgoingHttpHeaders;
    if (response.stream !== undefined)
      return respondAtOnce(response.stream, Object.assign(all, { ':status': status }), body);
    // The sessions of HTTP/2 are closed instead.
    response.writeHead(status, this.#isDraining ? Object.assign(all, { connection: 'close' }) : all);
    endInPieces(response, body);
  }

  #begin(exchange: number, status: number, headers: HttpHeaders): void {
    const response = this.#exchanges.get(exchange);
    if (response === undefined || response.headersSent) return;
    response.writeHead(status, headers as never);
    // Watch clients wait for the headers before the first event.
    (response as { flushHeaders?: () => void }).flushHeaders?.();
  }

  #write(exchange: number, bytes: Uint8Array): void {
    this.#upgrades.get(exchange)?.write(bytes);
    this.#forwards.get(exchange)?.port.arrived(bytes);
    const response = this.#exchanges.get(exchange);
    if (response === undefined || response.destroyed) return;
    response.write(bytes, () => this.#emit({ type: 'written', exchange }));
  }
}

function endInPieces(response: Http2ServerResponse, body: Uint8Array): void {
  if (body.length <= pieceBytes) return void response.end(body);
  response.write(body.subarray(0, pieceBytes), (error) => {
    if (!(error instanceof Error)) setImmediate(endInPieces, response, body.subarray(pieceBytes));
  });
}

/** `response.end` would leave room for trailers, and end the stream with a second write that the client awaits. */
function respondAtOnce(stream: ServerHttp2Stream, headers: OutgoingHttpHeaders, body: Uint8Array): void {
  if (stream.closed || stream.destroyed) return;
  stream.respond(headers);
  // The response to HEAD, and one with the status 204 or 304, has ended with its headers.
  if (!stream.writableEnded) stream.end(body);
}

/**
 * Returns the values of impersonation headers as lists. They cannot be joined by commas, because the name of a group
 * can contain one.
 */
function listsOf({ headers, rawHeaders }: Http2ServerRequest | IncomingMessage): Record<string, string[]> | undefined {
  let lists: Record<string, string[]> | undefined;
  for (const name in headers) {
    if (!name.startsWith('impersonate-')) continue;
    lists ??= {};
    lists[name] = rawHeaders.filter((_, index) => index % 2 === 1 && rawHeaders[index - 1]?.toLowerCase() === name);
  }
  return lists;
}

type CertificateFacts = Pick<HttpRequest, 'certificate' | 'isCertificateFalse'>;

/** The decoded certificates by connection, because decoding takes longer than responding to a request. */
const certificates = new WeakMap<object, CertificateFacts>();

function certificateOf(request: Http2ServerRequest | IncomingMessage): CertificateFacts {
  // In HTTP/2, each request has its own socket object, so the session identifies the connection.
  const connection = ('stream' in request ? request.stream.session : undefined) ?? request.socket;
  const known = certificates.get(connection);
  if (known !== undefined) return known;
  const facts = readCertificate(request.socket as TLSSocket);
  certificates.set(connection, facts);
  return facts;
}

function readCertificate(socket: TLSSocket): CertificateFacts {
  const { subject } = socket.getPeerCertificate() as Partial<PeerCertificate>;
  if (subject === undefined) return { certificate: null };
  const [user] = [subject.CN ?? []].flat();
  if (socket.authorized !== true || user === undefined) return { certificate: null, isCertificateFalse: true };
  return { certificate: { user, groups: organizationsOf(subject) } };
}
