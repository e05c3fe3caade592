/**
 * Creates the effects with which the gateway actor sends commands to its listener, which is its HTTPS server. An
 * exchange is the number of one HTTP request.
 */

import { responseHeaders } from '../../src/control-plane/apiserver/requests/gateway/response-headers.ts';
import type { ListenerCommand } from '../../src/kubernetes/ports/listener-port.ts';
import type { ApiResponse } from '../../src/kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';

export function http(command: ListenerCommand): Effect {
  return { type: 'io', port: 'http', command };
}

/** Sends a complete reply. */
export function respond(exchange: number, response: ApiResponse): Effect {
  const { status, bytes: body } = response;
  return http({ type: 'respond', exchange, status, headers: responseHeaders(response), body });
}

/** Ends a response. With a `failure`, its client sees that it is incomplete. */
export function end(exchange: number, failure: string | null): Effect {
  return http(failure === null ? { type: 'end', exchange } : { type: 'end', exchange, failure });
}
