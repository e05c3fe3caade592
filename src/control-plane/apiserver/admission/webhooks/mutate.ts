/**
 * Calls the mutating webhooks for a request, one after the other. Each webhook sees the changes of those before it.
 * Models apiserver pkg/admission/plugin/webhook/mutating/dispatcher.go.
 */

import { decodeBase64 } from '../../../../base/base64.ts';
import { utf8Text } from '../../../../base/bytes.ts';
import { equalSemantic, type Json, quoted } from '../../../../kubernetes/api/json/json.ts';
import { scanJson } from '../../../../kubernetes/api/json/json-scan.ts';
import { readJson } from '../../../../kubernetes/api/json/json-text.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { applyJsonPatch } from '../../../../kubernetes/api/patch/json-patch.ts';
import { internalError } from '../../../../kubernetes/api/status-errors.ts';
import type { AdmissionWebhook } from '../../../../kubernetes/kinds/webhookconfiguration/types.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { callWebhooks } from '../../objects/webhooks/call-webhooks.ts';
import type { WebhookReply } from '../../objects/webhooks/response.ts';
import type { AdmissionAttributes } from '../attributes.ts';
import type { AdmissionEnvironment } from '../environment.ts';
import type { Match } from '../matching.ts';
import type { Round, Rounds } from '../rounds.ts';
import { admissionCall, conclusionOf, refuseUnlessIgnored } from './admission-call.ts';
import { type AdmissionVerdict, jsonPatch } from './admission-review.ts';
import { invocationOf } from './invocation.ts';
import { completed, inVersion } from './versions.ts';

const undecodable = 'received undecodable patch in webhook response';

interface Mutation {
  readonly environment: AdmissionEnvironment;
  readonly attributes: AdmissionAttributes;
}

/**
 * Calls the webhooks and replaces `attributes.object` by the changed object. Throws StatusError if a webhook refuses
 * the request.
 */
export function* callMutatingWebhooks(
  environment: AdmissionEnvironment,
  attributes: AdmissionAttributes,
  { webhooks: round }: Rounds,
): Flow<void> {
  const webhooks = environment.webhooks.mutating.all();
  if (webhooks.length === 0) return;
  round.begin(attributes.object);
  for (const webhook of webhooks) {
    if (round.isDue(webhook)) yield* callIfMeant({ environment, attributes }, webhook, round);
  }
  round.end(attributes.object);
}

function* callIfMeant(mutation: Mutation, webhook: AdmissionWebhook, round: Round<AdmissionWebhook>): Flow<void> {
  const { environment, attributes } = mutation;
  const match = yield* invocationOf(environment, webhook, attributes);
  if (match === null) return;
  const object = yield* inVersion(environment, attributes.object, attributes, match);
  const changed = yield* changedBy(mutation, webhook, match, object);
  const hasChanged = changed !== null && !equalSemantic(object, changed);
  round.note(webhook, hasChanged, webhook.reinvocationPolicy === 'IfNeeded');
  if (changed !== null) attributes.object = yield* inVersion(environment, changed, match, attributes);
}

/** Returns the object that a webhook has changed; null if the webhook sent no patch. */
function* changedBy(
  { environment, attributes }: Mutation,
  webhook: AdmissionWebhook,
  match: Match,
  object: AnyObject | null,
): Flow<AnyObject | null> {
  const oldObject = yield* inVersion(environment, attributes.oldObject, attributes, match);
  const call = admissionCall(environment, attributes, webhook, match, { object, oldObject });
  if (call === null) return null;
  const [reply] = yield* callWebhooks(environment, [call.webhookRequest]);
  const verdict = conclusionOf(call, reply as WebhookReply, true, attributes.warnings);
  const patch = verdict === null ? null : patchOf(webhook, verdict);
  if (patch === null) return null;
  const patched = applyJsonPatch((object ?? {}) as Json, patch);
  if (patched.type === 'malformed') {
    refuseUnlessIgnored(webhook, `${undecodable}: ${patched.message}`);
    return null;
  }
  if (object === null) {
    const cause = 'attempted to modify the object, which is not supported for this operation';
    throw internalError(`admission webhook ${quoted(webhook.name)} ${cause}`);
  }
  if (patched.type !== 'patched') throw internalError(patched.message);
  return completed(environment, match, patched.value);
}

/**
 * Returns the patch of a webhook; null if there is none, or if the patch is invalid and the failurePolicy is `Ignore`.
 */
function patchOf(webhook: AdmissionWebhook, { patch, patchType }: AdmissionVerdict): Json | null {
  const text = utf8Text(decodeBase64(patch));
  if (text === '') return null;
  let operations: Json;
  try {
    operations = readJson(text);
  } catch {
    refuseUnlessIgnored(webhook, `${undecodable}: ${scanJson(text).error ?? 'malformed JSON'}`);
    return null;
  }
  if (operations === null || (Array.isArray(operations) && operations.length === 0)) return null;
  if (patchType === jsonPatch) return operations;
  refuseUnlessIgnored(webhook, `unsupported patch type ${quoted(patchType)}`);
  return null;
}
