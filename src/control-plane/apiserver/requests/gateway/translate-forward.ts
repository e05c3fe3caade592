/**
 * Translates an HTTP request for pods/proxy or services/proxy into two parts: an API request that opens a session (a
 * byte stream) to the target port of a pod, and the handshake with which the gateway forwards the HTTP request over it.
 */

import { emptyBytes } from '../../../../base/bytes.ts';
import { badRequest } from '../../../../kubernetes/api/status-errors.ts';
import { type ForwardHandshake, forwardHandshake, forwardTargetOf } from '../../../../kubernetes/http/forwarding.ts';
import type { HttpRequest } from '../../../../kubernetes/ports/listener-port.ts';
import type { ApiResponse, ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import { bareRequest, orRefused, type Refused, readRequest } from './translate.ts';

export type ForwardTranslation =
  | { readonly type: 'session'; readonly request: ResourceRequest; readonly handshake: ForwardHandshake }
  /** The gateway responds to this request itself. */
  | Refused;

export function translateForward(http: HttpRequest): ForwardTranslation {
  return orRefused(() => translate(http));
}

function translate(http: HttpRequest): ForwardTranslation {
  const { info, identity } = readRequest(http);
  const target = forwardTargetOf(http.target);
  if (target === null || info.type !== 'resource') throw badRequest('no request for a port');
  const { prefix, path, query } = target;
  // Relative links of a page at the root work only if its path ends with a slash.
  if (path === '' && info.verb === 'get') return { type: 'refuse', response: redirection(`${prefix}/${query}`) };
  const { method, headers } = http;
  const request = { ...bareRequest(info, http, identity), sent: { method, target: http.target, headers } };
  return { type: 'session', request, handshake: forwardHandshake(info.name, target, http.headers) };
}

function redirection(location: string): ApiResponse {
  return { status: 301, contentType: 'text/plain', bytes: emptyBytes, warnings: [], headers: { location } };
}
