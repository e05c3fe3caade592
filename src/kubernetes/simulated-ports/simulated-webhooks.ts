/**
 * Simulates the Webhooks port (../ports/webhooks-port.ts), through which an API server calls webhooks. In a simulation,
 * a webhook server is a function of the user in this process. It is called at once, and its response arrives after a
 * delay of virtual time, so that the same seed gives the same run. An unregistered server refuses connections.
 */

import { utf8, utf8Text } from '../../base/bytes.ts';
import type { OpenPort } from '../../runtime/actor/port.ts';
import { deadlineMessage, type WebhookCommand, type WebhookEvent } from '../ports/webhooks-port.ts';

/** The request of an API server to a webhook: an AdmissionReview or a ConversionReview. */
export interface WebhookReview {
  readonly apiVersion: string;
  readonly kind: string;
  // Its fields depend on the kind: with `unknown`, each use would need a cast.
  // oxlint-disable-next-line typescript/no-explicit-any
  readonly request: any;
}

/** Takes a review and returns the response for the API server. With null, there is never a response. */
export type SimulatedWebhook = (review: WebhookReview) => unknown;

/** Webhooks by URL without the query. For a Service, the URL is `https://NAME.NAMESPACE.svc:443/PATH`. */
export type SimulatedWebhooks = ReadonlyMap<string, SimulatedWebhook>;

/** The parts of the simulator (`Universe`) that the port uses. */
export interface WebhookTime {
  schedule(delayMs: number, run: () => void): void;
  latencyMs(): number;
}

export function openSimulatedWebhooks(webhooks: SimulatedWebhooks, time: WebhookTime): OpenPort<WebhookEvent> {
  return (emit) => ({
    handle(asked: WebhookCommand) {
      const event = responseOf(webhooks, asked);
      const delayMs = event === null ? asked.timeoutMs : 2 * time.latencyMs();
      const failed: WebhookEvent = { type: 'failed', id: asked.id, message: deadlineMessage };
      time.schedule(delayMs, () => emit(event ?? failed));
    },
    close: () => {},
  });
}

function responseOf(webhooks: SimulatedWebhooks, { id, url, body }: WebhookCommand): WebhookEvent | null {
  const [address = ''] = url.split('?');
  const webhook = webhooks.get(address);
  const { host } = /^https:\/\/(?<host>[^/]*)/.exec(address)?.groups ?? {};
  if (webhook === undefined) return { type: 'failed', id, message: `dial tcp ${host}: connect: connection refused` };
  const answered = { type: 'replied', id } as const;
  try {
    const review = webhook(JSON.parse(utf8Text(body)) as WebhookReview);
    if (review === null) return null;
    const bytes = utf8(JSON.stringify(review) ?? '');
    return { ...answered, status: 200, contentType: 'application/json', bytes };
  } catch (error) {
    // The same response as from a server whose handler throws.
    return { ...answered, status: 500, contentType: 'text/plain', bytes: utf8(String(error)) };
  }
}
