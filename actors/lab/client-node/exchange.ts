/** One HTTP request to a cluster and its answer, without a socket. The request is translated as in a gateway. */

import { errorResponse } from '../../../src/control-plane/apiserver/objects/calls/answer.ts';
import { responseHeaders } from '../../../src/control-plane/apiserver/requests/gateway/response-headers.ts';
import { translateRequest } from '../../../src/control-plane/apiserver/requests/gateway/translate.ts';
import { StatusError } from '../../../src/kubernetes/api/status.ts';
import { serviceUnavailable } from '../../../src/kubernetes/api/status-errors.ts';
import type { ApiResponse, ResourceRequest } from '../../../src/kubernetes/protocol/apiserver.ts';
import type { HttpHeaders, HttpRequest } from '../../../src/runtime/ports/listener-port.ts';
import type { ApiClient } from '../../cluster/api/api-client.ts';

/** Takes an answer: the head once, then the body, then the end. */
export interface AnswerTaker {
  readonly head: (status: number, headers: HttpHeaders) => void;
  readonly write: (bytes: Uint8Array) => void;
  readonly end: () => void;
}

/**
 * Sends a request to the API servers. Returns a function that cancels the request. After the cancellation, nothing more
 * is delivered.
 */
export function exchange(
  api: ApiClient,
  http: Pick<HttpRequest, 'method' | 'target' | 'headers' | 'body'>,
  answer: AnswerTaker,
): () => void {
  const certificate = { user: 'kubernetes-admin', groups: ['system:masters'] };
  const translation = translateRequest({ ...http, certificate });
  if (translation.type === 'open') return follow(api, translation.request, answer);
  let hasLeft = false;
  const respond = (response: ApiResponse): void => {
    if (!hasLeft) respondWith(response, answer);
  };
  if (translation.type === 'refuse') respond(translation.response);
  else void api.send(translation.request).catch(responseOf).then(respond);
  return () => {
    hasLeft = true;
  };
}

/** Without an API server that answers, the client gets the status that a load balancer would send. */
function responseOf(error: unknown): ApiResponse {
  return errorResponse(error instanceof StatusError ? error : serviceUnavailable(String(error), 1));
}

function follow(api: ApiClient, request: ResourceRequest, answer: AnswerTaker): () => void {
  let hasBegun = false;
  const subscription = api.open(request).subscribe({
    next: (item) => {
      if (item.type === 'chunk') return answer.write(item.bytes);
      hasBegun = true;
      answer.head(item.status, responseHeaders(item));
    },
    error: (error: unknown) => (hasBegun ? answer.end() : respondWith(responseOf(error), answer)),
    complete: () => {
      if (hasBegun) answer.end();
      else respondWith(errorResponse(serviceUnavailable('no API server is running', 1)), answer);
    },
  });
  return () => subscription.unsubscribe();
}

function respondWith(response: ApiResponse, answer: AnswerTaker): void {
  answer.head(response.status, responseHeaders(response));
  answer.write(response.bytes);
  answer.end();
}
