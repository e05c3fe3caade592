/**
 * Interprets the query parameter `timeout` of a request to the Kubernetes API. Models apiserver
 * pkg/endpoints/filters/request_deadline.go.
 */
import { goDurationProblem, parseGoDuration } from '../../base/go-duration.ts';
import type { StatusError } from '../api/status.ts';
import { timeout } from '../api/status-errors.ts';
import type { ApiRequest } from './apiserver.ts';

const longRunningSubresources: ReadonlySet<string> = new Set(['attach', 'exec', 'log', 'portforward', 'proxy']);

/** Returns whether kube-apiserver sets no time limit for a request. */
export function isLongRunning(request: ApiRequest): boolean {
  return request.type === 'resource' && (request.verb === 'watch' || longRunningSubresources.has(request.subresource));
}

/** Returns why the parameter is malformed, or null. */
export function timeoutProblem(request: ApiRequest): string | null {
  const text = request.parameters['timeout'] ?? '';
  const problem = text === '' || isLongRunning(request) ? null : goDurationProblem(text);
  return problem === null ? null : `invalid timeout specified in the request URL - ${problem}`;
}

/** Returns the time limit that the client asks for, in whole milliseconds; Infinity unless it is positive. */
export function requestedTimeoutMs(request: ApiRequest): number {
  const text = request.parameters['timeout'] ?? '';
  const timeoutMs = text === '' || isLongRunning(request) ? 0 : (parseGoDuration(text) ?? 0);
  return timeoutMs > 0 ? Math.ceil(timeoutMs) : Infinity;
}

export function allottedTimeout(): StatusError {
  return timeout('request did not complete within the allotted timeout');
}
