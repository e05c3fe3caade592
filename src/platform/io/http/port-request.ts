/**
 * Sends one HTTP request to a pod's port for the API server's `proxy` subresource. It uses the HTTP client of Node.js
 * on a `PortSocket`, a stream whose bytes travel as actor messages. The first error before the response begins is
 * reported to the gateway actor, which serves the client, as an `unreached` event.
 */
import { type ClientRequest, type OutgoingHttpHeaders, request as openRequest } from 'node:http';
import type { ListenerCommand, ListenerEvent } from '../../../kubernetes/ports/listener-port.ts';
import { PortSocket } from './port-socket.ts';

export type ForwardCommand = Extract<ListenerCommand, { readonly to: 'port' }>;

export class PortRequest {
  readonly socket: PortSocket;
  readonly #exchange: number;
  readonly #emit: (event: ListenerEvent) => void;
  readonly #hasResponded: () => boolean;
  #request: ClientRequest | null = null;
  #isFailed = false;

  /** After `hasResponded` returns true, errors are reported by the response, not by the request. */
  constructor(exchange: number, emit: (event: ListenerEvent) => void, hasResponded: () => boolean) {
    this.#exchange = exchange;
    this.#emit = emit;
    this.#hasResponded = hasResponded;
    this.socket = new PortSocket(exchange, emit);
  }

  /**
   * Sends the request when the connection is established. `begin` adds the listener for the response and sends the
   * body.
   */
  open(
    { isSecure, target }: ForwardCommand,
    method: string | undefined,
    headers: OutgoingHttpHeaders,
    begin: (request: ClientRequest) => void,
  ): void {
    try {
      const request = openRequest({
        method: method ?? 'GET',
        path: target,
        headers,
        createConnection: () => this.socket.connection(isSecure),
      });
      this.#request = request;
      request.on('error', (error) => this.fail(error));
      // An unexpected response with the status 101 closes the connection without an error event.
      request.on('close', () => this.fail(new Error('the connection was closed')));
      begin(request);
    } catch (error) {
      // HTTP/2 and the server of Node.js accept targets and headers that the client of Node.js refuses.
      this.fail(error as Error);
    }
  }

  fail(error: Error): void {
    if (this.#isFailed || this.#hasResponded()) return;
    this.#isFailed = true;
    this.#emit({ type: 'unreached', exchange: this.#exchange, message: error.message });
  }

  /** Called when the client has disconnected or has received the whole response. */
  close(): void {
    this.#request?.destroy();
    this.socket.destroy();
    this.#emit({ type: 'closed', exchange: this.#exchange });
  }
}
