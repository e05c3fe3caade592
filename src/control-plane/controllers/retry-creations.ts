/**
 * Retries a controller's creates whose outcome is unknown, because an API server or the store's leader died before it
 * answered. Looking for the object is not enough, because the write may still be in flight, so the create is sent again
 * with the same name. If the retry succeeds, the first attempt had no effect. If it is refused (the name is taken, or
 * the quota is used up) or is withheld as outdated, the object is read, and the create counts as successful if the
 * object exists with the expected owner. Left to the next reconcile, the create would be repeated under a new name, and
 * there could be one object too many for a while.
 */

import { assert } from '../../base/assert.ts';
import { mark } from '../../base/marks.ts';
import { controllerOf, type KubeObject, nameOf } from '../../kubernetes/api/object-meta.ts';
import { isOutcomeUnknown } from '../../kubernetes/api/store-failures.ts';
import type { ApiOutcome } from '../../kubernetes/client/api-client.ts';
import { isFenceRefusal } from '../../kubernetes/protocol/fence-refusal.ts';
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import { repeatsMax, retryPauseMs } from './limits.ts';
import type { ApiCall } from './plan.ts';

/** `withheld`: the write was not sent, because it is outdated. */
export type Reply = ApiOutcome | { readonly type: 'withheld' };

/** Sends writes concurrently, with a short timeout for an unresponsive server, and returns a response for each. */
export type Sender = (writes: readonly ApiCall[]) => Flow<readonly Reply[]>;

/**
 * Returns a response for each write. If the first response left the outcome unknown, it is the response of the retries.
 */
export function* retryCreations(
  writes: readonly ApiCall[],
  first: readonly Reply[],
  send: Sender,
): Flow<readonly Reply[]> {
  const repeated = writes.filter((write, index) => isUnknown(write, first[index] as Reply));
  if (repeated.length === 0) return first;
  mark('creationInDoubt');
  const responses = new Map(writes.map((write, index) => [write, first[index] as Reply]));
  yield* repeat(repeated, responses, send);
  const refused = repeated.filter((write) => isRefusal(responses.get(write) as Reply));
  const requests = refused.map(requestFor);
  const firstFound = requests.length === 0 ? [] : yield* send(requests);
  const found = new Map(requests.map((request, index) => [request, firstFound[index] as Reply]));
  yield* repeat(requests, found, send);
  for (const [index, write] of refused.entries()) {
    const response = found.get(requests[index] as ApiCall);
    if (response?.type === 'done' && haveSameOwner(response.object, write.body as KubeObject))
      responses.set(write, response);
  }
  return writes.map((write) => responses.get(write) as Reply);
}

/** Sends the calls again whose responses tell nothing, and replaces these responses. */
function* repeat(calls: readonly ApiCall[], responses: Map<ApiCall, Reply>, send: Sender): Flow<void> {
  for (let attempt = 0; attempt < repeatsMax; attempt += 1) {
    const open = calls.filter((call) => tellsNothing(responses.get(call) as Reply));
    if (open.length === 0) return;
    yield* sleep(retryPauseMs);
    const next = yield* send(open);
    assert(next.length === open.length, 'each call has a reply', { calls: open.length, responses: next.length });
    for (const [index, call] of open.entries()) responses.set(call, next[index] as Reply);
  }
}

/** A creation whose name the API server chooses cannot be repeated: it would create a second object. */
function isUnknown({ verb, body }: ApiCall, response: Reply): boolean {
  if (verb !== 'create' || nameOf(body as KubeObject) === '') return false;
  return tellsNothing(response) && !(response.type === 'unanswered' && response.definite);
}

/**
 * Tells whether the outcome is still unknown. Even a retry that certainly had no effect says nothing about the first
 * attempt.
 */
function tellsNothing(response: Reply): boolean {
  return response.type === 'unanswered' || (response.type === 'refused' && isOutcomeUnknown(response.status));
}

function isRefusal(response: Reply): boolean {
  if (response.type === 'withheld') return true;
  return response.type === 'refused' && !tellsNothing(response) && !isFenceRefusal(response.status);
}

function requestFor(write: ApiCall): ApiCall {
  return { ...write, verb: 'get', name: nameOf(write.body as KubeObject), body: null };
}

function haveSameOwner(found: KubeObject, meant: KubeObject): boolean {
  const owner = controllerOf(meant)?.uid;
  return owner !== undefined && controllerOf(found)?.uid === owner;
}
