/** Counts a watch, a log or a session in the metrics, and records its stages in the audit log. */
import type { ResourceRequest } from '../../../kubernetes/protocol/apiserver.ts';
import type { RequestEnvironment } from './environment.ts';
import type { OpenRequest } from './metrics/request-metrics.ts';

/** `code` is the status with which the stream begins. */
export function openStream(
  { requestMetrics, audit }: RequestEnvironment,
  request: ResourceRequest,
  sinceMs: number,
  code: number,
): OpenRequest {
  const counted = requestMetrics.opened(request, sinceMs);
  if (audit === null) return counted;
  audit.streamed(request, 'ResponseStarted', code);
  return {
    sent: counted.sent,
    ended: (last) => {
      counted.ended(last);
      audit.streamed(request, 'ResponseComplete', code);
    },
  };
}
