/**
 * Sends logs over a WebSocket. Each chunk is one message without a channel. The connection is upgraded when the API
 * server has started to answer. Models apiserver pkg/util/wsstream/stream.go.
 */

import { emptyBytes, ownBytes } from '../../src/base/bytes.ts';
import { errorResponse } from '../../src/control-plane/apiserver/objects/calls/answer.ts';
import { serviceUnavailable } from '../../src/kubernetes/api/status-errors.ts';
import type { Handshake } from '../../src/kubernetes/http/upgrade.ts';
import type { ApiServerRef, ApiStreamItem, ResourceRequest } from '../../src/kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Exchanges, SubscribeEffect } from '../../src/runtime/actor/exchanges.ts';
import { subscription } from '../../src/runtime/actor/messages.ts';
import { http, respond } from './listener-effects.ts';

/** The number of chunks that may be sent to a client before it has read the first one. */
const streamCredit = 16;

export class LogSockets {
  readonly #apiServer: ApiServerRef;
  readonly #exchanges: Exchanges;
  /** The ids of open streams, by the number of their HTTP exchange. */
  readonly #streams = new Map<number, number>();

  constructor(apiServer: ApiServerRef, exchanges: Exchanges) {
    this.#apiServer = apiServer;
    this.#exchanges = exchanges;
  }

  open(exchange: number, request: ResourceRequest, handshake: Handshake): readonly Effect[] {
    let head: Extract<ApiStreamItem, { readonly type: 'head' }> | null = null;
    const opened = subscription(this.#apiServer, 'open', request, streamCredit);
    const subscribing: SubscribeEffect = this.#exchanges.subscribe(opened, {
      item: (item) => {
        if (item.type === 'head') {
          head = item;
          return item.status === 200
            ? begin(exchange, handshake)
            : [{ type: 'credit', id: subscribing.id, messages: 1 }];
        }
        if (head?.status === 200) return [http({ type: 'write', exchange, bytes: item.bytes })];
        this.#streams.delete(exchange);
        const { status = 500, contentType = '', headers = {} } = head ?? {};
        return [respond(exchange, { status, contentType, headers, bytes: ownBytes(item.bytes), warnings: [] })];
      },
      ended: () => {
        if (!this.#streams.delete(exchange)) return [];
        if (head?.status === 200) return [http({ type: 'end', exchange })];
        return [respond(exchange, errorResponse(serviceUnavailable('the API server is not running', 1)))];
      },
    });
    this.#streams.set(exchange, subscribing.id);
    return [subscribing];
  }

  written(exchange: number): readonly Effect[] {
    const id = this.#streams.get(exchange);
    return id === undefined ? [] : [{ type: 'credit', id, messages: 1 }];
  }

  /** Ends the stream of a client that has disconnected. */
  closed(exchange: number): readonly Effect[] {
    const id = this.#streams.get(exchange);
    this.#streams.delete(exchange);
    return id !== undefined && this.#exchanges.close(id) ? [{ type: 'unsubscribe', id }] : [];
  }
}

/**
 * Upgrades the connection and sends an empty message, which tells the client that there is an answer. When this message
 * has been written, the credit of the head is returned.
 */
function begin(exchange: number, handshake: Handshake): readonly Effect[] {
  return [http({ type: 'switch', exchange, ...handshake }), http({ type: 'write', exchange, bytes: emptyBytes })];
}
