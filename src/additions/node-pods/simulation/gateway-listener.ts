/**
 * Implements the Listener port (the I/O interface through which a master's gateway actor serves HTTP) in a simulation.
 * It runs `node:http` on the simulated network, without TLS and without protocol upgrades.
 */
import { createServer, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import type { ListenerCommand, ListenerEvent } from '../../../kubernetes/ports/listener-port.ts';
import { ConnectionGates } from '../../../platform/io/http/connection-gates.ts';
import { collectBody, headersOf } from '../../../platform/io/http/incoming-request.ts';
import { writerOf } from '../../../platform/io/http/response-writer.ts';
import { smallReplyBytes } from '../../../runtime/actor/limits.ts';
import { EventLoop, type LoopOptions } from '../simulated-nodejs/event-loop.ts';

export const gatewayPort = 6_443;
/** As in kube-apiserver. */
const keepAliveTimeout = 90_000;

export class GatewayListener {
  readonly #options: LoopOptions;
  readonly #emit: (event: ListenerEvent) => void;
  readonly #responses = new Map<number, ServerResponse>();
  readonly #gates = new ConnectionGates();
  #loop: EventLoop | undefined;
  #lastExchange = 0;
  #drain = (): void => {};

  constructor(options: LoopOptions, emit: (event: ListenerEvent) => void) {
    this.#options = options;
    this.#emit = (event) => options.simulation.defer(() => emit(event));
  }

  handle(command: ListenerCommand): void {
    if (command.type === 'listen') this.#listen(command.bodyBytesMax);
    else if (command.type === 'unlisten') this.close();
    else if (command.type === 'drain' && this.#loop === undefined) this.#emit({ type: 'drained' });
    else this.#loop?.post(() => this.#perform(command));
  }

  close(): void {
    this.#loop?.end();
    this.#loop = undefined;
    for (const exchange of this.#responses.keys()) this.#emit({ type: 'closed', exchange });
    this.#responses.clear();
  }

  #listen(bodyBytesMax: number): void {
    this.#loop = new EventLoop(this.#options);
    this.#loop.post(() => {
      const server = createServer({ keepAliveTimeout }, (incoming, response) =>
        this.#gates.enter(incoming, response, bodyBytesMax, () => this.#serve(incoming, response, bodyBytesMax)),
      );
      this.#drain = (): void => {
        for (const response of this.#responses.values()) response.once('finish', () => server.closeIdleConnections());
        server.close(() => this.#emit({ type: 'drained' }));
      };
      server.listen(gatewayPort);
      this.#emit({ type: 'listening', host: this.#options.host.address, port: gatewayPort });
    });
  }

  #serve(incoming: IncomingMessage, response: ServerResponse, bodyBytesMax: number): void {
    this.#lastExchange += 1;
    const exchange = this.#lastExchange;
    const connection = this.#gates.idOf(incoming);
    const head = {
      method: incoming.method ?? '',
      target: incoming.url ?? '',
      headers: headersOf(incoming),
      certificate: null,
    };
    this.#responses.set(exchange, response);
    response.on('close', () => this.#responses.delete(exchange) && this.#emit({ type: 'closed', exchange }));
    collectBody(
      incoming,
      bodyBytesMax,
      (body) => this.#emit({ type: 'request', exchange, connection, request: { body: new Uint8Array(body), ...head } }),
      () => this.#emit({ type: 'tooLarge', exchange }),
    );
  }

  #perform(command: ListenerCommand): unknown {
    if (command.type === 'drain') return this.#drain();
    if (!('exchange' in command)) return undefined;
    const response = this.#responses.get(command.exchange);
    if (response === undefined) return undefined;
    const writer = writerOf(response, command.exchange, this.#emit);
    switch (command.type) {
      case 'respond':
        response.writeHead(command.status, command.headers as OutgoingHttpHeaders);
        if (command.body.length <= smallReplyBytes) return response.end(command.body);
        writer.write(command.body);
        return writer.end();
      case 'begin':
        return response.writeHead(command.status, command.headers as OutgoingHttpHeaders).flushHeaders();
      case 'write':
        return writer.write(command.bytes, () => this.#emit({ type: 'written', exchange: command.exchange }));
      case 'end':
        return command.failure === undefined ? writer.end() : response.destroy();
      case 'abort':
        return response.destroy();
      default:
        // The other commands concern upgrades, HTTP/2 and the balancer's port.
        return undefined;
    }
  }
}
