/**
 * Passes HTTP requests on to the API server. Each watch and each log is a stream, and each other request is an ask.
 * They are cancelled when the client disconnects.
 */

import { errorResponse } from '../../src/control-plane/apiserver/objects/calls/handler-result.ts';
import { responseHeaders } from '../../src/control-plane/apiserver/requests/gateway/response-headers.ts';
import { breakOf } from '../../src/control-plane/apiserver/requests/gateway/stream-end.ts';
import { translateRequest } from '../../src/control-plane/apiserver/requests/gateway/translate.ts';
import { serviceUnavailable, timeout } from '../../src/kubernetes/api/status-errors.ts';
import { isRead } from '../../src/kubernetes/client/retry.ts';
import { asYaml } from '../../src/kubernetes/http/yaml-response.ts';
import type { HttpRequest } from '../../src/kubernetes/ports/listener-port.ts';
import {
  type ApiRequest,
  type ApiResponse,
  type ApiServerRef,
  apiCallTimeoutMs,
  apiReadTimeoutMs,
  type ResourceRequest,
} from '../../src/kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import type { Exchanges, SubscribeEffect } from '../../src/runtime/actor/exchanges.ts';
import type { AskOutcome } from '../../src/runtime/actor/flow.ts';
import { askRequest, subscription } from '../../src/runtime/actor/messages.ts';
import { end, http, respond } from './listener-effects.ts';

/** The number of chunks that may be sent to a client before it has read the first one. */
const streamCredit = 16;
/** The time in which the API server can still respond that a request has reached its time limit. */
const responseGraceMs = 1_000;

export class Requests {
  readonly #apiServer: ApiServerRef;
  readonly #exchanges: Exchanges;
  /** The ids of open asks and streams, by the number of their HTTP exchange. */
  readonly #asks = new Map<number, number>();
  readonly #streams = new Map<number, number>();

  constructor(apiServer: ApiServerRef, exchanges: Exchanges) {
    this.#apiServer = apiServer;
    this.#exchanges = exchanges;
  }

  open(exchange: number, request: HttpRequest): readonly Effect[] {
    const translation = translateRequest(request);
    switch (translation.type) {
      case 'refuse':
        return [respond(exchange, translation.response)];
      case 'call':
        return this.#ask(exchange, translation.request, translation.isYaml);
      case 'open':
        return this.#subscribe(exchange, translation.request);
    }
  }

  /** Records that a chunk has been written to the client. */
  written(exchange: number): readonly Effect[] {
    const id = this.#streams.get(exchange);
    return id === undefined ? [] : [{ type: 'credit', id, messages: 1 }];
  }

  /** Cancels the request of a client that has disconnected. */
  closed(exchange: number): readonly Effect[] {
    const asked = this.#asks.get(exchange);
    const subscribed = this.#streams.get(exchange);
    this.#asks.delete(exchange);
    this.#streams.delete(exchange);
    if (asked !== undefined && this.#exchanges.close(asked)) return [{ type: 'cancelAsk', id: asked }];
    if (subscribed !== undefined && this.#exchanges.close(subscribed)) return [{ type: 'unsubscribe', id: subscribed }];
    return [];
  }

  /** Ends all watches and logs. */
  endStreams(): readonly Effect[] {
    return [...this.#streams.values()].flatMap((id) => [
      { type: 'unsubscribe', id },
      ...this.#exchanges.take({ type: 'ended', id, reason: 'peerFailed' }),
    ]);
  }

  #ask(exchange: number, request: ApiRequest, isYaml: boolean): readonly Effect[] {
    const timeoutMs = (isRead(request) ? apiReadTimeoutMs : apiCallTimeoutMs) + responseGraceMs;
    const asked = askRequest(this.#apiServer, 'call', request, timeoutMs);
    const asking = this.#exchanges.ask(asked, (outcome) => {
      this.#asks.delete(exchange);
      const response = responseOf(outcome, isRead(request));
      return [respond(exchange, isYaml && outcome.type === 'reply' ? asYaml(response) : response)];
    });
    this.#asks.set(exchange, asking.id);
    return [asking];
  }

  #subscribe(exchange: number, request: ResourceRequest): readonly Effect[] {
    let hasBegun = false;
    const opened = subscription(this.#apiServer, 'open', request, streamCredit);
    const subscribing: SubscribeEffect = this.#exchanges.subscribe(opened, {
      item: (item) => {
        if (item.type === 'chunk') return [http({ type: 'write', exchange, bytes: item.bytes })];
        hasBegun = true;
        return [
          http({ type: 'begin', exchange, status: item.status, headers: responseHeaders(item) }),
          { type: 'credit', id: subscribing.id, messages: 1 },
        ];
      },
      ended: (reason) => {
        this.#streams.delete(exchange);
        return [hasBegun ? end(exchange, breakOf(request, reason)) : respond(exchange, unanswered(true))];
      },
    });
    this.#streams.set(exchange, subscribing.id);
    return [subscribing];
  }
}

/**
 * Returns the response for the client. A read can always be repeated, and clients do this if the response has
 * `Retry-After`.
 */
function responseOf(outcome: AskOutcome<ApiResponse>, isReading: boolean): ApiResponse {
  return outcome.type === 'reply' ? outcome.reply : unanswered(outcome.failure.definite || isReading);
}

/** Returns the response for the client if the API server has not replied. `definite`: the request had no effect. */
function unanswered(definite: boolean): ApiResponse {
  return errorResponse(
    definite
      ? serviceUnavailable('the API server is not running', 1)
      : timeout('the API server did not respond in time'),
  );
}
