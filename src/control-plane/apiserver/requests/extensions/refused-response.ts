/**
 * Refuses the responses of extension API servers that must not reach a client. Models apimachinery
 * pkg/util/proxy/upgradeaware.go with RejectForwardingRedirects.
 */
import { StatusError } from '../../../../kubernetes/api/status.ts';
import { serviceUnavailable } from '../../../../kubernetes/api/status-errors.ts';

/** Returns the error that replaces the response; null if the client may receive the response. */
export function refusalOf(status: number, headers: Readonly<Record<string, string>>): StatusError | null {
  // HTTP/2 cannot transmit all status codes of HTTP/1.1.
  if (status < 200 || status > 599) return unreachable(`malformed HTTP status code "${status}"`);
  if (status < 300 || status > 399 || (headers['location'] ?? '') === '') return null;
  const message = 'the backend attempted to redirect this request, which is not permitted';
  return new StatusError(502, 'InternalError', message);
}

export function unreachable(cause: string): StatusError {
  return serviceUnavailable(`error trying to reach service: ${cause}`);
}
