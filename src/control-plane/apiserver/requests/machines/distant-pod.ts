/**
 * Passes requests for logs of and sessions with pods on to an API server of the machine that has the pod. It acts for
 * the user by impersonation, so the other API server checks the user's permissions again.
 */
import { forwardTargetOf, parseForwardName } from '../../../../kubernetes/http/forwarding.ts';
import type { SessionRequest } from '../../../../kubernetes/protocol/session.ts';
import { memberOf } from '../../../../runtime/actor/address.ts';
import type { Call } from '../../objects/calls/call.ts';
import type { HandlerResult } from '../../objects/calls/handler-result.ts';
import type { RequestEnvironment } from '../environment.ts';
import { forwardedRequest } from '../extensions/forwarded-request.ts';
import { extensionTimeoutMs } from '../extensions/limits.ts';
import { protocolHeaders } from '../extensions/upgrade.ts';
import { orderTo, otherMachineOf } from './machine-request.ts';

/** Returns the response of a handler, or redirects it if its kubelet is on another machine. */
export function whereItRuns(
  environment: RequestEnvironment,
  { request, user }: Call,
  response: HandlerResult,
): HandlerResult {
  if (response.type !== 'session' && response.type !== 'relay') return response;
  const nodeName = memberOf(response.to);
  const machine = otherMachineOf(environment, nodeName);
  if (machine === null) return response;
  const forwarded = forwardedRequest(request, user, 'impersonate');
  const headers = { ...forwarded.headers, ...protocolHeaders(request) };
  const target =
    response.type === 'session' ? targetOf(request.name, forwarded.target, response.session) : forwarded.target;
  const order = orderTo(machine, environment, { ...forwarded, headers, target }, extensionTimeoutMs);
  return response.type === 'session'
    ? { type: 'upgrade', order }
    : { type: 'extension', order, isWatch: false, cache: null };
}

/** Returns the path for the other API server. The proxy of a Service becomes that of the chosen pod. */
function targetOf(name: string, asked: string, { namespace, pod, target }: Omit<SessionRequest, 'sessionId'>): string {
  const forwarded = forwardTargetOf(asked);
  if (forwarded === null || target.type !== 'connect') return asked;
  const scheme = parseForwardName(name)?.scheme === 'https' ? 'https:' : '';
  const { path, query } = forwarded;
  return `/api/v1/namespaces/${namespace}/pods/${scheme}${pod}:${target.port}/proxy${path}${query}`;
}
