/**
 * One request to the ingress. It waits until a backend is chosen. If the backend does not accept the connection, it
 * waits for another one, because the body has not been read yet. Then bodies are piped in both directions with
 * back-pressure.
 */
import { type IncomingMessage, request as openRequest, type ServerResponse } from 'node:http';
import type { Http2ServerRequest, Http2ServerResponse } from 'node:http2';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { endToEndHeaders } from '../../../kubernetes/http/forwarding.ts';
import { switchedProtocols } from '../../../kubernetes/http/switched-protocols.ts';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import { connectEndpoint } from '../forwarding/endpoint-connection.ts';
import { breakOff } from './break-off.ts';
import { PassedUpgrade } from './passed-upgrade.ts';
import { framingOf, keepUntilSent, sendBody } from './request-body.ts';

/** How long a backend can take until its response begins, as in nginx. */
const responseTimeoutMs = 60_000;

export type IngressRequest = IncomingMessage | Http2ServerRequest;
type IngressResponse = ServerResponse | Http2ServerResponse;

export interface IngressExchange {
  forward(endpoint: SocketAddress): void;
  respond(status: number, text: string): void;
  /** Called when the client has disconnected. */
  close(): void;
}

/** The connection of an exchange to its backend. */
class Backend {
  readonly #unreached: (message: string) => void;
  #socket: Socket | null = null;
  #isClosed = false;

  constructor(unreached: (message: string) => void) {
    this.#unreached = unreached;
  }

