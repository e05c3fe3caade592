/** The Listener port of a simulated master: `node:http` on the simulated network, without TLS and upgrades. */
import { createServer, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import type { ListenerCommand, ListenerEvent } from '../../../kubernetes/ports/listener-port.ts';
import { collectBody, headersOf } from '../../../platform/io/http/incoming-request.ts';
import { EventLoop, type LoopOptions } from '../simulated-nodejs/event-loop.ts';

export const gatewayPort = 6_443;
/** As in kube-apiserver. */
const keepAliveTimeout = 90_000;

export class GatewayListener {
  readonly #options: LoopOptions;
  readonly #emit: (event: ListenerEvent) => void;
  readonly #responses = new Map<number, ServerResponse>();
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
      const server = createServer({ keepAliveTimeout }, (...exchange) => this.#serve(...exchange, bodyBytesMax));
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
      (body) => this.#emit({ type: 'request', exchange, request: { body: new Uint8Array(body), ...head } }),
      () => this.#emit({ type: 'tooLarge', exchange }),
    );
  }

  #perform(command: ListenerCommand): unknown {
    const response = 'exchange' in command ? this.#responses.get(command.exchange) : undefined;
    switch (command.type) {
      case 'respond':
        return response?.writeHead(command.status, command.headers as OutgoingHttpHeaders).end(command.body);
      case 'begin':
        return response?.writeHead(command.status, command.headers as OutgoingHttpHeaders).flushHeaders();
      case 'write':
        return response?.write(command.bytes, () => this.#emit({ type: 'written', exchange: command.exchange }));
      case 'end':
        return command.failure === undefined ? response?.end() : response?.destroy();
      case 'drain':
        return this.#drain();
      default:
        // The other commands concern upgrades, HTTP/2 and the balancer's port.
        return undefined;
    }
  }
}
