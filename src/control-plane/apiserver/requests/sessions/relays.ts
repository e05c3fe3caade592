/**
 * Relays container logs from kubelets to the clients of pods/log, item by item. Flow control uses credit, which is the
 * number of items that the client is ready to receive. It is passed on to the kubelet, except for one item for the head
 * of the response (status and headers). The head is sent with the first item, because the kubelet may refuse the
 * request. If a container writes nothing, the head is sent after a short time, so that the client sees that it is
 * connected.
 */

import { utf8Text } from '../../../../base/bytes.ts';
import { StatusError, type StatusReason } from '../../../../kubernetes/api/status.ts';
import { serviceUnavailable } from '../../../../kubernetes/api/status-errors.ts';
import type { ApiStreamItem } from '../../../../kubernetes/protocol/apiserver.ts';
import { type KubeletLogsItem, silentKubeletText } from '../../../../kubernetes/protocol/kubelet.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { Exchanges } from '../../../../runtime/actor/exchanges.ts';
import type { StreamEndReason } from '../../../../runtime/actor/failure.ts';
import type { StreamId } from '../../../../runtime/actor/input.ts';
import { reliably, subscription } from '../../../../runtime/actor/messages.ts';
import { type HandlerResult, statusResponse } from '../../objects/calls/handler-result.ts';
import { relayHeadMs } from '../../objects/limits.ts';
import type { OpenRequest } from '../metrics/request-metrics.ts';

const timerPrefix = 'relay-head:';

interface Relay {
  readonly stream: StreamId;
  readonly subscription: number;
  readonly contentType: string;
  readonly counted: OpenRequest;
  isHeadSent: boolean;
  /** The credit of the client that is reserved for the head. */
  owed: number;
}

const reasons: Readonly<Record<number, StatusReason>> = {
  400: 'BadRequest',
  404: 'NotFound',
  503: 'ServiceUnavailable',
};

export class Relays {
  readonly #byStream = new Map<StreamId, Relay>();
  readonly #exchanges: Exchanges;

  constructor(exchanges: Exchanges) {
    this.#exchanges = exchanges;
  }

  open(
    stream: StreamId,
    response: HandlerResult & { readonly type: 'relay' },
    credit: number,
    counted: OpenRequest,
  ): readonly Effect[] {
    const { to, request, contentType } = response;
    const subscribing = this.#exchanges.subscribe(
      reliably(subscription(to, 'logs', request, Math.max(0, credit - 1))),
      {
        item: (item) => this.#item(relay, item),
        ended: (reason) => this.#ended(relay, reason),
      },
    );
    const owed = credit === 0 ? 1 : 0;
    const relay: Relay = { stream, subscription: subscribing.id, contentType, counted, isHeadSent: false, owed };
    this.#byStream.set(stream, relay);
    const timer: Effect = { type: 'timer', key: timerPrefix + stream, afterMs: relayHeadMs };
    return [subscribing, timer];
  }

  grant(stream: StreamId, messages: number): readonly Effect[] {
    const relay = this.#byStream.get(stream);
    if (relay === undefined) return [];
    const passed = messages - relay.owed;
    relay.owed = 0;
    return passed === 0 ? [] : [{ type: 'credit', id: relay.subscription, messages: passed }];
  }

  #item(relay: Relay, { bytes, status }: KubeletLogsItem): readonly Effect[] {
    if (status !== 200 && !relay.isHeadSent) {
      const message = utf8Text(bytes).trim();
      return this.#refuse(relay, new StatusError(status, reasons[status] ?? 'InternalError', message));
    }
    return [...this.#head(relay), emit(relay, { type: 'chunk', bytes })];
  }

  #ended(relay: Relay, reason: StreamEndReason): readonly Effect[] {
    if (reason !== 'completed' && !relay.isHeadSent) {
      return this.#refuse(relay, serviceUnavailable(silentKubeletText, 1));
    }
    const effects = this.#head(relay);
    this.#forget(relay, 200);
    return [...effects, { type: 'end', stream: relay.stream, reason }];
  }

  /** Sends the head when its timer fires; returns null for other timers. */
  timer(key: string): readonly Effect[] | null {
    if (!key.startsWith(timerPrefix)) return null;
    const relay = this.#byStream.get(Number(key.slice(timerPrefix.length)));
    return relay === undefined || relay.owed > 0 ? [] : this.#head(relay);
  }

  /** Closes the stream of the kubelet, because the client has disconnected. */
  close(stream: StreamId): readonly Effect[] {
    const relay = this.#byStream.get(stream);
    if (relay === undefined) return [];
    this.#forget(relay, 200);
    return [{ type: 'unsubscribe', id: relay.subscription }];
  }

  #head(relay: Relay): readonly Effect[] {
    if (relay.isHeadSent) return [];
    relay.isHeadSent = true;
    return [emit(relay, { type: 'head', status: 200, contentType: relay.contentType, headers: {} })];
  }

  /** Responds with a Status instead of logs. */
  #refuse(relay: Relay, { status }: StatusError): readonly Effect[] {
    this.#forget(relay, status.code);
    const { bytes, ...head } = statusResponse(status);
    return [
      { type: 'unsubscribe', id: relay.subscription },
      emit(relay, { type: 'head', ...head }),
      emit(relay, { type: 'chunk', bytes }),
      { type: 'end', stream: relay.stream, reason: 'completed' },
    ];
  }

  #forget(relay: Relay, code: number): void {
    relay.counted.ended(code);
    this.#byStream.delete(relay.stream);
    this.#exchanges.close(relay.subscription);
  }
}

function emit({ stream }: Relay, body: ApiStreamItem): Effect {
  return { type: 'emit', stream, body };
}
