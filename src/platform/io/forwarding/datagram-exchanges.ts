/**
 * Tracks UDP flows, as conntrack does for kube-proxy. An exchange is the flow between one client and one endpoint. Each
 * has its own link to the endpoint, until both sides were silent for some time or the endpoint is removed. If an
 * endpoint refuses the first datagrams, the next one is tried.
 */

import type { SocketAddress } from '../../../kubernetes/ports/routes.ts';
import type { TunnelCredentials } from '../../../kubernetes/ports/tunnel-port.ts';
import { type DatagramLink, linkDatagrams } from './datagram-link.ts';
import { associationSilenceMs, associationsMax, waitingDatagramsMax } from './limits.ts';

/** What a new exchange needs. */
export interface ExchangeStart {
  /** The endpoints to try, in order. */
  readonly endpoints: readonly SocketAddress[];
  /** Passes a datagram of the endpoint on to the client. */
  readonly answer: (bytes: Uint8Array) => void;
}

interface Exchange {
  readonly endpoint: SocketAddress;
  readonly link: DatagramLink;
  readonly timer: NodeJS.Timeout;
  /** Datagrams that may have to be sent again. Null after the endpoint has replied. */
  sent: Uint8Array[] | null;
  isConnected: boolean;
}

export class DatagramExchanges {
  readonly #credentials: TunnelCredentials | null;
  /** By the key of the caller. The exchange that was silent longest comes first. */
  readonly #exchanges = new Map<string, Exchange>();
  #isClosed = false;

  /** Without `credentials`, no other machine can be reached. */
  constructor(credentials: TunnelCredentials | null) {
    this.#credentials = credentials;
  }

  /** Sends a datagram of the exchange `key`. `start` is called if there is none. */
  send(key: string, bytes: Uint8Array, start: () => ExchangeStart): void {
    const exchange = this.#exchanges.get(key) ?? this.#open(key, start(), []);
    if (exchange === null) return;
    this.#exchanges.delete(key);
    this.#exchanges.set(key, exchange);
    send(exchange, bytes);
  }

  /** Ends the exchanges with all other endpoints. */
  keepOnly(endpoints: readonly SocketAddress[]): void {
    for (const [key, { endpoint }] of this.#exchanges) {
      const { host, port } = endpoint;
      if (!endpoints.some((each) => each.host === host && each.port === port)) this.#forget(key);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const key of this.#exchanges.keys()) this.#forget(key);
  }

  /** Returns null if there is no endpoint. */
  #open(key: string, { endpoints, answer }: ExchangeStart, unsent: readonly Uint8Array[]): Exchange | null {
    const [endpoint, ...others] = endpoints;
    if (endpoint === undefined || this.#isClosed) return null;
    const link = linkDatagrams(endpoint, this.#credentials, {
      connected: () => {
        exchange.isConnected = true;
        for (const bytes of exchange.sent ?? []) link.send(bytes);
      },
      received: (bytes) => {
        exchange.sent = null;
        timer.refresh();
        if (!this.#isClosed) answer(bytes);
      },
      failed: () => {
        const { sent } = exchange;
        this.#forget(key);
        if (sent !== null) this.#open(key, { endpoints: others, answer }, sent);
      },
    });
    const timer = setTimeout(() => this.#forget(key), associationSilenceMs).unref();
    const exchange: Exchange = { endpoint, link, timer, sent: [], isConnected: false };
    this.#exchanges.set(key, exchange);
    const [oldest] = this.#exchanges.keys();
    if (this.#exchanges.size > associationsMax && oldest !== undefined) this.#forget(oldest);
    for (const bytes of unsent) send(exchange, bytes);
    return exchange;
  }

  #forget(key: string): void {
    const exchange = this.#exchanges.get(key);
    if (exchange === undefined) return;
    this.#exchanges.delete(key);
    clearTimeout(exchange.timer);
    exchange.link.close();
  }
}

function send({ link, timer, sent, isConnected }: Exchange, bytes: Uint8Array): void {
  timer.refresh();
  if (sent !== null && sent.length < waitingDatagramsMax) sent.push(bytes);
  if (isConnected) link.send(bytes);
}