  /** Calls `connected` or reports that the endpoint was not reached, unless the exchange is closed by then. */
  connect(endpoint: SocketAddress, connected: (socket: Socket) => void): void {
    const take = (socket: Socket, isPrivate: boolean): void => {
      // A private port belongs to a database that only the cluster's OS user may reach, so it is never exposed.
      if (this.#isClosed || isPrivate) socket.destroy();
      if (this.#isClosed) return;
      if (isPrivate) return this.#unreached('an Ingress cannot lead to a database');
      this.#socket = socket;
      connected(socket);
    };
    connectEndpoint(endpoint, null, take, (reason) => {
      if (!this.#isClosed) this.#unreached(reason);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#socket?.destroy();
  }
}

/** Returns the headers for the backend: those of the client, and the X-Forwarded headers. */
function passedHeaders(request: IngressRequest, isSecure: boolean): Record<string, string | readonly string[]> {
  const headers = Object.fromEntries(
    Object.entries(endToEndHeaders(request.rawHeaders)).filter(([name]) => !name.startsWith(':') && name !== 'expect'),
  );
  const host = hostOf(request);
  const client = request.socket.remoteAddress ?? '';
  const former = headers['x-forwarded-for'] ?? [];
  return {
    ...headers,
    ...(host === '' ? {} : { host }),
    'x-forwarded-for': [...former, client].join(', '),
    'x-forwarded-host': host,
    'x-forwarded-proto': isSecure ? 'https' : 'http',
    'x-forwarded-port': String(request.socket.localPort ?? ''),
    'x-real-ip': client,
  };
}

/** Returns the host in the request, which can include a port. Empty if there is none. */
export function hostOf({ headers }: IngressRequest): string {
  const { ':authority': authority, host } = headers as { readonly ':authority'?: string; readonly host?: string };
  return authority ?? host ?? '';
}

export class PlainExchange implements IngressExchange {
  readonly #request: IngressRequest;
  readonly #response: IngressResponse;
  readonly #isSecure: boolean;
  readonly #backend: Backend;
  #hasResponded = false;

  constructor(
    request: IngressRequest,
    response: IngressResponse,
    isSecure: boolean,
    unreached: (message: string) => void,
  ) {
    this.#request = request;
    this.#response = response;
    this.#isSecure = isSecure;
    this.#backend = new Backend(unreached);
  }

  forward(endpoint: SocketAddress): void {
    this.#backend.connect(endpoint, (socket) => this.#send(socket));
  }

  respond(status: number, text: string): void {
    if (this.#response.headersSent || this.#response.destroyed) return;
    const body = Buffer.from(text);
    const headers = { 'content-type': 'text/plain; charset=utf-8', 'content-length': body.length };
    keepUntilSent(this.#request, this.#response);
    (this.#response as ServerResponse).writeHead(status, headers);
    this.#response.end(body);
    // The rest of the request is read and ignored.
    this.#request.resume();
  }

  close(): void {
    this.#backend.close();
  }

  #send(socket: Socket): void {
    try {
      const upstream = openRequest({
        method: this.#request.method ?? 'GET',
        path: this.#request.url ?? '/',
        headers: { ...passedHeaders(this.#request, this.#isSecure), ...framingOf(this.#request), connection: 'close' },
        createConnection: () => socket,
      });
      upstream.on('response', (respond) => this.#replied(respond));
      // After the response has begun, its own stream reports errors.
      upstream.on('error', () => {
        if (!this.#hasResponded) this.#broken(502, 'the backend broke the connection off');
      });
      upstream.setTimeout(responseTimeoutMs, () => {
        if (!this.#response.headersSent) this.#broken(504, 'the backend does not respond');
      });
      sendBody(this.#request, upstream);
    } catch {
      // HTTP/2 allows headers that HTTP/1.1 cannot represent.
      this.#broken(400, 'the request cannot be passed on');
    }
  }

  #replied(respond: IncomingMessage): void {
    this.#hasResponded = true;
    const response = this.#response as ServerResponse;
    keepUntilSent(this.#request, response);
    try {
      response.writeHead(respond.statusCode ?? 502, endToEndHeaders(respond.rawHeaders));
    } catch {
      respond.destroy();
      return this.#broken(502, 'the answer of the backend cannot be passed on');
    }
    // An interrupted response must not look like a complete one.
    respond.on('error', () => breakOff(this.#request, response));
    respond.on('aborted', () => breakOff(this.#request, response));
    respond.pipe(response);
    return undefined;
  }

  #broken(status: number, text: string): void {
    this.#backend.close();
    if (this.#response.headersSent) breakOff(this.#request, this.#response);
    else this.respond(status, `${text}\n`);
  }
}

/**
 * A request for a WebSocket or another protocol. If the backend accepts the upgrade, the bytes of client and backend
 * are forwarded unchanged.
 */
export class UpgradeExchange implements IngressExchange {
  readonly #request: IncomingMessage;
  readonly #isSecure: boolean;
  readonly #backend: Backend;
  readonly #passed: PassedUpgrade;

  constructor(
    request: IncomingMessage,
    client: Duplex,
    head: Buffer,
    isSecure: boolean,
    unreached: (message: string) => void,
  ) {
    this.#request = request;
    this.#isSecure = isSecure;
    this.#backend = new Backend(unreached);
    this.#passed = new PassedUpgrade(request, client as Socket, head, () => this.#broken());
  }

  forward(endpoint: SocketAddress): void {
    this.#backend.connect(endpoint, (socket) => this.#send(socket));
  }

  respond(status: number, text: string): void {
    this.#passed.respond(status, { 'content-type': 'text/plain; charset=utf-8' }, Buffer.from(text));
  }

  close(): void {
    this.#backend.close();
  }

  #send(socket: Socket): void {
    const upgrade = switchedProtocols(this.#request.headers.upgrade);
    const headers = { ...passedHeaders(this.#request, this.#isSecure), ...this.#passed.askingHeaders, upgrade };
    const { method = 'GET', url = '/' } = this.#request;
    const upstream = openRequest({ method, path: url, headers, createConnection: () => socket });
    upstream.on('error', () => this.#broken());
    this.#passed.begin(upstream, ({ rawHeaders }) => endToEndHeaders(rawHeaders));
  }

  #broken(): void {
    this.#backend.close();
    this.respond(502, 'the backend broke the connection off\n');
  }
}
