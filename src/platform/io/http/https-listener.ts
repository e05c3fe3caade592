/**
 * Implements the Listener port with node:http2. It is the HTTPS server of a gateway, the actor that takes the requests
 * for one API server. kubectl uses HTTP/2, and other clients HTTP/1.1. An exchange is one request with its response.
 *
 * Besides listening at its own port, a gateway can borrow the cluster's public port from the load balancer, so that
 * clients reach it without a relay.
 */

import type { IncomingMessage } from 'node:http';
import type { Http2ServerRequest, Http2ServerResponse, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { Duplex, Writable } from 'node:stream';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import { must, unreachable } from '../../../base/assert.ts';
import { emptyBytes } from '../../../base/bytes.ts';
import { forwardTargetOf } from '../../../kubernetes/http/forwarding.ts';
import { parseTarget } from '../../../kubernetes/http/path.ts';
import { bearerHeaders } from '../../../kubernetes/http/upgrade.ts';
import type {
  HttpHeaders,
  HttpRequest,
  ListenerCommand,
  ListenerEvent,
} from '../../../kubernetes/ports/listener-port.ts';
import { smallReplyBytes } from '../../../runtime/actor/limits.ts';
import type { Port, PortFaults } from '../../../runtime/actor/port.ts';
import { organizationsOf } from '../crypto/organizations.ts';
import { listenAt } from '../sockets/listening.ts';
import type { PieceWriter } from '../sockets/piece-writer.ts';
import { ConnectionGates, connectionOf } from './connection-gates.ts';
import { ForwardedExchange } from './forwarded-exchange.ts';
import { ForwardedUpgrade } from './forwarded-upgrade.ts';
import { HttpsServer } from './https-server.ts';
import { collectBody, headersOf } from './incoming-request.ts';
import { writerOf } from './response-writer.ts';
import { UpgradedConnection } from './upgraded-connection.ts';

type Emit = (event: ListenerEvent) => void;
type Command<Type> = Extract<ListenerCommand, { type: Type }>;

/** The server at the cluster's public port, while this gateway has borrowed it from the load balancer. */
interface Borrowed extends Command<'borrow'> {
  readonly https: HttpsServer;
  isGivenBack: boolean;
}

export function openHttpsListener(emit: Emit): Port<ListenerCommand> {
  const listener = new HttpsListener(emit);
  return {
    handle: (command) => listener.handle(command),
    close: () => listener.close(),
    noteFaults: (faults) => listener.noteFaults(faults),
  };
}

/** The time for which a stopping server still serves everything. */
const lingerMs = 50;

class HttpsListener {
  readonly #emit: Emit;
  readonly #exchanges = new Map<number, Http2ServerResponse>();
  readonly #upgrades = new Map<number, UpgradedConnection>();
  readonly #forwards = new Map<number, ForwardedExchange | ForwardedUpgrade>();
  readonly #gates = new ConnectionGates();
  #settings: Command<'listen'> | undefined;
  #own: HttpsServer | undefined;
  #borrowed: Borrowed | undefined;
  #faults: PortFaults | undefined;
  #isDraining = false;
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
        return this.#end(command);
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
      case 'abort':
        this.#upgrades.get(command.exchange)?.abort();
        this.#exchanges.get(command.exchange)?.destroy(new Error('the client does not read its response'));
        return;
      case 'goaway':
        return this.#exchanges.get(command.exchange)?.stream?.session?.close();
      case 'borrow':
        return this.#borrow(command);
      case 'giveBack':
        return this.#giveBack();
      case 'dropBorrowed':
        return this.#borrowed?.https.close();
      case 'unlisten':
        return this.close();
      case 'drain':
        // The load balancer stops at the same time, but still forwards the connections that it has already accepted.
        setTimeout(() => this.#drain(), lingerMs);
        return;
      default:
        return unreachable(command);
    }
  }

  close(): void {
    for (const https of this.#servers()) https.close();
  }

  noteFaults(faults: PortFaults | undefined): void {
    this.#faults = faults;
    if (faults === undefined) return;
    this.#own?.silence.set(faults.isPaused);
    if (this.#borrowed === undefined) return;
    const { https, lender, backend } = this.#borrowed;
    const { isPaused, isCutFrom } = faults.of(lender);
    const isUnreachable = isPaused || backend.some(isCutFrom);
    https.silence.set(faults.isPaused || isUnreachable);
    https.silence.holdInput(isUnreachable);
  }

  #servers(): readonly HttpsServer[] {
    return [this.#own ?? [], this.#borrowed?.https ?? []].flat();
  }

  #serve(): HttpsServer {
    const https = new HttpsServer(must(this.#settings, '`listen` comes first'), () => this.#continueDraining());
    https.server.on('request', (request, response) => this.#accept(request, response));
    https.server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      this.#upgrade(request, socket as Socket, head);
    });
    return https;
  }

  #listen(command: Command<'listen'>): void {
    this.#settings = command;
    this.#bodyBytesMax = command.bodyBytesMax;
    this.#own = this.#serve();
    this.noteFaults(this.#faults);
    listenAt(this.#own.server, command, this.#emit, (message) => this.#emit({ type: 'failed', message }));
  }

  #borrow(command: Command<'borrow'>): void {
    const https = this.#serve();
    this.#borrowed = { https, isGivenBack: false, ...command };
    this.noteFaults(this.#faults);
    const tell = (isListening: boolean) => () => this.#emit({ type: 'borrowed', isListening });
    listenAt(https.server, command, tell(true), tell(false));
  }

  #giveBack(): void {
    const borrowed = this.#borrowed;
    if (borrowed === undefined) return this.#emit({ type: 'givenBack' });
    borrowed.https.retire(() => {
      borrowed.isGivenBack = true;
      this.#emit({ type: 'givenBack' });
      for (const [exchange, response] of this.#exchanges) this.#endWatchOnReturnedPort(exchange, response);
    });
  }

  /** Returns whether a response belongs to a connection to the borrowed port, and that port has been given back. */
  #isOnReturnedPort(response: Http2ServerResponse): boolean {
    return this.#borrowed?.isGivenBack === true && response.socket?.localPort === this.#borrowed.port;
  }

  /** Ends a watch on a port that was given back, so that its client reconnects through the load balancer. */
  #endWatchOnReturnedPort(exchange: number, response: Http2ServerResponse): void {
    if (!this.#isOnReturnedPort(response) || !response.headersSent || response.writableEnded) return;
    if (parseTarget(response.req.method, response.req.url).info.verb === 'watch')
      this.#writerOf(exchange, response).end();
  }

  /** Closes the servers. New connections still get their first response, and are then asked to reconnect. */
  #drain(): void {
    const servers = this.#servers();
    let open = servers.length;
    for (const https of servers) {
      https.retire(() => {
        open -= 1;
        this.#isDraining = open === 0;
        this.#continueDraining();
      });
    }
  }

  #continueDraining(): void {
    if (!this.#isDraining) return;
    const servers = this.#servers();
    for (const https of servers) https.closeIdleConnections();
    const connections = servers.reduce((sum, https) => sum + https.connections, 0);
    const upgraded = [...this.#forwards.values()].filter((forward) => forward instanceof ForwardedUpgrade);
    if (connections <= this.#upgrades.size + upgraded.length) this.#emit({ type: 'drained' });
  }

  #accept(request: Http2ServerRequest, response: Http2ServerResponse): void {
    this.#lastExchange += 1;
    const exchange = this.#lastExchange;
    response.on('error', () => {});
    request.on('error', () => {});
    if (forwardTargetOf(request.url) !== null) return this.#forward(exchange, request, response);
    this.#gates.enter(request, response, this.#bodyBytesMax, () => this.#start(exchange, request, response));
  }

  #start(exchange: number, request: Http2ServerRequest, response: Http2ServerResponse): void {
    this.#exchanges.set(exchange, response);
    response.on('close', () => {
      this.#exchanges.delete(exchange);
      this.#emit({ type: 'closed', exchange });
      this.#continueDraining();
    });
    if (request.method === 'GET') {
      this.#emitRequest(exchange, request, emptyBytes);
      return;
    }
    return collectBody(
      request,
      this.#bodyBytesMax,
      (body) => this.#emitRequest(exchange, request, body),
      () => this.#emit({ type: 'tooLarge', exchange }),
    );
  }

  #forward(exchange: number, request: Http2ServerRequest, response: Http2ServerResponse): void {
    this.#forwards.set(exchange, new ForwardedExchange(exchange, request, response, this.#emit));
    response.on('close', () => {
      this.#forwards.delete(exchange);
      this.#continueDraining();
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
    this.#emit({
      type: 'upgrade',
      exchange,
      connection: this.#gates.idOf(request),
      request: this.#read(request, emptyBytes),
    });
  }

  #emitRequest(exchange: number, request: Http2ServerRequest, body: Uint8Array): void {
    this.#emit({
      type: 'request',
      exchange,
      connection: this.#gates.idOf(request),
      request: this.#read(request, body),
    });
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
    const { stream } = response;
    if (stream === undefined) {
      // HTTP/1.1 asks the client to reconnect with `Connection: close`. HTTP/2 sessions get a GOAWAY instead.
      const isLast = this.#isDraining || this.#isOnReturnedPort(response);
      response.writeHead(status, isLast ? Object.assign(all, { connection: 'close' }) : all);
    } else if (!respondAtOnce(stream, Object.assign(all, { ':status': status }))) return;
    const target = stream ?? response;
    if (body.length <= smallReplyBytes) return void target.end(body);
    const writer = this.#writerOf(exchange, target);
    writer.write(body);
    writer.end();
  }

  #writerOf(exchange: number, target: Writable): PieceWriter {
    return writerOf(target, exchange, this.#emit);
  }

  #begin(exchange: number, status: number, headers: HttpHeaders): void {
    const response = this.#exchanges.get(exchange);
    if (response === undefined || response.headersSent) return;
    const isLast = response.stream === undefined && this.#isOnReturnedPort(response);
    response.writeHead(status, (isLast ? { connection: 'close', ...headers } : headers) as never);
    // Watch clients wait for the headers before the first event.
    (response as { flushHeaders?: () => void }).flushHeaders?.();
    this.#gates.leave(response);
    this.#endWatchOnReturnedPort(exchange, response);
  }

  #write(exchange: number, bytes: Uint8Array): void {
    this.#upgrades.get(exchange)?.write(bytes);
    this.#forwards.get(exchange)?.port.arrived(bytes);
    const response = this.#exchanges.get(exchange);
    if (response === undefined || response.destroyed || response.writableEnded) return;
    this.#writerOf(exchange, response).write(bytes, () => this.#emit({ type: 'written', exchange }));
  }

  #end({ exchange, failure }: Command<'end'>): void {
    this.#upgrades.get(exchange)?.end(failure !== undefined);
    this.#forwards.get(exchange)?.port.conclude(failure ?? '');
    const response = this.#exchanges.get(exchange);
    if (response === undefined) return;
    const writer = this.#writerOf(exchange, response);
    if (failure === undefined) writer.end();
    // What was written still reaches the client. Without an error, HTTP/2 would reset the stream with NO_ERROR.
    else writer.end(() => response.write(emptyBytes, () => response.destroy(new Error(failure))));
  }
}

/**
 * Sends the headers, and returns whether a body can follow. `response.end` would leave room for trailers, and end the
 * stream with a second write that the client awaits.
 */
function respondAtOnce(stream: ServerHttp2Stream, headers: OutgoingHttpHeaders): boolean {
  if (stream.closed || stream.destroyed) return false;
  stream.respond(headers);
  // The response to HEAD, and one with the status 204 or 304, has ended with its headers.
  return !stream.writableEnded;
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
  const connection = connectionOf(request);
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
