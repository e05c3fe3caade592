/**
 * A local UDP relay through which the programs of a node reach pods on other machines, whose addresses are not routable
 * from here. A program prefixes each datagram with the address of the target pod, so all programs of a node can share
 * one relay. The relay forwards the payload through the tunnel of the pod's machine, and prefixes replies likewise.
 */
import { createSocket } from 'node:dgram';
import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { TunnelCredentials } from '../../../kubernetes/ports/tunnel-port.ts';
import { readRelayedDatagram, relayHeader } from '../../../node/network/relayed-datagram.ts';
import { DatagramExchanges } from './datagram-exchanges.ts';

export interface RelayOptions {
  readonly credentials: TunnelCredentials;
  /** Returns the tunnel to a pod; undefined if it is not on another machine. Its datagrams are then lost. */
  readonly tunnelTo: (host: string) => SocketAddress | undefined;
  /** Called with the address at which the relay takes datagrams. */
  readonly listening: (address: SocketAddress) => void;
  /** Called if there can be no relay now. */
  readonly failed: () => void;
}

const host = '127.0.0.1';

export class DatagramRelay {
  readonly #options: RelayOptions;
  readonly #socket = createSocket('udp4');
  readonly #exchanges: DatagramExchanges;

  constructor(options: RelayOptions) {
    this.#options = options;
    this.#exchanges = new DatagramExchanges(options.credentials);
    this.#socket.on('error', options.failed);
    this.#socket.on('message', (bytes, { address, port }) => this.#take(bytes, { host: address, port }));
    this.#socket.bind({ address: host, port: 0, exclusive: true }, () =>
      options.listening({ host, port: this.#socket.address().port }),
    );
  }

  close(): void {
    this.#exchanges.close();
    this.#socket.close();
  }

  #take(relayed: Uint8Array, client: SocketAddress): void {
    const datagram = readRelayedDatagram(relayed);
    const via = datagram === null ? undefined : this.#options.tunnelTo(datagram.pod.host);
    if (datagram === null || via === undefined) return;
    const { pod, bytes } = datagram;
    this.#exchanges.send(`${client.host}:${client.port} ${pod.host}:${pod.port}`, bytes, () => ({
      endpoints: [{ ...pod, via }],
      answer: (reply) => this.#socket.send([relayHeader(pod), reply], client.port, client.host),
    }));
  }
}
