/**
 * Calls webhooks, several at once if necessary. Failures are return values, so that each caller can decide what they
 * mean.
 */
import { utf8 } from '../../../../base/bytes.ts';
import type { JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { jsonText } from '../../../../kubernetes/api/json/json-text.ts';
import { webhookUrl } from '../../../../kubernetes/http/webhook-url.ts';
import type { WebhookClientConfig } from '../../../../kubernetes/kinds/webhookconfiguration/types.ts';
import type { WebhookEvent } from '../../../../kubernetes/ports/webhooks-port.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import type { ObjectEnvironment } from '../environment.ts';
import type { WebhookOrder } from './client.ts';
import { destinationOf } from './destination.ts';
import { webhookResponseBytesMax } from './limits.ts';
import { replyOf, type WebhookReply } from './response.ts';

export interface WebhookRequest {
  readonly client: WebhookClientConfig;
  readonly review: JsonObject;
  readonly timeoutMs: number;
}

/** Returns the responses of webhooks in the order of the requests. */
export function* callWebhooks(
  environment: ObjectEnvironment,
  requests: readonly WebhookRequest[],
): Flow<readonly WebhookReply[]> {
  const prepared = requests.map((request) => prepare(environment, request));
  const orders = prepared.flatMap((each) => ('url' in each ? [each] : []));
  const events = yield* environment.webhookClient.askAll(orders);
  let answered = 0;
  return prepared.map((each) => {
    if (!('url' in each)) return each;
    answered += 1;
    return replyOf(events[answered - 1] as WebhookEvent, each.url);
  });
}

function prepare(
  environment: ObjectEnvironment,
  { client, review, timeoutMs }: WebhookRequest,
): WebhookOrder | WebhookReply {
  const { url: address, endpoints } = destinationOf(environment, client);
  // The parameter tells the webhook its time limit.
  const url = `${webhookUrl(address)}?timeout=${Math.ceil(timeoutMs / 1_000)}s`;
  if (endpoints !== null && 'problem' in endpoints) {
    return replyOf({ type: 'failed', id: 0, message: endpoints.problem }, url);
  }
  const authorities = environment.webhookClient.authoritiesOf(client);
  if (authorities !== '' && !authorities.includes('-----BEGIN CERTIFICATE-----')) {
    const message = 'could not get REST client: unable to load root certificates: unable to parse bytes as PEM block';
    return { type: 'unusable', message };
  }
  const body = utf8(jsonText(review));
  return { url, endpoints, authorities, body, timeoutMs, responseBytesMax: webhookResponseBytesMax };
}
