/**
 * Relays sessions (exec, attach, port-forward and proxy streams) between the gateway, which has the client's
 * connection, and the kubelet. Input and flow-control credit are passed on directly, so nothing is buffered here. If
 * one side ends, the session ends on the other side, too.
 */

import type { KubeletProtocol } from '../../../../kubernetes/protocol/kubelet.ts';
import type { RuntimeFailure } from '../../../../kubernetes/protocol/runtime.ts';
import {
  type KubeletSessionItem,
  noSession,
  type SessionInput,
  type SessionRequest,
  type SessionSize,
  sessionInputTimeoutMs,
} from '../../../../kubernetes/protocol/session.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { Exchanges, StreamReader } from '../../../../runtime/actor/exchanges.ts';
import type { RequestId, StreamId } from '../../../../runtime/actor/input.ts';
import { askRequest, reliably, subscription, tell } from '../../../../runtime/actor/messages.ts';
import type { ActorPath } from '../../../../runtime/actor/protocol.ts';
import type { OpenRequest } from '../metrics/request-metrics.ts';

/** The kubelet of a session, and the request that opens it there. */
export interface SessionRoute {
  readonly to: ActorPath<KubeletProtocol>;
  readonly request: SessionRequest;
  /** The number of items that the client can still receive. */
  readonly credit: number;
}

interface Relay {
  readonly stream: StreamId;
  readonly subscription: number;
  readonly sessionId: string;
  readonly to: ActorPath<KubeletProtocol>;
  readonly counted: OpenRequest;
}

/**
 * The status code with which sessions are counted, as in kube-apiserver. The client receives its response from the
 * container or the pod, so the API server does not know the code.
 */
const unknownCode = 0;

const unanswered: RuntimeFailure = {
  type: 'failed',
  code: 'timedOut',
  message: 'the input of the session was not read in time',
};

export class SessionRelays {
  readonly #exchanges: Exchanges;
  readonly #byStream = new Map<StreamId, Relay>();
  readonly #bySession = new Map<string, Relay>();
  /** The id of the request to the kubelet, for each request with input. */
  readonly #asks = new Map<RequestId, number>();

  constructor(exchanges: Exchanges) {
    this.#exchanges = exchanges;
  }

  /** The number of open sessions. */
  get size(): number {
    return this.#byStream.size;
  }

  /** Opens a session. Its items go to `reader`. */
  open(
    stream: StreamId,
    { to, request, credit }: SessionRoute,
    reader: StreamReader<KubeletSessionItem>,
    counted: OpenRequest,
  ): readonly Effect[] {
    const { sessionId } = request;
    if (this.#bySession.has(sessionId)) {
      counted.ended(unknownCode);
      return [{ type: 'end', stream, reason: 'rejected' }];
    }
    const subscribing = this.#exchanges.subscribe(reliably(subscription(to, 'session', request, credit)), {
      item: (item) => reader.item(item),
      ended: (reason) => {
        this.#forget(relay, unknownCode);
        return reader.ended(reason);
      },
    });
    const relay: Relay = { stream, subscription: subscribing.id, sessionId, to, counted };
    this.#byStream.set(stream, relay);
    this.#bySession.set(sessionId, relay);
    return [subscribing];
  }

  grant(stream: StreamId, messages: number): readonly Effect[] {
    const relay = this.#byStream.get(stream);
    return relay === undefined ? [] : [{ type: 'credit', id: relay.subscription, messages }];
  }

  /**
   * Closes the session with the kubelet, because the client has disconnected or was refused. `code` is the status code
   * of the refusal.
   */
  close(stream: StreamId, code = unknownCode): readonly Effect[] {
    const relay = this.#byStream.get(stream);
    if (relay === undefined) return [];
    this.#forget(relay, code);
    this.#exchanges.close(relay.subscription);
    return [{ type: 'unsubscribe', id: relay.subscription }];
  }

  input(request: RequestId, input: SessionInput): readonly Effect[] {
    const relay = this.#bySession.get(input.sessionId);
    if (relay === undefined) return [{ type: 'reply', request, body: noSession(input.sessionId) }];
    const asked = reliably(askRequest(relay.to, 'sendInput', input, sessionInputTimeoutMs));
    const asking = this.#exchanges.ask(asked, (outcome) => {
      this.#asks.delete(request);
      return [{ type: 'reply', request, body: outcome.type === 'reply' ? outcome.reply : unanswered }];
    });
    this.#asks.set(request, asking.id);
    return [asking];
  }

  resize(size: SessionSize): readonly Effect[] {
    const relay = this.#bySession.get(size.sessionId);
    if (relay === undefined) return [];
    return [tell(relay.to, 'resizeSession', size, { coalesce: size.sessionId })];
  }

  /** Cancels the input of a sender that has disconnected. */
  cancel(request: RequestId): readonly Effect[] {
    const id = this.#asks.get(request);
    if (id === undefined) return [];
    this.#asks.delete(request);
    this.#exchanges.close(id);
    return [{ type: 'cancelAsk', id }];
  }

  #forget({ stream, sessionId, counted }: Relay, code: number): void {
    counted.ended(code);
    this.#byStream.delete(stream);
    this.#bySession.delete(sessionId);
  }
}
