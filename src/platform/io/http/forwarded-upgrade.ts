/**
 * An HTTP upgrade request, such as a WebSocket handshake, that an API server proxies to a pod's port for the `proxy`
 * subresource. The bytes travel through the pod's kubelet, or through the API server of the machine that has the pod.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { returnedHeaders } from '../../../kubernetes/http/forwarding.ts';
import type { ProxyRequest } from '../../../kubernetes/ports/extensions-port.ts';
import type { HttpHeaders, ListenerEvent } from '../../../kubernetes/ports/listener-port.ts';
import { PassedUpgrade } from './passed-upgrade.ts';
import { type ForwardCommand, PortRequest } from './port-request.ts';
import type { PortSocket } from './port-socket.ts';
import { ServerUpgrade } from './server-upgrade.ts';

export class ForwardedUpgrade {
  readonly #method: string | undefined;
  readonly #arrived: { readonly request: IncomingMessage; readonly socket: Socket; readonly head: Buffer };
  readonly #passed: PassedUpgrade;
  #elsewhere: ServerUpgrade | null = null;
  readonly #upstream: PortRequest;

  constructor(
    exchange: number,
    request: IncomingMessage,
    socket: Socket,
    head: Buffer,
    emit: (event: ListenerEvent) => void,
  ) {
    this.#method = request.method;
    this.#arrived = { request, socket, head };
    this.#passed = new PassedUpgrade(request, socket, head, (error) => this.#upstream.fail(error));
    this.#upstream = new PortRequest(exchange, emit, () => this.#passed.hasResponded);
    socket.on('close', () => this.#upstream.close());
  }

  get port(): PortSocket {
    return this.#upstream.socket;
  }

  forward(command: ForwardCommand): void {
    const { headers, prefix } = command;
    const asking = { ...headers, ...this.#passed.askingHeaders };
    this.#upstream.open(command, this.#method, asking, (upstream) =>
      this.#passed.begin(upstream, ({ rawHeaders }) => returnedHeaders(rawHeaders, prefix, headers['host'] ?? '')),
    );
  }

  /** Sends the request to an API server of another machine, which forwards it to the port. */
  pass(order: ProxyRequest): void {
    const { request, socket, head } = this.#arrived;
    this.#elsewhere = new ServerUpgrade(request, socket, head, order, (message) =>
      this.#upstream.fail(new Error(message)),
    );
  }

  respond(status: number, headers: HttpHeaders, body: Uint8Array): void {
    (this.#elsewhere ?? this.#passed).respond(status, headers, body);
  }
}
