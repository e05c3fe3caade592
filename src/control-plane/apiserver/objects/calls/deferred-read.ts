/**
 * Reads whose response is larger than their sender can take at the moment. The sender learns the size, and repeats the
 * request when it has room; see src/runtime/actor/reply-budget.ts.
 */
import { emptyBytes } from '../../../../base/bytes.ts';
import type { ApiRequest, ApiResponse } from '../../../../kubernetes/protocol/apiserver.ts';

/** Returns the response that takes the place of one with this size, or null if the sender can take it. */
export function deferral({ replyBytesMax = Number.POSITIVE_INFINITY }: ApiRequest, bytes: number): ApiResponse | null {
  if (bytes <= replyBytesMax) return null;
  return { status: 0, contentType: '', bytes: emptyBytes, warnings: [], headers: {}, deferredBytes: bytes };
}
