/**
 * Lets flows wait for conversion webhooks. Conversion is synchronous, and called in many places of reading and writing.
 * If it needs a response of a webhook, the flow calls the webhook, then repeats the conversion with the response.
 */

import { assert } from '../../../../base/assert.ts';
import type { Sliced } from '../../../../base/slices.ts';
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { isMetadataForm } from '../../../../kubernetes/api/request.ts';
import { StatusError } from '../../../../kubernetes/api/status.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { inSlices } from '../../../../runtime/actor/sliced-work.ts';
import type { Form } from '../calls/form.ts';
import type { ServedCustom, StoredCustom } from '../catalog/custom-versions.ts';
import { ConversionNeeded } from '../catalog/custom-versions.ts';
import type { ObjectEnvironment } from '../environment.ts';
import { newUid } from '../identity.ts';
import { callWebhooks } from './call-webhooks.ts';
import { conversionReview, conversionReviewVersions, convertedObjects } from './conversion-review.ts';
import { conversionKey } from './known-conversions.ts';
import { conversionRoundsMax, conversionTimeoutMs } from './limits.ts';
import type { WebhookReply } from './response.ts';
import { typeOf } from './review-type.ts';

/**
 * Returns the result of `run`. `run` may be called several times, so it must not change anything before it converts
 * objects. Throws StatusError if a webhook fails.
 */
export function* converting<T>(environment: ObjectEnvironment, run: () => T): Flow<T> {
  const known = new Map<string, JsonObject>();
  let attempt = run;
  for (let round = 0; ; round += 1) {
    assert(round < conversionRoundsMax, 'what is converted is the same each time');
    try {
      return attempt();
    } catch (error: unknown) {
      if (!(error instanceof ConversionNeeded)) throw error;
      const { custom, object, apiVersion } = error;
      yield* learn(environment, custom, [object], apiVersion, known);
      attempt = () => custom.withConversions(known, run);
    }
  }
}

/** Converts all objects of a response with one call of the webhook. `items` are the stored bytes of the objects. */
export function* prepareToShow(
  environment: ObjectEnvironment,
  { served: { custom }, output }: Form,
  items: readonly Uint8Array[],
): Flow<void> {
  if (custom === null || isMetadataForm(output)) return;
  yield* convertAll(environment, custom, items);
}

/** Converts all objects with one call of the webhook, if there is one. `items` are the stored bytes of the objects. */
export function* convertAll(
  environment: ObjectEnvironment,
  custom: ServedCustom,
  items: readonly Uint8Array[],
): Flow<void> {
  const missing = yield* inSlices(missingConversions(custom, items));
  const [first] = missing;
  if (first === undefined) return;
  const known = new Map<string, JsonObject>();
  const objects = missing.map(({ object }) => object);
  yield* learn(environment, first.custom, objects, first.apiVersion, known);
  first.custom.withConversions(known, () => {
    for (const bytes of items) custom.conversionOf(bytes);
  });
}

function* missingConversions(custom: ServedCustom, items: readonly Uint8Array[]): Sliced<readonly ConversionNeeded[]> {
  const missing: ConversionNeeded[] = [];
  for (const bytes of items) {
    if (custom.hasShown(bytes)) continue;
    const conversion = custom.conversionOf(bytes);
    if (conversion !== null) missing.push(conversion);
    yield bytes.length;
  }
  return missing;
}

function* learn(
  environment: ObjectEnvironment,
  { conversion }: StoredCustom,
  objects: readonly JsonObject[],
  apiVersion: string,
  known: Map<string, JsonObject>,
): Flow<void> {
  const { webhook } = conversion ?? {};
  const version = webhook?.conversionReviewVersions?.find((each) => conversionReviewVersions.includes(each));
  if (version === undefined) throw new StatusError(500, '', 'no supported conversion review versions');
  const uid = newUid(environment.random);
  const [reply] = yield* callWebhooks(environment, [
    {
      client: webhook?.clientConfig ?? {},
      review: conversionReview(uid, version, objects, apiVersion),
      timeoutMs: conversionTimeoutMs,
    },
  ]);
  const response = reply as WebhookReply;
  const converted =
    response.type === 'replied'
      ? convertedObjects(response.review, uid, version, objects, apiVersion)
      : `failed: ${response.message}`;
  if (typeof converted === 'string') {
    throw new StatusError(500, '', `conversion webhook for ${typeOf(objects[0] ?? {})} ${converted}`);
  }
  for (const [index, object] of objects.entries()) {
    known.set(conversionKey(object, apiVersion), converted[index] as JsonObject);
  }
}
