/** Listens at one address of a Service and forwards the datagrams of each client to an endpoint. */
import { createSocket } from 'node:dgram';
import type { Route } from '../../../kubernetes/ports/routes.ts';
import { DatagramExchanges } from './datagram-exchanges.ts';
import type { Listener, ListenerOptions } from './listener.ts';

export class UdpListener implements Listener {
  readonly #socket = createSocket('udp4');
  readonly #exchanges: DatagramExchanges;
  #isListening = true;

  constructor({ host, port, tunnel, choose, listening, failed }: ListenerOptions) {
    this.#exchanges = new DatagramExchanges(tunnel);
    this.#socket.on('error', (error: NodeJS.ErrnoException) => failed(error.code ?? error.message));
    this.#socket.on('message', (bytes, client) =>
      this.#exchanges.send(`${client.address}:${client.port}`, bytes, () => ({
        endpoints: choose(() => client.address),
        answer: (reply) => this.#socket.send(reply, client.port, client.address),
      })),
    );
    this.#socket.bind({ address: host, port, exclusive: true }, listening);
  }

  changed({ endpoints }: Route): void {
    this.#exchanges.keepOnly(endpoints);
  }

  close(): void {
    if (!this.#isListening) return;
    this.#isListening = false;
    this.#exchanges.close();
    this.#socket.close();
  }
}
