/**
 * Creates the AdmissionReview for a webhook and reads the response. Models apiserver
 * pkg/admission/plugin/webhook/request/admissionreview.go and errors/statuserror.go.
 */

import { must } from '../../../../base/assert.ts';
import { type Json, type JsonObject, quoted } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { type Status, StatusError } from '../../../../kubernetes/api/status.ts';
import { decodePart } from '../../../../kubernetes/kinds/decoding/decode.ts';
import { builtInSchemas } from '../../../../kubernetes/kinds/decoding/schema.ts';
import type { WebhookReply } from '../../objects/webhooks/response.ts';
import { typeOf } from '../../objects/webhooks/review-type.ts';
import type { AdmissionAttributes } from '../attributes.ts';
import type { Match } from '../matching.ts';
import { reviewRequest } from '../review-request.ts';

/** The versions of AdmissionReview that this server supports. */
export const reviewVersions: readonly string[] = ['v1', 'v1beta1'];

export const jsonPatch = 'JSONPatch';

const group = 'admission.k8s.io';

/** Both objects are in the version of the match. */
export interface ReviewedObjects {
  readonly object: AnyObject | null;
  readonly oldObject: AnyObject | null;
}

export function admissionReview(
  uid: string,
  version: string,
  attributes: AdmissionAttributes,
  match: Match,
  { object, oldObject }: ReviewedObjects,
): JsonObject {
  const request = { uid, ...reviewRequest(attributes, match), object, oldObject };
  return { kind: 'AdmissionReview', apiVersion: `${group}/${version}`, request: request as Json };
}

/** The decision of a webhook. */
export interface AdmissionVerdict {
  readonly isAllowed: boolean;
  /** The patch in base64; empty if there is none. */
  readonly patch: string;
  readonly patchType: string;
  readonly result: Partial<Status>;
  readonly warnings: readonly string[];
}

interface AdmissionResponse {
  readonly uid: string;
  readonly allowed: boolean;
  readonly status?: Partial<Status>;
  readonly patch?: string;
  readonly patchType?: string;
  readonly warnings?: readonly string[];
}

export type AdmissionReading =
  | { readonly type: 'verdict'; readonly verdict: AdmissionVerdict }
  /** `reason`: why there is no decision. */
  | { readonly type: 'failed'; readonly reason: string };

/** Returns the decision in a response. The response must match the uid and version of the review. */
export function verdictOf(reply: WebhookReply, uid: string, version: string, isMutating: boolean): AdmissionReading {
  if (reply.type === 'unusable') return { type: 'failed', reason: reply.message };
  if (reply.type === 'failed') return { type: 'failed', reason: `failed to call webhook: ${reply.message}` };
  const struct = must(builtInSchemas.struct('admission.v1.AdmissionReview'), 'the schema of AdmissionReview');
  const { object, problem } = decodePart(reply.review, struct, '', builtInSchemas);
  if (problem !== undefined) return { type: 'failed', reason: `failed to call webhook: ${problem}` };
  const response = object['response'] as AdmissionResponse | undefined;
  const reviewProblem =
    response === undefined
      ? 'webhook response was absent'
      : version === 'v1'
        ? problemOf(object, response, uid, isMutating)
        : undefined;
  if (response === undefined || reviewProblem !== undefined) {
    return { type: 'failed', reason: `received invalid webhook response: ${reviewProblem}` };
  }
  const { allowed: isAllowed, patch = '', patchType = jsonPatch, status: result = {}, warnings = [] } = response;
  const change = { patch: isMutating ? patch : '', patchType: version === 'v1' ? patchType : jsonPatch };
  return { type: 'verdict', verdict: { isAllowed, ...change, result, warnings } };
}

/** Returns the error in a response of version v1. As in Kubernetes, responses of version v1beta1 are not checked. */
function problemOf(
  review: JsonObject,
  { uid: actualUid, patch = '', patchType }: AdmissionResponse,
  uid: string,
  isMutating: boolean,
): string | undefined {
  if (actualUid !== uid) return `expected response.uid=${quoted(uid)}, got ${quoted(actualUid)}`;
  const type = typeOf(review);
  const expected = `${group}/v1, Kind=AdmissionReview`;
  if (type !== expected) return `expected webhook response of ${expected}, got ${type}`;
  if (!isMutating) {
    if (patch !== '') return 'validating webhook may not return response.patch';
    return patchType === undefined ? undefined : 'validating webhook may not return response.patchType';
  }
  if (patch !== '' && patchType === undefined) return 'webhook returned response.patch but not response.patchType';
  if (patch === '' && patchType !== undefined) return 'webhook returned response.patchType but not response.patch';
  if (patchType === '') return 'webhook returned invalid response.patchType of ""';
  return undefined;
}

/** Returns the error that the client receives if a webhook denies the request. */
export function denialOf(webhook: string, { code = 0, message = '', reason, details }: Partial<Status>): StatusError {
  const denied = `admission webhook ${quoted(webhook)} denied the request`;
  const explanation = message === '' ? (reason ?? '') : message;
  const text = explanation === '' ? `${denied} without explanation` : `${denied}: ${explanation}`;
  // HTTP has no status codes above 599.
  const refusal = code < 400 ? 400 : code > 599 ? 500 : code;
  return new StatusError(refusal, reason ?? '', text, details);
}
