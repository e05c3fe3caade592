/**
 * Handles HTTP upgrade requests (such as WebSocket or SPDY) for resources of extension API servers. The gateway actor
 * asks its API server for the address of the extension server, and its HTTPS listener then connects the client to it.
 */

import { errorResponse } from '../../src/control-plane/apiserver/objects/calls/handler-result.ts';
import { serviceUnavailable } from '../../src/kubernetes/api/status-errors.ts';
import type { ApiServerRef, ApiSessionItem, ResourceRequest } from '../../src/kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Exchanges } from '../../src/runtime/actor/exchanges.ts';
import { subscription } from '../../src/runtime/actor/messages.ts';
import { http, respond } from './listener-effects.ts';

export class PassedUpgrades {
  readonly #apiServer: ApiServerRef;
  readonly #exchanges: Exchanges;
  /** The ids of open requests to the API server, by the number of their HTTP exchange. */
  readonly #asked = new Map<number, number>();

  constructor(apiServer: ApiServerRef, exchanges: Exchanges) {
    this.#apiServer = apiServer;
    this.#exchanges = exchanges;
  }

  open(exchange: number, request: ResourceRequest): readonly Effect[] {
    const session = { request, sessionId: '', port: null };
    const subscribing = this.#exchanges.subscribe(subscription(this.#apiServer, 'session', session, 1), {
      item: (item) => {
        this.#asked.delete(exchange);
        return onReply(exchange, item);
      },
      ended: () => {
        const isUnanswered = this.#asked.delete(exchange);
        const error = serviceUnavailable('the API server is not running', 1);
        return isUnanswered ? [respond(exchange, errorResponse(error))] : [];
      },
    });
    this.#asked.set(exchange, subscribing.id);
    return [subscribing];
  }

  /** Cancels the request of a client that has disconnected. */
  closed(exchange: number): readonly Effect[] {
    const id = this.#asked.get(exchange);
    this.#asked.delete(exchange);
    return id !== undefined && this.#exchanges.close(id) ? [{ type: 'unsubscribe', id }] : [];
  }
}

function onReply(exchange: number, item: ApiSessionItem): readonly Effect[] {
  if (item.type === 'refused') return [respond(exchange, item.response)];
  return item.type === 'elsewhere' ? [http({ type: 'switch', exchange, to: 'server', order: item.order })] : [];
}
