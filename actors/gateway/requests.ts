/**
 * Passes the gateway's HTTP requests on to the API server actor. Each watch and each log becomes a stream, and each
 * other request an ask. An exchange is the number of one HTTP request. Requests are cancelled when the client
 * disconnects.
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
import { replyMargin, smallReplyBytes } from '../../src/runtime/actor/limits.ts';
import { askRequest, subscription } from '../../src/runtime/actor/messages.ts';
import type { ReplyBudget } from '../../src/runtime/actor/reply-budget.ts';
import { StreamCredit } from '../../src/runtime/actor/stream-credit.ts';
import { end, http, respond } from './listener-effects.ts';

/** The number of chunks that may be sent to a client before it has read the first one. */
export const streamCredit = 4;
/**
 * Up to `unreservedReadsMax` concurrent reads may get a response of up to `unreservedBytes` without first reserving
 * room in the reply budget, which limits the memory held for slow clients.
 */
const unreservedReadsMax = 32;
const unreservedBytes = 512 * 1024;
/** The time in which the API server can still respond that a request has reached its time limit. */
const responseGraceMs = 1_000;

export class Requests {
  readonly #apiServer: ApiServerRef;
  readonly #exchanges: Exchanges;
  readonly #budget: ReplyBudget;
  /** The ids of open asks and streams, by the number of their HTTP exchange. */
  readonly #asks = new Map<number, number>();
  readonly #streams = new Map<number, { readonly id: number; readonly credit: StreamCredit }>();
  /** The exchanges of the reads that have the limit `unreservedBytes`. */
  readonly #unreserved = new Set<number>();

  constructor(apiServer: ApiServerRef, exchanges: Exchanges, budget: ReplyBudget) {
    this.#budget = budget;
    this.#apiServer = apiServer;
    this.#exchanges = exchanges;
  }

  open(exchange: number, request: HttpRequest): readonly Effect[] {
    const translation = translateRequest(request);
    switch (translation.type) {
      case 'refuse':
        return [respond(exchange, translation.response)];
      case 'call': {
        const { request: call, isYaml } = translation;
        return this.#ask(exchange, isDeferrable(call) ? paced(call, this.#firstLimit(exchange)) : call, isYaml);
      }
      case 'open':
        return this.#subscribe(exchange, paced(translation.request));
    }
  }

  /** Records that a chunk has been written to the client. */
  written(exchange: number): readonly Effect[] {
    return this.#streams.get(exchange)?.credit.written() ?? [];
  }

  /** Cancels the request of a client that has disconnected. */
  closed(exchange: number): readonly Effect[] {
    const asked = this.#asks.get(exchange);
    const subscribed = this.#streams.get(exchange)?.id;
    this.#asks.delete(exchange);
    this.#unreserved.delete(exchange);
    this.#streams.delete(exchange);
    if (asked !== undefined && this.#exchanges.close(asked)) return [{ type: 'cancelAsk', id: asked }];
    if (subscribed !== undefined && this.#exchanges.close(subscribed)) return [{ type: 'unsubscribe', id: subscribed }];
    return [];
  }

  /** Ends all watches and logs. */
  endStreams(): readonly Effect[] {
    return [...this.#streams.values()].flatMap(({ id }) => [
      { type: 'unsubscribe', id },
      ...this.#exchanges.take({ type: 'ended', id, reason: 'peerFailed' }),
    ]);
  }

  /**
   * Returns the largest response that the first attempt of a read may get. A larger one makes the gateway reserve room
   * and repeat the read, which costs about a third more, so the limit is generous while the reply budget has room.
   */
  #firstLimit(exchange: number): number {
    if (this.#unreserved.size >= unreservedReadsMax || !this.#budget.hasRoom(exchange)) return smallReplyBytes;
    this.#unreserved.add(exchange);
    return unreservedBytes;
  }

  #ask(exchange: number, request: ApiRequest, isYaml: boolean): readonly Effect[] {
    const timeoutMs = (isRead(request) ? apiReadTimeoutMs : apiCallTimeoutMs) + responseGraceMs;
    const asked = askRequest(this.#apiServer, 'call', request, timeoutMs);
    const asking = this.#exchanges.ask(asked, (outcome) => {
      this.#asks.delete(exchange);
      this.#unreserved.delete(exchange);
      const response = responseOf(outcome, isRead(request));
      if (response.deferredBytes !== undefined) return this.#defer(exchange, request, isYaml, response);
      const shown = isYaml && outcome.type === 'reply' ? asYaml(response) : response;
      return [...this.#budget.sending(exchange, shown.bytes.length), respond(exchange, shown)];
    });
    this.#asks.set(exchange, asking.id);
    return [asking];
  }

  /** Repeats a read when there is room for its response. */
  #defer(
    exchange: number,
    request: ApiRequest,
    isYaml: boolean,
    { deferredBytes = 0, headers }: ApiResponse,
  ): readonly Effect[] {
    const replyBytesMax = Math.ceil(deferredBytes * replyMargin);
    const auditId = headers['Audit-Id'];
    const again = { ...request, replyBytesMax, ...(auditId === undefined ? {} : { auditId }) };
    return [
      ...this.#budget.releaseAll(exchange),
      ...this.#budget.reserve(exchange, replyBytesMax, () => this.#ask(exchange, again, isYaml)),
    ];
  }

  #subscribe(exchange: number, request: ResourceRequest): readonly Effect[] {
    let hasBegun = false;
    const opened = subscription(this.#apiServer, 'open', request, streamCredit);
    const subscribing: SubscribeEffect = this.#exchanges.subscribe(opened, {
      item: (item) => {
        if (item.type === 'chunk') {
          if (item.nextBytes !== undefined) return credit.announced(item.nextBytes);
          credit.sent();
          return [http({ type: 'write', exchange, bytes: item.bytes })];
        }
        hasBegun = true;
        return [
          http({ type: 'begin', exchange, status: item.status, headers: responseHeaders(item) }),
          { type: 'credit', id: subscribing.id, messages: 1 },
        ];
      },
      ended: (reason) => {
        this.#streams.delete(exchange);
        return [
          ...credit.cancel(),
          hasBegun ? end(exchange, breakOf(request, reason)) : respond(exchange, unanswered(true)),
        ];
      },
    });
    const credit = new StreamCredit(this.#budget, exchange, subscribing.id);
    this.#streams.set(exchange, { id: subscribing.id, credit });
    return [subscribing];
  }
}

/** Returns a request whose large response or chunks the API server keeps back until there is room for them. */
export function paced<Request extends ApiRequest>(request: Request, replyBytesMax = smallReplyBytes): Request {
  return { replyBytesMax, ...request };
}

/**
 * Returns whether a request may be repeated if its response is too large. Most subresources may not, because they can
 * lead to another program, which would see the request twice.
 */
function isDeferrable(request: ApiRequest): boolean {
  if (request.type === 'nonResource') return request.verb === 'get';
  return isRead(request) && (request.subresource === '' || request.subresource === 'status');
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
