/**
 * Proxies one HTTP upgrade request, such as a WebSocket handshake, for the Ingress and for the API server's proxies. If
 * the upstream server accepts, the bytes of both sides are piped unchanged. If it refuses, the client gets its
 * response.
 */
import type { ClientRequest, IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex, Readable } from 'node:stream';
import { switchedHeaders } from '../../../kubernetes/http/forwarding.ts';
import type { HttpHeaders } from '../../../kubernetes/ports/listener-port.ts';
import { writeRawHead, writeRawResponse } from './raw-response.ts';

export class PassedUpgrade {
  readonly #request: IncomingMessage;
  readonly #socket: Socket;
  /** Called if the response of the server cannot be forwarded and the client has received no response yet. */
  readonly #failed: (error: Error) => void;
  readonly #head: Buffer;
  hasResponded = false;

  constructor(request: IncomingMessage, socket: Socket, head: Buffer, failed: (error: Error) => void) {
    this.#request = request;
    this.#socket = socket;
    this.#head = head;
    this.#failed = failed;
  }

  /** The headers for the upgrade, and those for the length of the body. */
  get askingHeaders(): OutgoingHttpHeaders {
    const { upgrade = '', 'transfer-encoding': encoding, 'content-length': length } = this.#request.headers;
    return {
      ...(encoding === undefined ? {} : { 'transfer-encoding': encoding }),
      ...(length === undefined ? {} : { 'content-length': length }),
      connection: 'Upgrade',
      upgrade,
    };
  }

  /**
   * Sends the body and waits for the response. `refusalHeaders` returns the headers for the client if the server
   * refuses.
   */
  begin(upstream: ClientRequest, refusalHeaders: (response: IncomingMessage) => HttpHeaders): void {
    upstream.on('upgrade', (response, port, ahead) => this.#pass(port, () => this.#switched(response, port, ahead)));
    upstream.on('response', (response) =>
      this.#pass(response, () => this.#refused(response, refusalHeaders(response))),
    );
    // The server can refuse before the body has come.
    if (!this.#request.complete) upstream.flushHeaders();
    if (this.#hasBody) this.#request.pipe(upstream);
    else upstream.end();
  }

  get #hasBody(): boolean {
    const { headers } = this.#request;
    return 'transfer-encoding' in headers || 'content-length' in headers;
  }

  /** Responds to the client without the server. */
  respond(status: number, headers: HttpHeaders, body: Uint8Array): void {
    if (this.hasResponded) return;
    this.hasResponded = true;
    writeRawResponse(this.#socket, status, headers, body);
    this.#socket.end();
    // The remaining data is ignored, but it must be read in order to notice the end.
    this.#socket.resume();
  }

  /** Forwards a response. An invalid response must not end this thread. */
  #pass(from: Readable, pass: () => void): void {
    try {
      pass();
    } catch (error) {
      from.destroy();
      if (this.hasResponded) this.#socket.destroy();
      else this.#failed(error as Error);
    }
  }

  #refused(response: IncomingMessage, headers: HttpHeaders): void {
    this.hasResponded = true;
    writeRawHead(this.#socket, response.statusCode ?? 502, { ...headers, connection: 'close' });
    response.on('error', () => this.#socket.destroy());
    response.pipe(this.#socket);
  }

  #switched({ rawHeaders }: IncomingMessage, port: Duplex, ahead: Buffer): void {
    if (!this.#request.complete) throw new Error('the server switched protocols before the request had ended');
    const headers = switchedHeaders(rawHeaders);
    this.hasResponded = true;
    const socket = this.#socket;
    writeRawHead(socket, 101, headers);
    if (ahead.length > 0) socket.write(ahead);
    if (this.#head.length > 0) port.write(this.#head);
    port.on('error', () => socket.destroy());
    socket.pipe(port).pipe(socket);
  }
}
