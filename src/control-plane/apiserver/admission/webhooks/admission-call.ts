/**
 * Creates the request to one admission webhook and evaluates its response or failure. Models the dispatchers of
 * apiserver pkg/admission/plugin/webhook.
 */
import { quoted } from '../../../../kubernetes/api/json/json.ts';
import { badRequest, internalError } from '../../../../kubernetes/api/status-errors.ts';
import type { AdmissionWebhook } from '../../../../kubernetes/kinds/webhookconfiguration/types.ts';
import { newUid } from '../../objects/identity.ts';
import type { WebhookRequest } from '../../objects/webhooks/call-webhooks.ts';
import { admissionTimeoutSeconds } from '../../objects/webhooks/limits.ts';
import type { WebhookReply } from '../../objects/webhooks/response.ts';
import type { AdmissionAttributes } from '../attributes.ts';
import type { AdmissionEnvironment } from '../environment.ts';
import type { Match } from '../matching.ts';
import {
  type AdmissionVerdict,
  admissionReview,
  denialOf,
  type ReviewedObjects,
  reviewVersions,
  verdictOf,
} from './admission-review.ts';

const withoutSideEffects: ReadonlySet<string | undefined> = new Set(['None', 'NoneOnDryRun']);

export interface AdmissionCall {
  readonly webhook: AdmissionWebhook;
  readonly webhookRequest: WebhookRequest;
  readonly uid: string;
  /** The version of AdmissionReview. */
  readonly version: string;
}

/**
 * Returns the request to a webhook. If the request cannot be created, returns null if the failurePolicy is `Ignore`,
 * and otherwise throws StatusError InternalError. Throws BadRequest for a dry run if the webhook has side effects.
 */
export function admissionCall(
  { random }: AdmissionEnvironment,
  attributes: AdmissionAttributes,
  webhook: AdmissionWebhook,
  match: Match,
  objects: ReviewedObjects,
): AdmissionCall | null {
  const { name, sideEffects, timeoutSeconds = admissionTimeoutSeconds, clientConfig: client } = webhook;
  if (attributes.isDryRun && !withoutSideEffects.has(sideEffects)) {
    throw badRequest(`admission webhook ${quoted(name)} does not support dry run`);
  }
  const version = webhook.admissionReviewVersions?.find((each) => reviewVersions.includes(each));
  if (version === undefined) {
    const cause = 'webhook does not accept known AdmissionReview versions (v1, v1beta1)';
    refuseUnlessIgnored(webhook, `could not create admission objects: ${cause}`);
    return null;
  }
  const uid = newUid(random);
  const review = admissionReview(uid, version, attributes, match, objects);
  return { webhook, webhookRequest: { client, review, timeoutMs: timeoutSeconds * 1_000 }, uid, version };
}

/**
 * Returns the webhook's decision; null if the webhook has failed and its failurePolicy is `Ignore`. Throws StatusError
 * if the webhook refuses the request, or has failed with another failurePolicy. The warnings of the webhook are sent to
 * the client.
 */
export function conclusionOf(
  { webhook, uid, version }: AdmissionCall,
  reply: WebhookReply,
  isMutating: boolean,
  warnings: Set<string> | undefined,
): AdmissionVerdict | null {
  const reading = verdictOf(reply, uid, version, isMutating);
  if (reading.type === 'failed') {
    refuseUnlessIgnored(webhook, reading.reason);
    return null;
  }
  const { verdict } = reading;
  for (const text of verdict.warnings) if (text !== '') warnings?.add(text);
  if (!verdict.isAllowed) throw denialOf(webhook.name, verdict.result);
  return verdict;
}

/** Throws StatusError InternalError, unless the webhook's failurePolicy is `Ignore`. */
export function refuseUnlessIgnored({ name, failurePolicy }: AdmissionWebhook, reason: string): void {
  if (failurePolicy !== 'Ignore') throw internalError(`failed calling webhook ${quoted(name)}: ${reason}`);
}
