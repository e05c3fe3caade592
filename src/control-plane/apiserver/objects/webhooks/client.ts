/**
 * The API server's client for admission and conversion webhooks. Request handlers are flows (generators) that do no I/O
 * themselves, so each call is queued as a command for the actor's `webhooks` port, which sends the HTTPS request. The
 * client also caches the decoded CA bundles of webhook configurations.
 */
import { decodeBase64 } from '../../../../base/base64.ts';
import { utf8Text } from '../../../../base/bytes.ts';
import type { WebhookClientConfig } from '../../../../kubernetes/kinds/webhookconfiguration/types.ts';
import type { WebhookCommand, WebhookEvent } from '../../../../kubernetes/ports/webhooks-port.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { PortRequests } from '../../../../runtime/actor/port-requests.ts';

export type WebhookOrder = Omit<WebhookCommand, 'type' | 'id'>;

export class WebhookClient {
  readonly #requests = new PortRequests<WebhookCommand, WebhookEvent>('webhooks');
  /** The decoded caBundles of webhook configurations. */
  readonly #authorities = new WeakMap<WebhookClientConfig, string>();
  #waitingFlows = 0;

  /** True while a request waits for a webhook. */
  get isWaiting(): boolean {
    return this.#waitingFlows > 0;
  }

  /** Sends several requests at once. Returns their responses in the order of the requests. */
  *askAll(orders: readonly WebhookOrder[]): Flow<readonly WebhookEvent[]> {
    this.#waitingFlows += 1;
    try {
      return yield* this.#requests.askAll(
        orders.map((order) => (id: number) => ({ type: 'post', id, ...order }) as const),
      );
    } finally {
      this.#waitingFlows -= 1;
    }
  }

  /** Returns the commands to the port from the flows of this turn. */
  takeCommands(): readonly Effect[] {
    return this.#requests.takeCommands();
  }

  /** Takes a response from the port. Returns the signal that its flow waits for. */
  take(event: WebhookEvent): string {
    return this.#requests.take(event);
  }

  /** Returns the certificates of the authorities that a webhook configuration trusts, as PEM. */
  authoritiesOf(client: WebhookClientConfig): string {
    const known = this.#authorities.get(client);
    if (known !== undefined) return known;
    const text = utf8Text(decodeBase64(client.caBundle ?? '')).trim();
    this.#authorities.set(client, text);
    return text;
  }
}
