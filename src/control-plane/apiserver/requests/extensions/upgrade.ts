/**
 * Handles upgraded connections to extension API servers, such as exec and port-forward. The API server only returns the
 * address and the user. The listener that has the client's connection connects to the extension API server and joins
 * the two connections.
 */

import { badRequest } from '../../../../kubernetes/api/status-errors.ts';
import type { ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { authorizeRequest } from '../../access/authorization.ts';
import { identify } from '../../access/impersonation.ts';
import type { HandlerResult } from '../../objects/calls/handler-result.ts';
import { awaitBarrier } from '../../objects/storage/store-client.ts';
import type { RequestEnvironment } from '../environment.ts';
import type { ForwardedHeaders } from './forwarded-request.ts';
import { orderFor } from './handle.ts';

/** The prefix of a token that a browser sends as a WebSocket protocol, because it cannot set other headers. */
const hiddenToken = 'base64url.bearer.authorization.k8s.io.';

/** Throws StatusError BadRequest if no extension API server serves the resource. */
export function* handleExtensionUpgrade(
  environment: RequestEnvironment,
  request: ResourceRequest,
): Flow<HandlerResult> {
  const user = yield* identify(environment, request);
  yield* authorizeRequest(environment, user, request);
  const { registered } = environment.extensions;
  // The APIService may have been created at another API server a moment ago.
  if (registered.find(request) === undefined) yield* awaitBarrier(environment);
  const extension = registered.find(request);
  if (extension === undefined) throw badRequest('no upgrade is possible');
  const order = orderFor(environment, request, user, extension);
  if ('type' in order) return order;
  return { type: 'upgrade', order: { ...order, headers: { ...order.headers, ...protocolHeaders(request) } } };
}

/**
 * Returns the headers for the choice of a protocol. SPDY protocols are sent in separate headers, because old servers do
 * not understand lists.
 */
export function protocolHeaders({ sent }: ResourceRequest): ForwardedHeaders {
  const headers: Record<string, string | readonly string[]> = {};
  for (const [name, value] of Object.entries(sent?.headers ?? {})) {
    if (name === 'x-stream-protocol-version') headers[name] = listOf(value);
    else if (name === 'sec-websocket-protocol') {
      const protocols = listOf(value).filter((protocol) => !protocol.startsWith(hiddenToken));
      if (protocols.length > 0) headers[name] = protocols.join(', ');
    } else if (name.startsWith('sec-websocket-')) headers[name] = value;
  }
  return headers;
}

function listOf(value: string): readonly string[] {
  return value.split(',').map((each) => each.trim());
}
