/**
 * The part of the gateway actor that sends watches and logs to clients over WebSockets. The connection is upgraded when
 * the API server has started to respond.
 */

import { ownBytes } from '../../src/base/bytes.ts';
import { errorResponse } from '../../src/control-plane/apiserver/objects/calls/handler-result.ts';
import { breakOf } from '../../src/control-plane/apiserver/requests/gateway/stream-end.ts';
import { serviceUnavailable } from '../../src/kubernetes/api/status-errors.ts';
import type { StreamUpgrade } from '../../src/kubernetes/http/upgrade.ts';
import type { ApiServerRef, ApiStreamItem, ResourceRequest } from '../../src/kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Exchanges, SubscribeEffect } from '../../src/runtime/actor/exchanges.ts';
import { subscription } from '../../src/runtime/actor/messages.ts';
import type { ReplyBudget } from '../../src/runtime/actor/reply-budget.ts';
import { StreamCredit } from '../../src/runtime/actor/stream-credit.ts';
import { end, http, respond } from './listener-effects.ts';
import { paced, streamCredit } from './requests.ts';

interface Stream {
  /** The id of the subscription. */
  readonly id: number;
  readonly credit: StreamCredit;
  /** For each item that is being written, the number of its messages that have not been sent yet. */
  readonly unsent: number[];
}

export class StreamSockets {
  readonly #apiServer: ApiServerRef;
  readonly #exchanges: Exchanges;
  readonly #budget: ReplyBudget;
  /** The open streams, by the number of their HTTP exchange. */
  readonly #streams = new Map<number, Stream>();

  constructor(apiServer: ApiServerRef, exchanges: Exchanges, budget: ReplyBudget) {
    this.#budget = budget;
    this.#apiServer = apiServer;
    this.#exchanges = exchanges;
  }

  open(exchange: number, request: ResourceRequest, upgrade: StreamUpgrade): readonly Effect[] {
    let head: Extract<ApiStreamItem, { readonly type: 'head' }> | null = null;
    const opened = subscription(this.#apiServer, 'open', paced(request), streamCredit);
    const subscribing: SubscribeEffect = this.#exchanges.subscribe(opened, {
      item: (item) => {
        if (item.type === 'head') {
          head = item;
          if (item.status !== 200) return send(exchange, stream, []);
          const switching = http({ type: 'switch', exchange, ...upgrade.handshake });
          return [switching, ...this.received(exchange), ...send(exchange, stream, upgrade.greeting)];
        }
        if (item.nextBytes !== undefined) return stream.credit.announced(item.nextBytes);
        if (head?.status === 200) return send(exchange, stream, upgrade.messages(item.bytes));
        this.#streams.delete(exchange);
        const { status = 500, contentType = '', headers = {} } = head ?? {};
        return [respond(exchange, { status, contentType, headers, bytes: ownBytes(item.bytes), warnings: [] })];
      },
      ended: (reason) => {
        if (!this.#streams.delete(exchange)) return [];
        if (head?.status === 200) return [...stream.credit.cancel(), end(exchange, breakOf(request, reason))];
        return [respond(exchange, errorResponse(serviceUnavailable('the API server is not running', 1)))];
      },
    });
    const stream: Stream = {
      id: subscribing.id,
      credit: new StreamCredit(this.#budget, exchange, subscribing.id),
      unsent: [],
    };
    this.#streams.set(exchange, stream);
    return [subscribing];
  }

  /** Ignores a message of the client. The listener must go on reading, to respond to pings and to notice the end. */
  received(exchange: number): readonly Effect[] {
    return this.#streams.has(exchange) ? [http({ type: 'receive', exchange, messages: 1 })] : [];
  }

  /** Returns the credit of an item when the last of its messages has been sent. */
  written(exchange: number): readonly Effect[] {
    const stream = this.#streams.get(exchange);
    const count = stream?.unsent.shift();
    if (stream === undefined || count === undefined) return [];
    if (count === 1) return stream.credit.written();
    stream.unsent.unshift(count - 1);
    return [];
  }

  /** Ends the stream of a client that has disconnected. */
  closed(exchange: number): readonly Effect[] {
    const id = this.#streams.get(exchange)?.id;
    this.#streams.delete(exchange);
    return id !== undefined && this.#exchanges.close(id) ? [{ type: 'unsubscribe', id }] : [];
  }

  endAll(): readonly Effect[] {
    return [...this.#streams.values()].flatMap(({ id }) => [
      { type: 'unsubscribe', id },
      ...this.#exchanges.take({ type: 'ended', id, reason: 'peerFailed' }),
    ]);
  }
}

function send(exchange: number, { id, credit, unsent }: Stream, messages: readonly Uint8Array[]): readonly Effect[] {
  if (messages.length === 0) return [{ type: 'credit', id, messages: 1 }];
  credit.sent();
  unsent.push(messages.length);
  return messages.map((bytes) => http({ type: 'write', exchange, bytes }));
}
