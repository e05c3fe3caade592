/**
 * Retries creations whose outcome is unknown, because an API server or the store's leader died before it answered.
 * Looking for the object would not do, because the write may still be on its way. It is sent again, under the name that
 * it had:
 *
 *   created                          it had not happened, and has now
 *   refused, but there, and ours     it had happened: the name is taken, or the room that a quota left
 *   withheld, because outdated       looking for the object is all that is left
 *
 * If it were left to the next reconcile, that would make another object under another name, and there would be one too
 * many for a while.
 */

import { assert } from '../../base/assert.ts';
import { mark } from '../../base/marks.ts';
import { controllerOf, type KubeObject, nameOf } from '../../kubernetes/api/object-meta.ts';
import { isOutcomeUnknown } from '../../kubernetes/api/store-failures.ts';
import type { ApiAnswer } from '../../kubernetes/client/api-client.ts';
import { isFenceRefusal } from '../../kubernetes/protocol/fence-refusal.ts';
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import { repeatPauseMs, repeatsMax } from './limits.ts';
import type { ApiCall } from './plan.ts';

/** `withheld`: the write was not sent, because it is outdated. */
export type Answer = ApiAnswer | { readonly type: 'withheld' };

/** Sends writes at once with little patience, and returns an answer for each. */
export type Sender = (writes: readonly ApiCall[]) => Flow<readonly Answer[]>;

/** Returns an answer for each write. If the first answer left the outcome unknown, it is the answer of the retries. */
export function* retryCreations(
  writes: readonly ApiCall[],
  first: readonly Answer[],
  send: Sender,
): Flow<readonly Answer[]> {
  const repeated = writes.filter((write, index) => isUnknown(write, first[index] as Answer));
  if (repeated.length === 0) return first;
  mark('creationInDoubt');
  const answers = new Map(writes.map((write, index) => [write, first[index] as Answer]));
  yield* repeat(repeated, answers, send);
  const refused = repeated.filter((write) => isRefusal(answers.get(write) as Answer));
  const questions = refused.map(questionFor);
  const firstFound = questions.length === 0 ? [] : yield* send(questions);
  const found = new Map(questions.map((question, index) => [question, firstFound[index] as Answer]));
  yield* repeat(questions, found, send);
  for (const [index, write] of refused.entries()) {
    const answer = found.get(questions[index] as ApiCall);
    if (answer?.type === 'done' && haveSameOwner(answer.object, write.body as KubeObject)) answers.set(write, answer);
  }
  return writes.map((write) => answers.get(write) as Answer);
}

/** Sends the calls again whose answers tell nothing, and replaces these answers. */
function* repeat(calls: readonly ApiCall[], answers: Map<ApiCall, Answer>, send: Sender): Flow<void> {
  for (let attempt = 0; attempt < repeatsMax; attempt += 1) {
    const open = calls.filter((call) => tellsNothing(answers.get(call) as Answer));
    if (open.length === 0) return;
    yield* sleep(repeatPauseMs);
    const next = yield* send(open);
    assert(next.length === open.length, 'each call has an answer', { calls: open.length, answers: next.length });
    for (const [index, call] of open.entries()) answers.set(call, next[index] as Answer);
  }
}

/** A creation whose name the API server chooses cannot be repeated: it would create a second object. */
function isUnknown({ verb, body }: ApiCall, answer: Answer): boolean {
  if (verb !== 'create' || nameOf(body as KubeObject) === '') return false;
  return tellsNothing(answer) && !(answer.type === 'unanswered' && answer.definite);
}

/**
 * Tells whether the outcome is still unknown. Even a retry that certainly had no effect says nothing about the first
 * attempt.
 */
function tellsNothing(answer: Answer): boolean {
  return answer.type === 'unanswered' || (answer.type === 'refused' && isOutcomeUnknown(answer.status));
}

function isRefusal(answer: Answer): boolean {
  if (answer.type === 'withheld') return true;
  return answer.type === 'refused' && !tellsNothing(answer) && !isFenceRefusal(answer.status);
}

function questionFor(write: ApiCall): ApiCall {
  return { ...write, verb: 'get', name: nameOf(write.body as KubeObject), body: null };
}

function haveSameOwner(found: KubeObject, meant: KubeObject): boolean {
  const owner = controllerOf(meant)?.uid;
  return owner !== undefined && controllerOf(found)?.uid === owner;
}
