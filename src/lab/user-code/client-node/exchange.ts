/**
 * Passes one HTTP request of @kubernetes/client-node to a simulated cluster and streams the response back, without a
 * socket. The request is translated as the cluster's HTTP gateway would do it. `agent.ts` and `dispatcher.ts` use this.
 */

import {
  catchError,
  concat,
  concatMap,
  defer,
  EMPTY,
  from,
  type Observable,
  type Subscription,
  tap,
  throwError,
} from 'rxjs';
import { concatBytes } from '../../../base/bytes.ts';
import type { ApiClient } from '../../../cluster/api/api-client.ts';
import { errorResponse } from '../../../control-plane/apiserver/objects/calls/handler-result.ts';
import { responseHeaders } from '../../../control-plane/apiserver/requests/gateway/response-headers.ts';
import { type Translation, translateRequest } from '../../../control-plane/apiserver/requests/gateway/translate.ts';
import { StatusError } from '../../../kubernetes/api/status.ts';
import { serviceUnavailable } from '../../../kubernetes/api/status-errors.ts';
import type { HttpHeaders, HttpRequest } from '../../../kubernetes/ports/listener-port.ts';
import type { ApiResponse, ApiStreamItem } from '../../../kubernetes/protocol/apiserver.ts';

/** A request whose body may still be on its way. */
export interface Query extends Pick<HttpRequest, 'method' | 'target' | 'headers'> {
  readonly body: AsyncIterable<Uint8Array> | null;
}

/** Takes a response: the head once, then the body, then the end. */
export interface ResponseSink {
  readonly head: (status: number, headers: HttpHeaders) => void;
  readonly write: (bytes: Uint8Array) => void;
  readonly end: () => void;
  /** Replaces the end if the body is incomplete. */
  readonly fail: (error: Error) => void;
}

const certificate = { user: 'kubernetes-admin', groups: ['system:masters'] };

/** Sends a request to the API servers. After the end of the subscription, nothing more is delivered. */
export function exchange(api: ApiClient, request: Query, response: ResponseSink): Subscription {
  return from(bytesOf(request.body))
    .pipe(concatMap((body) => responseTo(api, translateRequest({ ...request, body, certificate }))))
    .subscribe({
      next: (item) =>
        item.type === 'head' ? response.head(item.status, responseHeaders(item)) : response.write(item.bytes),
      complete: response.end,
      error: response.fail,
    });
}

async function bytesOf(body: Query['body']): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const part of body ?? []) parts.push(part);
  return concatBytes(parts);
}

function responseTo(api: ApiClient, translation: Translation): Observable<ApiStreamItem> {
  if (translation.type === 'refuse') return from(itemsOf(translation.response));
  let hasBegun = false;
  // Without an API server that responds, the client gets the status that a load balancer would send.
  const unanswered = (error: unknown) =>
    itemsOf(errorResponse(error instanceof StatusError ? error : serviceUnavailable(String(error), 1)));
  const items$ =
    translation.type === 'open'
      ? api.open(translation.request)
      : from(api.send(translation.request)).pipe(concatMap(itemsOf));
  const end$ = defer(() => (hasBegun ? EMPTY : unanswered('no API server is running')));
  return concat(items$, end$).pipe(
    tap(() => (hasBegun = true)),
    catchError((error) => (hasBegun ? throwError(() => error) : unanswered(error))),
  );
}

function itemsOf({ bytes, ...head }: ApiResponse): readonly ApiStreamItem[] {
  return [
    { ...head, type: 'head' },
    { type: 'chunk', bytes },
  ];
}
