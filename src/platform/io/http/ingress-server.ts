/**
 * Implements the Ingress port, through which the proxy actor serves Ingresses, with the HTTP servers of Node.js:
 * HTTP/1.1, and with TLS also HTTP/2. The actor chooses the backend for each request.
 */
import { createServer, IncomingMessage } from 'node:http';
import { createSecureServer } from 'node:http2';
import type { Server, Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { createSecureContext, type SecureContext, Server as TlsServer } from 'node:tls';
import { unreachable } from '../../../base/assert.ts';
import { switchedProtocols } from '../../../kubernetes/http/switched-protocols.ts';
import type { HostCertificate, IngressCommand, IngressEvent } from '../../../kubernetes/ports/ingress-port.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import { readInPieces } from '../../nodejs/sockets/http2-servers.ts';
import { OpenSockets } from '../sockets/listening.ts';
import {
  hostOf,
  type IngressExchange,
  type IngressRequest,
  PlainExchange,
  UpgradeExchange,
} from './ingress-exchange.ts';

type Emit = (event: IngressEvent) => void;

/** The maximum number of connections for each port. Additional ones wait until they are accepted. */
const connectionsMax = 10_000;

export function openIngressServer(emit: Emit): Port<IngressCommand> {
  const server = new IngressServer(emit);
  return { handle: (command) => server.handle(command), close: () => server.close() };
}

/**
 * An HTTP/1.1 request. Node.js reads `upgrade` when the headers are complete, and gives the socket away if it is true.
 * Offers of HTTP/2 are ignored, because the HTTP client of Java sends one with each first request.
 */
class IngressMessage extends IncomingMessage {
  constructor(socket: Socket) {
    super(socket);
    let isOffered = false;
    Object.defineProperty(this, 'upgrade', {
      get: () => isOffered && (this.method === 'CONNECT' || switchedProtocols(this.headers.upgrade) !== ''),
      set: (value: boolean) => {
        isOffered = value;
      },
    });
  }
}

class IngressServer {
  readonly #emit: Emit;
  readonly #servers = new Map<number, { readonly server: Server; readonly sockets: OpenSockets }>();
  readonly #exchanges = new Map<number, IngressExchange>();
  #contexts: ReadonlyMap<string, SecureContext> = new Map();
  /** The certificate for clients that send no host name. Node.js does not call the SNI callback for them. */
  #first: { readonly cert: string; readonly key: string } | undefined;
  #lastExchange = 0;

  constructor(emit: Emit) {
    this.#emit = emit;
  }

  handle(command: IngressCommand): void {
    switch (command.type) {
      case 'listen':
        return this.#listen(command);
      case 'close':
        return this.close();
      case 'certify':
        return this.#certify(command.certificates);
      case 'forward':
        return this.#exchanges.get(command.exchange)?.forward(command);
      case 'answer':
        return this.#exchanges.get(command.exchange)?.respond(command.status, command.text);
      default:
        return unreachable(command);
    }
  }

  close(): void {
    for (const { server, sockets } of this.#servers.values()) {
      server.close();
      sockets.destroy();
    }
    this.#servers.clear();
  }

  #listen({ host, port, isSecure }: Extract<IngressCommand, { type: 'listen' }>): void {
    if (this.#servers.has(port)) return;
    const server = isSecure ? this.#secureServer() : createServer({ IncomingMessage: IngressMessage });
    server.maxConnections = connectionsMax;
    const sockets = new OpenSockets(server);
    this.#servers.set(port, { server, sockets });
    server.on('request', (request: IngressRequest, response: ConstructorParameters<typeof PlainExchange>[1]) => {
      response.on('error', () => {});
      const exchange = this.#begin(request, (unreached) => new PlainExchange(request, response, isSecure, unreached));
      response.on('close', () => this.#end(exchange));
    });
    server.on('upgrade', (request: IncomingMessage, client: Duplex, head: Buffer) => {
      client.on('error', () => {});
      const exchange = this.#begin(
        request,
        (unreached) => new UpgradeExchange(request, client, head, isSecure, unreached),
      );
      client.on('close', () => this.#end(exchange));
    });
    server.on('error', ({ message }: Error) => {
      this.#servers.delete(port);
      this.#emit({ type: 'failed', port, isSecure, message });
    });
    server.listen(port, host, () => this.#emit({ type: 'listening', port, isSecure }));
  }

  #secureServer(): Server {
    const server = readInPieces(
      createSecureServer({
        allowHTTP1: true,
        Http1IncomingMessage: IngressMessage,
        ...this.#first,
        SNICallback: (name, callback) => callback(null, this.#contextOf(name)),
      }),
    );
    server.on('sessionError', () => {});
    return server;
  }

  #contextOf(name: string): SecureContext | undefined {
    const host = name.toLowerCase();
    const wildcard = `*${host.slice(host.indexOf('.'))}`;
    return this.#contexts.get(host) ?? this.#contexts.get(wildcard) ?? this.#contexts.get('');
  }

  #certify(certificates: readonly HostCertificate[]): void {
    const contexts = new Map<string, SecureContext>();
    for (const { source, hosts, certificate: cert, key } of certificates) {
      try {
        const context = createSecureContext({ cert, key });
        for (const host of ['', ...hosts]) if (!contexts.has(host)) contexts.set(host.toLowerCase(), context);
      } catch (error) {
        this.#emit({ type: 'uncertified', source, message: (error as Error).message });
      }
    }
    this.#contexts = contexts;
    const [first] = certificates;
    this.#first = first && { cert: first.certificate, key: first.key };
    for (const { server } of this.#servers.values()) {
      if (this.#first !== undefined && server instanceof TlsServer) server.setSecureContext(this.#first);
    }
  }

  #begin(request: IngressRequest, make: (unreached: (message: string) => void) => IngressExchange): number {
    this.#lastExchange += 1;
    const exchange = this.#lastExchange;
    request.on('error', () => {});
    this.#exchanges.set(
      exchange,
      make((message) => this.#emit({ type: 'unreached', exchange, message })),
    );
    const [path = '/'] = (request.url ?? '/').split('?', 1);
    const client = request.socket.remoteAddress ?? '';
    this.#emit({ type: 'requested', exchange, host: hostOf(request), path, client });
    return exchange;
  }

  #end(exchange: number): void {
    this.#exchanges.get(exchange)?.close();
    this.#exchanges.delete(exchange);
    this.#emit({ type: 'closed', exchange });
  }
}
