/**
 * Backpressure for large reads. A request can state the largest response that its sender can take at the moment
 * (`replyBytesMax`). If the response is larger, the sender gets only its size, and repeats the request when it has
 * room; see src/runtime/actor/reply-budget.ts.
 */
import { emptyBytes } from '../../../../base/bytes.ts';
import type { ApiRequest, ApiResponse } from '../../../../kubernetes/protocol/apiserver.ts';

/**
 * Returns the placeholder to send instead of a response of `bytes` bytes, or null if the sender can take the response.
 */
export function deferral({ replyBytesMax = Number.POSITIVE_INFINITY }: ApiRequest, bytes: number): ApiResponse | null {
  if (bytes <= replyBytesMax) return null;
  return { status: 0, contentType: '', bytes: emptyBytes, warnings: [], headers: {}, deferredBytes: bytes };
}
