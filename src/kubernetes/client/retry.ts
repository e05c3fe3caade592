/**
 * Decides whether a failed request may be sent again, to another API server.
 *
 * Reads can always be repeated. A write with an unknown outcome may have taken effect, or may still do so later:
 * - If a server has given up or died, it starts nothing new. At most one of its transactions is still on its way to the
 *   store. This transaction fails if the object has changed since.
 * - If a server does not respond, it may only be slow, and may still perform the whole request.
 */

import { utf8Text } from '../../base/bytes.ts';
import type { AskOutcome } from '../../runtime/actor/flow.ts';
import type { JsonObject } from '../api/json/json.ts';
import { isOutcomeUnknown } from '../api/store-failures.ts';
import type { ApiRequest, ApiResponse, ResourceRequest } from '../protocol/apiserver.ts';

/** The result of one attempt at a request. */
export type AttemptEnd =
  /** The server has given a response that any other server would give, too. */
  | 'replied'
  /** The server cannot serve now. The request had no effect. */
  | 'notDone'
  /** The server has given up or died. The request may have taken effect. */
  | 'abandoned'
  /** The server does not respond. The request may take effect at any time. */
  | 'unanswered';

/** Returns the result of an attempt. `subresource` is that of the request; empty for the object itself. */
export function attemptEnd(subresource: string, outcome: AskOutcome<ApiResponse>): AttemptEnd {
  if (outcome.type === 'failed') {
    const { code, definite } = outcome.failure;
    if (code === 'cancelled') return 'replied';
    if (definite) return 'notDone';
    return code === 'peerFailed' ? 'abandoned' : 'unanswered';
  }
  if (outcome.reply.isForwarded === true) return 'replied';
  switch (outcome.reply.status) {
    case 429:
      // If a disruption budget forbids an eviction, every server refuses it.
      return subresource === 'eviction' ? 'replied' : 'notDone';
    case 503:
      return 'notDone';
    default:
      return leavesOutcomeUnknown(outcome.reply) ? 'abandoned' : 'replied';
  }
}

/** Returns whether a write with this response may have taken effect. */
export function leavesOutcomeUnknown({ status: code, bytes }: ApiResponse): boolean {
  return isOutcomeUnknown({ ...(code === 500 ? objectOf(bytes) : {}), code });
}

/** Returns whether a request may be sent again after an attempt with this result. */
export function mayRetry(request: ApiRequest, end: Exclude<AttemptEnd, 'replied'>): boolean {
  if (end === 'notDone' || request.type === 'nonResource' || isRead(request)) return true;
  return end === 'abandoned' ? isIdempotent(request) : happensOnce(request);
}

/** Returns whether a request changes nothing. */
export function isRead(request: ApiRequest): boolean {
  return request.type === 'nonResource' || ['get', 'list', 'watch'].includes(request.verb);
}

/** Returns whether retrying the request directly has the same effect as sending it once. */
function isIdempotent(request: ResourceRequest): boolean {
  switch (request.verb) {
    case 'create':
      return happensOnce(request);
    case 'patch':
      // A JSON patch may append an element to a list.
      return request.body?.patch !== 'json' || happensOnce(request);
    default:
      return true;
  }
}

/**
 * Returns whether a late repetition of the request would fail. This is the case if the request contains the version or
 * the uid of the object, or if it creates an object with a given name. A retried creation succeeds only if the object
 * has been deleted in the meantime.
 */
function happensOnce(request: ResourceRequest): boolean {
  const body = bodyOf(request);
  const metadata = (body['metadata'] ?? {}) as JsonObject;
  switch (request.verb) {
    case 'create':
      // Subresources, such as tokens and evictions, have no name that could already exist.
      return request.subresource === '' && isGiven(metadata['name']);
    case 'delete': {
      const preconditions = (body['preconditions'] ?? {}) as JsonObject;
      return isGiven(preconditions['uid']) || isGiven(preconditions['resourceVersion']);
    }
    case 'update':
    case 'patch':
      return isGiven(metadata['resourceVersion']);
    default:
      return false;
  }
}

function isGiven(value: unknown): boolean {
  return typeof value === 'string' && value !== '';
}

/** Returns the body. Returns an empty object if there is no body or it is not JSON. */
export function bodyOf({ body }: ResourceRequest): JsonObject {
  return body?.encoding === 'json' ? objectOf(body.bytes) : {};
}

function objectOf(json: Uint8Array): JsonObject {
  try {
    const value = JSON.parse(utf8Text(json)) as JsonObject | null;
    return typeof value === 'object' && value !== null ? value : {};
  } catch {
    return {};
  }
}
