/**
 * Calls all validating webhooks for a request at the same time. Models apiserver
 * pkg/admission/plugin/webhook/validating/dispatcher.go.
 */
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { callWebhooks } from '../../objects/webhooks/call-webhooks.ts';
import type { WebhookReply } from '../../objects/webhooks/response.ts';
import type { AdmissionAttributes } from '../attributes.ts';
import type { AdmissionEnvironment } from '../environment.ts';
import { type AdmissionCall, admissionCall, conclusionOf } from './admission-call.ts';
import { invocationOf } from './invocation.ts';
import { inVersion } from './versions.ts';

/**
 * Throws StatusError if a webhook refuses the request. If several refuse, throws the error of the first one in the
 * order of the configurations.
 */
export function* callValidatingWebhooks(
  environment: AdmissionEnvironment,
  attributes: AdmissionAttributes,
): Flow<void> {
  const { validating } = environment.webhooks;
  const webhooks = validating.all();
  if (webhooks.length === 0) return;
  const calls: AdmissionCall[] = [];
  for (const webhook of webhooks) {
    const invocation = yield* invocationOf(environment, webhook, attributes);
    if (invocation === null) continue;
    const object = yield* inVersion(environment, attributes.object, attributes, invocation);
    const oldObject = yield* inVersion(environment, attributes.oldObject, attributes, invocation);
    const call = admissionCall(environment, attributes, webhook, invocation, { object, oldObject });
    if (call !== null) calls.push(call);
  }
  if (calls.length === 0) return;
  const replies = yield* callWebhooks(
    environment,
    calls.map(({ webhookRequest }) => webhookRequest),
  );
  for (const [index, call] of calls.entries()) {
    conclusionOf(call, replies[index] as WebhookReply, false, attributes.warnings);
  }
}
