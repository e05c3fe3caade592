/**
 * Decides whether an HTTP client sees the end of a watch or log stream as a normal end or as a broken response. Streams
 * can end early, for example when the API server or the kubelet behind the gateway dies.
 */
import { flagOf } from '../../../../kubernetes/http/query.ts';
import type { ResourceRequest } from '../../../../kubernetes/protocol/apiserver.ts';
import type { StreamEndReason } from '../../../../runtime/actor/failure.ts';

/**
 * Returns whether the stream may end at any point: a watch or a followed log. As in kube-apiserver, its end is always a
 * normal one. An error there would be an uncaught exception in `Log` of @kubernetes/client-node.
 */
export function isOpenEnded(request: ResourceRequest): boolean {
  return request.verb === 'watch' || flagOf(request, 'follow');
}

/** Returns why a response is incomplete, or null if its client may see a normal end. */
export function breakOf(request: ResourceRequest, reason: StreamEndReason): string | null {
  return reason === 'completed' || isOpenEnded(request) ? null : brokenLogText(reason);
}

export function brokenLogText(reason: StreamEndReason): string {
  return `the log broke off before its end (${reason})`;
}
