/**
 * The API server's side of sessions, which are the two-way streams of exec, attach, port-forward and proxy requests.
 * The opening request is authorized like any other, and then the session is relayed to the kubelet. Later input is not
 * authorized again: it must name the session's id, which only the session's client knows.
 */

import { StatusError, type StatusReason } from '../../../../kubernetes/api/status.ts';
import { badRequest, serviceUnavailable } from '../../../../kubernetes/api/status-errors.ts';
import type { ApiResponse, ApiSessionItem, ApiSessionRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import { silentKubeletText } from '../../../../kubernetes/protocol/kubelet.ts';
import type {
  KubeletSessionItem,
  SessionInput,
  SessionRequest,
  SessionSize,
} from '../../../../kubernetes/protocol/session.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { Exchanges, StreamReader } from '../../../../runtime/actor/exchanges.ts';
import type { FlowEnd, FlowRunner } from '../../../../runtime/actor/flow-runner.ts';
import type { RequestId, StreamId } from '../../../../runtime/actor/input.ts';
import { errorResponse, failureOf, type HandlerResult, statusResponse } from '../../objects/calls/handler-result.ts';
import { requestTimeoutMs } from '../../objects/limits.ts';
import type { RequestEnvironment } from '../environment.ts';
import { isExtensible } from '../extensions/registered-extensions.ts';
import { handleExtensionUpgrade } from '../extensions/upgrade.ts';
import { handleResource } from '../handlers/handle.ts';
import { openStream } from '../open-stream.ts';
import { SessionRelays } from './session-relays.ts';

const reasons: Readonly<Record<number, StatusReason>> = { 400: 'BadRequest', 404: 'NotFound' };

interface Opening {
  flow: number;
  credit: number;
  readonly sinceMs: number;
}

export class Sessions {
  readonly #environment: RequestEnvironment;
  readonly #runner: FlowRunner;
  readonly #relays: SessionRelays;
  readonly #openings = new Map<StreamId, Opening>();

  constructor(environment: RequestEnvironment, runner: FlowRunner, exchanges: Exchanges) {
    this.#environment = environment;
    this.#runner = runner;
    this.#relays = new SessionRelays(exchanges);
  }

  get size(): number {
    return this.#relays.size + this.#openings.size;
  }

  open(stream: StreamId, session: ApiSessionRequest, credit: number): readonly Effect[] {
    if (credit < 1) return [{ type: 'end', stream, reason: 'rejected' }];
    const opening: Opening = { flow: 0, credit, sinceMs: this.#environment.stamp.monotonicMs };
    this.#openings.set(stream, opening);
    const handle = isExtensible(session.request.group) ? handleExtensionUpgrade : handleResource;
    const flow = handle(this.#environment, session.request);
    const { id, effects } = this.#runner.start(flow, requestTimeoutMs, (end) =>
      this.#opened(stream, opening, session, end),
    );
    opening.flow = id;
    return effects;
  }

  grant(stream: StreamId, messages: number): readonly Effect[] {
    const opening = this.#openings.get(stream);
    if (opening === undefined) return this.#relays.grant(stream, messages);
    opening.credit += messages;
    return [];
  }

  /** Ends a session whose client has disconnected. */
  close(stream: StreamId): readonly Effect[] {
    const opening = this.#openings.get(stream);
    this.#openings.delete(stream);
    return opening === undefined ? this.#relays.close(stream) : this.#runner.cancel(opening.flow);
  }

  input(request: RequestId, input: SessionInput): readonly Effect[] {
    return this.#relays.input(request, input);
  }

  cancel(request: RequestId): readonly Effect[] {
    return this.#relays.cancel(request);
  }

  resize(size: SessionSize): readonly Effect[] {
    return this.#relays.resize(size);
  }

  #opened(stream: StreamId, opening: Opening, api: ApiSessionRequest, end: FlowEnd<HandlerResult>): readonly Effect[] {
    this.#openings.delete(stream);
    if (end.type === 'cancelled' && end.reason === 'caller') return [];
    if (end.type === 'returned' && end.result.type === 'upgrade') {
      return only(stream, { type: 'elsewhere', order: end.result.order });
    }
    const { requestMetrics, audit } = this.#environment;
    if (end.type !== 'returned' || end.result.type !== 'session') {
      const response = refusalOf(end);
      requestMetrics.replied(api.request, opening.sinceMs, response.status);
      return refuse(stream, audit?.replied(api.request, response) ?? response);
    }
    const { session, to } = end.result;
    const isPort = session.target.type === 'reach' && api.port !== null;
    const target = isPort ? ({ type: 'connect', port: api.port } as const) : session.target;
    const request: SessionRequest = { ...session, target, sessionId: api.sessionId };
    const route = { to, request, credit: opening.credit };
    const counted = openStream(this.#environment, api.request, opening.sinceMs, 101);
    return this.#relays.open(stream, route, this.#reader(stream, api.request.subresource), counted);
  }

  /**
   * Returns the reader of the kubelet's items, which passes them on. The first item accepts or refuses the session. If
   * the kubelet refuses, the client receives a Status.
   */
  #reader(stream: StreamId, subresource: string): StreamReader<KubeletSessionItem> {
    let isAccepted = false;
    return {
      item: (item) => {
        isAccepted = true;
        if (item.type !== 'refused') return [{ type: 'emit', stream, body: item }];
        const error =
          subresource === 'proxy'
            ? serviceUnavailable(`error trying to reach service: ${item.message}`)
            : new StatusError(item.status, reasons[item.status] ?? 'InternalError', item.message);
        return [...this.#relays.close(stream, error.status.code), ...refuse(stream, statusResponse(error.status))];
      },
      ended: (reason) =>
        isAccepted
          ? [{ type: 'end', stream, reason }]
          : refuse(stream, statusResponse(serviceUnavailable(silentKubeletText, 1).status)),
    };
  }
}

/** Returns the response to a request that does not lead to a session. */
function refusalOf(end: FlowEnd<HandlerResult>): ApiResponse {
  if (end.type !== 'returned') return errorResponse(failureOf(end));
  if (end.result.type === 'complete') return end.result.response;
  return statusResponse(badRequest('no session can be had here').status);
}

function refuse(stream: StreamId, response: ApiResponse): readonly Effect[] {
  return only(stream, { type: 'refused', response });
}

function only(stream: StreamId, body: ApiSessionItem): readonly Effect[] {
  return [
    { type: 'emit', stream, body },
    { type: 'end', stream, reason: 'completed' },
  ];
}
